import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import type { TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { stringify } from 'yaml';
import { certificate, type KeyedCertificate, serverCertificate } from '../certificates.ts';

export interface FakeCall {
  method: string;
  /** Without the query. */
  path: string;
  query: URLSearchParams;
  /** The caller prefers a table. */
  asTable: boolean;
  body: unknown;
}

/** How the fake API server responds to a call. */
export type FakeResponse =
  | { status?: number; body: unknown; gzip?: boolean }
  /** Never responds. */
  | 'hang'
  /** Closes the connection without a response. */
  | 'cut';

export interface FakeApi {
  kubeconfig: string;
  server: string;
  calls: FakeCall[];
  /** The number of connections accepted so far. */
  connections: () => number;
}

export const apiToken = 'token-of-cpr-that-no-log-may-show';

/** A fake HTTPS API server on a free port. It closes when the test ends. */
export async function fakeApi(
  t: TestContext,
  answer: (call: FakeCall) => FakeResponse,
  {
    trusted = true,
    serving = serverCertificate(),
    tokens = [apiToken],
    acceptsAnyone = false,
    upgrade,
  }: {
    trusted?: boolean;
    /** Accepted tokens; the kubeconfig contains the first. */
    tokens?: string[];
    /** For a client that has a certificate instead of a token. */
    acceptsAnyone?: boolean;
    serving?: Promise<KeyedCertificate>;
    /** Handles WebSocket upgrade requests. */
    upgrade?: (request: IncomingMessage, socket: Duplex) => void;
  } = {},
): Promise<FakeApi> {
  const { pem, key } = await serving;
  const calls: FakeCall[] = [];
  const server = createServer({ cert: pem, key }, (request, response) => {
    const hasToken = tokens.some((token) => request.headers.authorization === `Bearer ${token}`);
    void serve(request, response, calls, acceptsAnyone || hasToken ? answer : unauthorized);
  });
  let connections = 0;
  server.on('secureConnection', () => (connections += 1));
  if (upgrade) server.on('upgrade', upgrade);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const directory = mkdtempSync(join(tmpdir(), 'cpr-api-'));
  t.after(() => {
    rmSync(directory, { recursive: true });
    server.closeAllConnections();
    return new Promise((resolve) => server.close(resolve));
  });
  const ca = trusted ? pem : (await certificate('CN=another-authority')).pem;
  const kubeconfig = writeKubeconfig(directory, url, ca, tokens[0]);
  return { kubeconfig, server: url, calls, connections: () => connections };
}

function writeKubeconfig(directory: string, server: string, ca: string, token = apiToken): string {
  const file = join(directory, 'kubeconfig');
  const cluster = { server, 'certificate-authority-data': Buffer.from(ca).toString('base64') };
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'fake', cluster }],
    users: [{ name: 'cpr', user: { token } }],
    contexts: [{ name: 'fake', context: { cluster: 'fake', user: 'cpr' } }],
    'current-context': 'fake',
  };
  writeFileSync(file, stringify(config), { mode: 0o600 });
  return file;
}

const unauthorized = () => refused(401, 'Unauthorized');

async function serve(
  request: IncomingMessage,
  response: ServerResponse,
  calls: FakeCall[],
  answer: (call: FakeCall) => FakeResponse,
): Promise<void> {
  const chunks: Buffer[] = [];
  for await (const chunk of request as AsyncIterable<Buffer>) chunks.push(chunk);
  const sent = Buffer.concat(chunks).toString('utf8');
  const url = new URL(request.url ?? '/', 'https://fake');
  const body: unknown = sent === '' ? undefined : JSON.parse(sent);
  const asTable = request.headers.accept?.includes('as=Table') ?? false;
  const call = { method: request.method ?? '', path: url.pathname, query: url.searchParams, asTable, body };
  calls.push(call);
  const reply = answer(call);
  if (reply === 'hang') return;
  if (reply === 'cut') return void request.socket.destroy();
  send(response, reply);
}

function send(response: ServerResponse, { status: code = 200, body, gzip }: FakeResponse & object): void {
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  const encoding = gzip ? { 'content-encoding': 'gzip' } : {};
  response.writeHead(code, { 'content-type': 'application/json', ...encoding });
  response.end(gzip ? gzipSync(text) : text);
}

/** Overrides a response. `after` applies the call but drops its response. */
export type Interfere = (call: FakeCall) => FakeResponse | 'after' | undefined;

/** Responds with `route`, unless the `interfere` hook overrides it. */
export function interferable(fake: () => { interfere: Interfere }, route: (call: FakeCall) => FakeResponse) {
  return (call: FakeCall): FakeResponse => {
    const instead = fake().interfere(call);
    if (instead !== undefined && instead !== 'after') return instead;
    const answer = route(call);
    return instead === 'after' ? 'cut' : answer;
  };
}

/** A failure Status object, as the API server returns it. */
function status(code: number, message: string): object {
  return { kind: 'Status', apiVersion: 'v1', status: 'Failure', message, code };
}

export function refused(code: number, message: string): FakeResponse {
  return { status: code, body: status(code, message) };
}
