import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { pino } from 'pino';
import type { Gateway } from '../../../../client/gateway.ts';
import type { Api, ApiDependencies } from '../../../../client/triggers/api.ts';
import { type ServerOptions, startServer } from '../../../../client/triggers/server.ts';
import type { Triggers } from '../../../../worker/config/site.ts';
import { serverCertificate } from '../../../activities/support/certificates.ts';

export interface RequestOptions {
  /** Strings and buffers are sent unchanged, anything else as JSON. */
  body?: unknown;
  headers?: Record<string, string>;
  /** Defaults to the token of the caller `portal`. With null, no token is sent. */
  token?: string | null;
  /** A client certificate. */
  cert?: string;
  key?: string;
  /** Another loopback address, to be a different client. */
  localAddress?: string;
}

interface TestResponse {
  status: number;
  headers: IncomingHttpHeaders;
  /** Parsed, if it is JSON. */
  // oxlint-disable-next-line typescript/no-explicit-any -- tests assert the expected shape
  body: any;
}

export interface TestServer {
  port: number;
  directory: string;
  triggers: Triggers;
  /** The parsed log lines. */
  log: Record<string, unknown>[];
  ask: (method: string, path: string, args?: RequestOptions) => Promise<TestResponse>;
  stop: () => Promise<void>;
}

interface ServeOptions extends Partial<
  Pick<ServerOptions, 'limits' | 'rereadMs' | 'connect' | 'hasCustomRunbooks'>
> {
  apis: readonly Api[];
  gateway?: Partial<Gateway>;
  clusters?: ApiDependencies['clusters'];
  triggers?: Partial<Triggers>;
}

export const portalToken = 'a-token-that-only-the-portal-has';

/** Runs the real server on a free port of 127.0.0.1 until the test ends. */
export async function serve(test: Pick<TestContext, 'after'>, options: ServeOptions): Promise<TestServer> {
  const { apis, gateway = {}, clusters = {}, hasCustomRunbooks = false, limits, rereadMs } = options;
  const directory = await mkdtemp(join(tmpdir(), 'cpr-triggers-'));
  const { pem, key } = await serverCertificate();
  const at = (name: string) => join(directory, name);
  await writeFile(at('tls.crt'), pem);
  await writeFile(at('tls.key'), key);
  await writeFile(at('portal.token'), `${portalToken}\n`);
  const triggers: Triggers = {
    listen: '127.0.0.1:0',
    certificate: at('tls.crt'),
    key: at('tls.key'),
    callers: { portal: { token: at('portal.token') } },
    fromThisHost: false,
    ...options.triggers,
  };
  const log: Record<string, unknown>[] = [];
  const write = (line: string) => void log.push(JSON.parse(line) as Record<string, unknown>);
  test.after(() => rm(directory, { recursive: true }));
  const server = await startServer({
    triggers,
    apis,
    clusters,
    hasCustomRunbooks,
    connect: options.connect ?? (async () => gateway as Gateway),
    log: pino({}, { write }),
    ...(limits && { limits }),
    ...(rereadMs && { rereadMs }),
  });
  let stopped: Promise<void> | undefined;
  const stop = () => (stopped ??= server.stop());
  test.after(stop);
  const { port } = server;
  return { port, directory, triggers, log, stop, ask: (...args) => sendRequest(port, pem, ...args) };
}

/** Sends one request to a local server. */
export async function sendRequest(
  port: number,
  ca: string,
  method: string,
  path: string,
  { body, headers, token = portalToken, cert, key, localAddress }: RequestOptions = {},
): Promise<TestResponse> {
  const sent = request({
    host: '127.0.0.1',
    port,
    ca,
    method,
    path,
    agent: false,
    localAddress,
    servername: 'localhost',
    headers: { ...(token === null ? {} : { authorization: `Bearer ${token}` }), ...headers },
    ...(cert && { cert, key }),
  });
  const isWritten = typeof body === 'string' || Buffer.isBuffer(body) || body === undefined;
  sent.end(isWritten ? body : JSON.stringify(body));
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  const responseText = await text(response);
  const isJson = response.headers['content-type']?.startsWith('application/json');
  return {
    status: response.statusCode ?? 0,
    headers: response.headers,
    body: isJson && responseText !== '' ? JSON.parse(responseText) : responseText,
  };
}
