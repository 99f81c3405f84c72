import { type Agent, request } from 'node:https';
import { retry } from '../../../lib/wait.ts';
import { scaled } from '../../host/wait.ts';
import { addressOf, apiIntName, INFRA, type LabSettings } from '../../settings.ts';
import type { Metadata } from './objects.ts';

/** A minimal API client, so that the lab does not depend on the client under test. */
export interface Api {
  get<T>(path: string): Promise<T>;
  send<T>(method: 'POST' | 'PUT' | 'PATCH' | 'DELETE', path: string, body?: unknown): Promise<T>;
}

/** A non-2xx response. */
export class ApiError extends Error {
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export function apiUrl(settings: LabSettings, endpoint: string = INFRA): string {
  return `https://${addressOf(settings, endpoint)}:6443`;
}

export type ApiCredential = { cert: string; key: string } | { token: string };

/** Without an agent, each request opens a new connection: a reused connection could point to a killed API server. */
export function openApi(
  settings: LabSettings,
  ca: string,
  credential: ApiCredential,
  { agent = false, endpoint = INFRA }: { agent?: Agent | false; endpoint?: string } = {},
): Api {
  const connection = {
    host: addressOf(settings, endpoint),
    port: 6443,
    servername: apiIntName(settings),
    ca,
    agent,
    timeout: scaled(10_000),
    ...('token' in credential ? {} : credential),
  };
  const authorization = 'token' in credential ? { authorization: `Bearer ${credential.token}` } : {};
  const once = <T>(method: string, path: string, body?: unknown): Promise<T> =>
    new Promise((resolve, reject) => {
      const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
      const headers = { accept: 'application/json', 'content-type': type, ...authorization };
      const out = request({ ...connection, method, path, headers }, (response) => {
        const chunks: Buffer[] = [];
        response.on('data', (chunk: Buffer) => chunks.push(chunk));
        response.on('error', reject);
        response.on('end', () => {
          const text = Buffer.concat(chunks).toString('utf8');
          const status = response.statusCode ?? 0;
          if (status < 300) resolve(parse(text) as T);
          else reject(new ApiError(status, `${method} ${path}: ${status} ${responseMessage(text)}`));
        });
      });
      out.on('timeout', () =>
        out.destroy(new Error(`${method} ${path}: no response within ${scaled(10)} s`)),
      );
      out.on('error', reject);
      out.end(body === undefined ? undefined : JSON.stringify(body));
    });
  const call = <T>(method: string, path: string, body?: unknown) =>
    untilReady(() => once<T>(method, path, body));
  return { get: (path) => call('GET', path), send: (method, path, body) => call(method, path, body) };
}

const TOO_MANY_REQUESTS = 429;

/**
 * Retries on 429. For a few seconds after a CRD is installed, the API server may respond with "storage is
 * (re)initializing".
 */
export async function untilReady<T>(
  call: () => Promise<T>,
  { attempts = 60, everyMs = 500 } = {},
): Promise<T> {
  return retry(call, {
    when: (error) => error instanceof ApiError && error.status === TOO_MANY_REQUESTS,
    maxTries: attempts,
    everyMs,
  });
}

export async function listOf<T = { metadata: Metadata }>(api: Api, path: string): Promise<T[]> {
  return (await api.get<{ items: T[] }>(path)).items;
}

/** Creates an object unless it already exists. */
export async function create(api: Api, path: string, body: object): Promise<void> {
  await api.send('POST', path, body).catch(unlessStatus(409));
}

/** Deletes an object if it exists. */
export async function remove(api: Api, path: string): Promise<void> {
  await api.send('DELETE', path).catch(unlessStatus(404));
}

/** Longer than the lifetime of any lab. */
const TOKEN_SECONDS = 30 * 24 * 3600;

export async function mintToken(api: Api, namespace: string, account: string): Promise<string> {
  const path = `/api/v1/namespaces/${namespace}/serviceaccounts/${account}/token`;
  const spec = { expirationSeconds: TOKEN_SECONDS };
  const body = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec };
  return (await api.send<{ status: { token: string } }>('POST', path, body)).status.token;
}

/** Treats this HTTP status as success. */
export function unlessStatus(status: number): (error: unknown) => void {
  return (error) => {
    if (!(error instanceof ApiError && error.status === status)) throw error;
  };
}

/** Health endpoints such as /readyz return plain text. */
function parse(text: string): unknown {
  return text.startsWith('{') || text.startsWith('[') ? JSON.parse(text) : text;
}

/** Extracts the message from a JSON error response. */
export function responseMessage(text: string): string {
  try {
    return (JSON.parse(text) as { message?: string }).message ?? text;
  } catch {
    return text.slice(0, 200);
  }
}
