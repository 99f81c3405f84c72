import type { ClientRequest, IncomingMessage } from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { raisedGently } from '../../../lib/time-limits.ts';
import type { Budget } from './budget.ts';
import { isConnectionReset } from './kubernetes-errors.ts';

/** One API call, independent of the route. */
export interface ApiCall {
  method: string;
  /** Including the query. */
  path: string;
  body?: unknown;
  /** A mutating call is sent only once. */
  changes: boolean;
  /** Defaults to JSON. */
  accept?: string | undefined;
  /** Defaults to JSON, or to JSON patch for a PATCH. */
  contentType?: string | undefined;
  /** The API server proxies the call to a kubelet. If the kubelet is down, neither failover nor waiting helps. */
  fromKubelet?: true;
}

const KUBELET_MS = 2000;

/** The `accept` value for non-JSON responses. */
export const anyMediaType = '*/*';

/** Where a call is sent: the base URL and the options for node:https. */
export interface ApiAddress {
  url: string;
  request: RequestOptions;
  /** Connect timeout, including the TLS handshake. Defaults to the call's timeout. */
  connectMs?: number;
}

export interface CallLimits {
  budget: Budget;
  timeoutMs: number;
  signal?: AbortSignal | undefined;
}

export interface ApiResponse {
  status: number;
  text: string;
  /** The server's clock, in Unix milliseconds. */
  date: number | undefined;
}

/** Returns the response whatever its status. Throws if none arrives in time. */
export async function sendCall(
  address: ApiAddress,
  call: ApiCall,
  { budget, signal, timeoutMs }: CallLimits,
): Promise<ApiResponse> {
  budget.spendCall();
  const waitMs = raisedGently(call.fromKubelet ? Math.min(timeoutMs, KUBELET_MS) : timeoutMs);
  let open: ClientRequest | undefined;
  let isLate = false;
  const timeout = () => new Error(`no response within ${waitMs / 1000} s`);
  // Unlike `AbortSignal.timeout`, this timer ends with the call, and does not keep the call in memory.
  const timer = setTimeout(() => {
    isLate = true;
    open?.destroy(timeout());
  }, waitMs).unref();
  const attempt = () => send(address, call, { budget, signal }, (request) => (open = request));
  try {
    return await attempt();
  } catch (error) {
    // A load balancer may close an idle connection. Only reads are safe to retry.
    if (!call.changes && isConnectionReset(error) && !isLate) return await attempt();
    throw isLate ? timeout() : error;
  } finally {
    clearTimeout(timer);
  }
}

function send(
  { url, request, connectMs }: ApiAddress,
  { method, path, body, accept = 'application/json', contentType = bodyType(method) }: ApiCall,
  { budget, signal }: Omit<CallLimits, 'timeoutMs'>,
  onRequest: (request: ClientRequest) => void,
): Promise<ApiResponse> {
  const payload = body === undefined ? undefined : JSON.stringify(body);
  const headers: Record<string, string | string[] | number | undefined> = {
    ...(request.headers as Record<string, string>),
    Accept: accept,
    // The API server compresses only what is larger than 128 KiB, to about a tenth.
    'Accept-Encoding': 'gzip',
    'User-Agent': 'control-plane-recovery',
  };
  if (payload !== undefined) {
    headers['Content-Type'] = contentType;
    headers['Content-Length'] = Buffer.byteLength(payload);
  }
  return new Promise((resolve, reject) => {
    const call = httpsRequest(url + path, { ...request, method, headers, signal }, (response) => {
      readAll(response, budget).then(resolve, (error: unknown) => {
        response.destroy();
        reject(error instanceof Error ? error : new Error(String(error)));
      });
    });
    if (connectMs !== undefined) limitConnecting(call, raisedGently(connectMs));
    call.on('error', reject);
    onRequest(call);
    call.end(payload);
  });
}

function bodyType(method: string): string {
  return method === 'PATCH' ? 'application/json-patch+json' : 'application/json';
}

/** A busy server may respond slowly, but still accepts connections quickly. A slow connect means dropped packets. */
function limitConnecting(call: ClientRequest, connectMs: number): void {
  call.once('socket', (socket) => {
    if (!socket.connecting) return;
    const tooLong = () => call.destroy(new Error(`no connection within ${connectMs / 1000} s`));
    const timer = setTimeout(tooLong, connectMs);
    const stop = () => clearTimeout(timer);
    socket.once('secureConnect', stop);
    call.once('close', stop);
  });
}

const unzip = promisify(gunzip);
/** Maximum size of a decompressed response. Observations stay far below it. */
const MAX_UNZIPPED = 64 * 1024 * 1024;

/** The budget counts bytes on the wire, before decompression. */
async function readAll(response: IncomingMessage, budget: Budget): Promise<ApiResponse> {
  const chunks: Buffer[] = [];
  for await (const chunk of response as AsyncIterable<Buffer>) {
    budget.spendBytes(chunk.length);
    chunks.push(chunk);
  }
  const raw = Buffer.concat(chunks);
  const isZipped = response.headers['content-encoding'] === 'gzip';
  const plain = isZipped ? await unzip(raw, { maxOutputLength: MAX_UNZIPPED }) : raw;
  const date = Date.parse(response.headers.date ?? '');
  return {
    status: response.statusCode ?? 0,
    text: plain.toString('utf8'),
    date: Number.isNaN(date) ? undefined : date,
  };
}
