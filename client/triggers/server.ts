import { once } from 'node:events';
import { createServer as createHttpServer, type Server, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Triggers } from '../../worker/config/site.ts';
import { unusableTokens } from './authenticate-caller.ts';
import { readCertificate, watchCertificate } from './certificate.ts';
import { handleRequest, type Service } from './handle-request.ts';
import { defaultLimits, type Limits, networkOf, tokenBuckets } from './limits.ts';
import { listenOnPort, listenOnSocket } from './listen.ts';
import { defaultErrorResponse } from './refuse.ts';
import { addressOf, type AddressTest, inNetworks, networkSource, socketSource } from './source.ts';

type Served = Omit<Service, 'triggers' | 'limits' | 'limiters' | 'sourceOf'>;

export interface ServerOptions extends Served {
  triggers: Triggers;
  limits?: Partial<Limits>;
  /** How often the certificate files are reloaded. */
  rereadMs?: number;
}

export interface TriggerServer {
  port: number;
  /** Stops accepting connections, and resolves when in-flight requests have completed. */
  stop(): Promise<void>;
}

/** Throws `BadConfiguration` or `AddressTaken` if it cannot listen. */
export async function startServer(options: ServerOptions): Promise<TriggerServer> {
  const { triggers, log, rereadMs = 10_000 } = options;
  const limits = { ...defaultLimits, ...options.limits };
  const certificate = await readCertificate(triggers);
  const server = createHttpsServer({
    ...certificate,
    ...httpOptions(limits),
    // An untrusted certificate does not authenticate, but a client may send one along with a token.
    requestCert: triggers.clientAuthorities !== undefined,
    rejectUnauthorized: false,
    handshakeTimeout: limits.handshakeTimeoutMs,
  });
  await using started = new AsyncDisposableStack();
  started.defer(serve(server, { ...options, limits }));
  for (const sentence of await unusableTokens(triggers)) log.warn(sentence);
  const port = await listenOnPort(
    server,
    triggers.listen,
    'Choose a different IP:PORT on this machine with `triggers.listen` or --listen.',
  );
  if (triggers.socket !== undefined) {
    const local = createHttpServer(httpOptions(limits));
    // Do not serve the approval page on the socket, so that there is no reason to point a proxy at it.
    const apis = options.apis.filter((api) => !api.owns('/'));
    started.defer(serve(local, { ...options, apis, limits }, socketSource));
    await listenOnSocket(local, triggers.socket);
  }
  started.defer(watchCertificate(server, triggers, { used: certificate, everyMs: rereadMs, log }));
  const running = started.move();
  return { port, stop: () => running.disposeAsync() };
}

/** Plain HTTP for this machine. It knows no callers, so only public APIs answer. */
export async function startLoopbackServer(served: Served, port: number): Promise<TriggerServer> {
  const server = createHttpServer(httpOptions(defaultLimits));
  const triggers = { callers: {}, fromThisHost: false };
  const stop = serve(server, { ...served, triggers, limits: defaultLimits });
  return {
    port: await listenOnPort(server, `127.0.0.1:${port}`, 'Choose a different port with --page-port.'),
    stop,
  };
}

function httpOptions({ readTimeoutMs }: Limits) {
  return {
    headersTimeout: readTimeoutMs,
    requestTimeout: 2 * readTimeoutMs,
    connectionsCheckingInterval: 500,
    maxHeaderSize: 16_384,
    // Checked later, to return a descriptive error.
    requireHostHeader: false,
  };
}

/** Returns the function that stops the server. */
function serve(
  server: Server,
  options: Omit<Service, 'limiters' | 'sourceOf'>,
  sourceOf = networkSource,
): () => Promise<void> {
  const { limits, triggers } = options;
  const isProxy = inNetworks(triggers.trustedProxies);
  const service: Service = {
    ...options,
    sourceOf: (request) => sourceOf(request, isProxy),
    limiters: {
      address: tokenBuckets(limits.address),
      user: tokenBuckets(limits.address),
      caller: tokenBuckets(limits.caller),
    },
  };
  server.maxConnections = limits.connections;
  const connections = trackConnections(server, limits.connectionsPerAddress, isProxy);
  const inFlight = new Set<ServerResponse>();
  server.on('request', (request, response) => {
    inFlight.add(response);
    response.once('close', () => inFlight.delete(response));
    void handleRequest(request, response, service);
  });
  server.on('clientError', (error, socket) => handleClientError(error, socket, limits));
  return async () => {
    const closed = once(server, 'close');
    server.close();
    await Promise.all([...inFlight].map((response) => once(response, 'close')));
    // Connections with incomplete requests would otherwise keep the server alive.
    for (const socket of connections) socket.destroy();
    await closed;
  };
}

/** Limits connections per address. Returns all open connections, including those that have sent nothing yet. */
function trackConnections(server: Server, maxPerAddress: number, isProxy: AddressTest): Set<Socket> {
  const open = new Set<Socket>();
  const counts = new Map<string, number>();
  server.on('connection', (socket: Socket) => {
    const address = networkOf(addressOf(socket));
    const count = (counts.get(address) ?? 0) + 1;
    counts.set(address, count);
    open.add(socket);
    socket.once('close', () => {
      open.delete(socket);
      const left = counts.get(address)! - 1;
      if (left === 0) counts.delete(address);
      else counts.set(address, left);
    });
    // A proxy has a connection for each of its clients.
    if (count > maxPerAddress && !isProxy(addressOf(socket))) socket.destroy();
  });
  return open;
}

/** Handles requests that Node could not parse or that timed out. The target API is not known at this point. */
function handleClientError(error: NodeJS.ErrnoException, socket: Duplex, { readTimeoutMs }: Limits): void {
  const canRespond =
    socket.writable && error.code !== 'ECONNRESET' && error.code !== 'ERR_TLS_HANDSHAKE_TIMEOUT';
  if (!canRespond) return void socket.destroy();
  const { status, body } =
    error.code === 'ERR_HTTP_REQUEST_TIMEOUT'
      ? defaultErrorResponse('TooSlow', 'The complete request was not received in time.')
      : error.code === 'HPE_HEADER_OVERFLOW'
        ? defaultErrorResponse('TooLarge', 'The request headers exceed the limit of 16 kB.')
        : defaultErrorResponse('BadRequest', 'Not a valid HTTP/1.1 request.');
  const text = JSON.stringify(body);
  const head = `HTTP/1.1 ${status} Refused\r\ncontent-type: application/json\r\ncontent-length: ${text.length}\r\nconnection: close`;
  socket.end(`${head}\r\n\r\n${text}`);
  // A client that never closes its side would count against the connection limits forever.
  setTimeout(() => socket.destroy(), readTimeoutMs).unref();
}
