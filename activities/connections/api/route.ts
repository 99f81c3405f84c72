import { Agent, type RequestOptions } from 'node:https';
import type { Duplex } from 'node:stream';
import { connect, type ConnectionOptions } from 'node:tls';
import { messageOf } from '../../common/failure.ts';
import type { ApiTarget } from './kubeconfig.ts';
import { type ApiAddress, type CallLimits, sendCall } from './send-call.ts';

/** One route to the API: the kubeconfig's endpoint, or a master's own API server. */
export interface ApiRoute {
  address: ApiAddress;
  /** The master; absent for the endpoint. */
  master?: string;
  /** Throws, with the reason, when the route cannot be used. */
  probe(limits: CallLimits): Promise<void>;
  close(): void;
}

/** A master whose API server can be used if the endpoint does not respond. */
export interface MasterApi {
  name: string;
  /** Opens a connection to the master's API server port. The credential and CAs are the same as for the endpoint. */
  dial: () => Duplex;
  /** Names in the certificates that it may present, in order of preference. */
  serverNames: readonly [string, ...string[]];
}

/** An observation makes a dozen concurrent calls, and each connection is an ssh process. */
const MAX_CONNECTIONS = 4;
const CONNECT_MS = 3000;

/** `isOnlyRoute`: with no fallback, a short connect timeout gains nothing. */
export function endpointRoute(
  { server, tls, agent, close }: ApiTarget,
  probePath: string,
  isOnlyRoute: boolean,
): ApiRoute {
  const address = {
    url: server,
    request: { ...tls, agent },
    ...(isOnlyRoute ? {} : { connectMs: CONNECT_MS }),
  };
  return { address, probe: (limits) => probe(address, probePath, limits, false), close };
}

export function masterRoute(
  { tls }: ApiTarget,
  { name, dial, serverNames }: MasterApi,
  probePath: string,
): ApiRoute {
  const agent = new DialedAgent(dial);
  const request: RequestOptions = { ...tls, agent, servername: serverNames[0] };
  const address = { url: `https://${serverNames[0]}`, request };
  return {
    address,
    master: name,
    async probe(limits) {
      for (const servername of serverNames) {
        request.servername = servername;
        try {
          return await probe(address, probePath, limits, true);
        } catch (error) {
          if (servername === serverNames.at(-1) || !isCertificateError(error)) throw error;
        }
      }
    },
    close: () => agent.destroy(),
  };
}

/**
 * Checks readiness and makes one authenticated read. A 4xx passes, because another route must never be a way around a
 * rejection. A master is a fallback that cpr selects, so it must also report ready.
 */
async function probe(
  address: ApiAddress,
  probePath: string,
  limits: CallLimits,
  mustBeReady: boolean,
): Promise<void> {
  for (const path of ['/readyz', probePath]) {
    const { status, text } = await sendCall(address, { method: 'GET', path, changes: false }, limits);
    const isNotReady = mustBeReady && path === '/readyz' && status !== 200;
    if (isNotReady || status >= 500 || status === 429)
      throw new Error(`GET ${path}: ${status} ${reasonIn(text)}`);
  }
}

/** A failed /readyz also lists the checks that passed. */
function reasonIn(body: string): string {
  return messageOf(/^\[-\]\S+ failed/m.exec(body)?.[0] ?? body.split('\n', 1)[0]).slice(0, 100);
}

/** TLS over the stream that `dial` opens. */
export class DialedAgent extends Agent {
  private readonly dial: () => Duplex;
  private isDestroyed = false;
  constructor(dial: () => Duplex) {
    super({ keepAlive: true, maxSockets: MAX_CONNECTIONS });
    this.dial = dial;
  }

  override destroy(): void {
    this.isDestroyed = true;
    super.destroy();
  }

  /** A pending call can connect after `destroy`. Unlike an idle socket, its ssh would keep this process from exiting. */
  override keepSocketAlive(socket: Duplex) {
    return !this.isDestroyed && super.keepSocketAlive(socket);
  }

  override createConnection(options: ConnectionOptions): Duplex {
    const stream = this.dial();
    const socket = connect({ ...options, socket: stream });
    // The stream's error has the cause; the TLS error only reports that the connection broke.
    stream.on('error', (error) => socket.destroy(error));
    // The call that requested this socket may have been aborted, and an error without a listener ends the process.
    socket.on('error', () => {});
    socket.on('close', () => stream.destroy());
    return socket;
  }
}

/** OpenSSL rejected the certificate, or its name does not match. */
function isCertificateError(error: unknown): boolean {
  const { code = '' } = error as NodeJS.ErrnoException;
  return /^(CERT_|ERR_TLS_CERT|UNABLE_TO_|DEPTH_ZERO_|SELF_SIGNED_|HOSTNAME_MISMATCH)/.test(code);
}
