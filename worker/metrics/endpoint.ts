import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { workerError } from '../errors.ts';
import { createGauges } from './gauges.ts';
import { type ServingWorker, whyNotReady } from './readiness.ts';

export interface Endpoint {
  /** Where the SDK serves its own metrics, which this endpoint includes in its response. */
  sdkAddress: string;
  /** The worker is reported as starting until this is called. */
  report(worker: ServingWorker): void;
  close(): Promise<void>;
}

interface HttpResponse {
  status: number;
  text: string;
}

/** Serves `/metrics` for Prometheus, and `/healthz` and `/livez` for probes, at `IP:PORT`. */
export async function openEndpoint(at: string): Promise<Endpoint> {
  const sdkAddress = `127.0.0.1:${await freePort()}`;
  const gauges = createGauges();
  let worker: ServingWorker | undefined;

  const notReady = shared(async () => (worker ? await whyNotReady(worker) : 'The worker is starting.'));
  const metrics = shared(async () => {
    const own = await gauges(worker, (await notReady()) === undefined);
    return `${own}\n${await sdkMetrics(sdkAddress)}`;
  });
  const routes: Record<string, () => Promise<HttpResponse>> = {
    '/healthz': async () => {
      const why = await notReady();
      return why === undefined ? { status: 200, text: 'ready\n' } : { status: 503, text: `${why}\n` };
    },
    '/livez': () => Promise.resolve({ status: 200, text: 'alive\n' }),
    '/metrics': async () => ({ status: 200, text: await metrics() }),
  };

  const server = createServer((request, response) => {
    const path = (request.url ?? '').replace(/\?.*/, '');
    const route = Object.hasOwn(routes, path) ? routes[path] : undefined;
    if (request.method !== 'GET' && request.method !== 'HEAD')
      return send(response, { status: 405, text: 'Only GET is supported.\n' });
    if (!route)
      return send(response, { status: 404, text: 'Not found. Use /metrics, /healthz or /livez.\n' });
    route().then(
      (given) => send(response, given),
      (error: unknown) => send(response, { status: 500, text: `${(error as Error).message}\n` }),
    );
  });
  server.listen(parseListenAddress(at));
  await once(server, 'listening').catch((error: unknown) => {
    throw cannotListen(at, error);
  });
  return {
    sdkAddress,
    report: (serving) => {
      worker = serving;
    },
    async close() {
      const closed = once(server.close(), 'close');
      server.closeAllConnections();
      await closed;
    },
  };
}

function parseListenAddress(at: string): { host: string; port: number } {
  const [, ipv6, host = ipv6, port] = /^(?:\[([\da-f:.]+)\]|([^:/]+)):(\d{1,5})$/i.exec(at) ?? [];
  if (host === undefined || Number(port) > 65_535) throw cannotListen(at, undefined);
  return { host, port: Number(port) };
}

function cannotListen(at: string, error: unknown): Error {
  const cannot = `Cannot serve metrics on ${at}`;
  if ((error as NodeJS.ErrnoException | undefined)?.code === 'EADDRINUSE')
    return workerError('PortTaken', `${cannot}: the port is already in use.`, error);
  return workerError('BadConfiguration', `${cannot}: expected a local IP:PORT.`, error);
}

function send(response: ServerResponse, { status, text }: HttpResponse): void {
  response.writeHead(status, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' }).end(text);
}

/** Concurrent callers share a single execution. */
function shared<T>(work: () => Promise<T>): () => Promise<T> {
  let running: Promise<T> | undefined;
  return () =>
    (running ??= work().finally(() => {
      running = undefined;
    }));
}

/** Empty while the SDK's runtime starts or stops. */
async function sdkMetrics(address: string): Promise<string> {
  return await fetch(`http://${address}/metrics`, { signal: AbortSignal.timeout(2000) }).then(
    (response) => response.text(),
    () => '',
  );
}

/** The SDK does not report which port it bound, so the port is chosen in advance. */
async function freePort(): Promise<number> {
  await using server = createTcpServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}
