import http from 'node:http';
import https from 'node:https';
import { ApplicationFailure } from '@temporalio/activity';
import { failure } from '../../common/failure.ts';
import { destinationOf, type Notifier, withoutSecret } from './notifier.ts';

export interface DeliveryOptions {
  limitMs?: number;
  env?: NodeJS.ProcessEnv;
  signal?: AbortSignal;
}

const defaultTimeoutMs = 10_000;

/** An error response gives its reason at the start. */
const MAX_BODY_BYTES = 2_000;

/** Posts the bodies in order. No error contains the target's secret. */
export async function deliver(
  notifier: Notifier,
  bodiesFor: (secret: string) => object[],
  { limitMs = defaultTimeoutMs, env, signal }: DeliveryOptions,
): Promise<void> {
  const destination = await destinationOf(notifier);
  for (const body of bodiesFor(destination.secret)) {
    const limit = AbortSignal.any([AbortSignal.timeout(limitMs), ...(signal ? [signal] : [])]);
    const response = await post(destination.url, body, limit, env).catch((error: unknown) => {
      throw failure('NotifierUnreachable', describeNetworkError(error, limitMs));
    });
    if (response.status < 200 || response.status >= 300)
      throw refusal(
        { ...response, responseBody: withoutSecret(response.responseBody, destination) },
        notifier,
      );
  }
}

/** Uses only the error code, because the message contains the host and sometimes the entire URL. */
function describeNetworkError(error: unknown, limitMs: number): string {
  const { code, name } = error as { code?: unknown; name?: string };
  if (name === 'AbortError' || name === 'TimeoutError' || code === 'ABORT_ERR')
    return `no response within ${limitMs / 1000} s`;
  return `cannot connect from the worker's host (${typeof code === 'string' ? code : 'unknown error'})`;
}

function refusal({ status, responseBody, retryAfter }: PostResponse, { file }: Notifier): ApplicationFailure {
  const detail = responseBody === '' ? '' : `: ${responseBody}`;
  const summary = `the service returned HTTP ${status}${detail}`;
  if (status >= 500 || status === 408 || status === 429) {
    const nextRetryDelay = delayOf(retryAfter);
    const delay = nextRetryDelay === undefined ? {} : { nextRetryDelay };
    return ApplicationFailure.create({ message: summary, type: 'NotifierUnreachable', ...delay });
  }
  const remedy =
    status < 400
      ? `redirects are not followed, so put the new URL in ${file}`
      : `check the contents of ${file}, or replace them with a new webhook URL or key`;
  return failure('NotifierRefused', `${summary}; ${remedy}`);
}

/** Parses Retry-After as seconds or a date, capped at one hour. Undefined if it is neither. */
function delayOf(retryAfter = ''): number | undefined {
  const ms = /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1000 : Date.parse(retryAfter) - Date.now();
  return ms > 0 ? Math.min(ms, 3_600_000) : undefined;
}

interface PostResponse {
  status: number;
  /** The raw `Retry-After` header. */
  retryAfter: string | undefined;
  /** The start of the body. Empty on success. */
  responseBody: string;
}

/**
 * Posts JSON, honoring the standard proxy environment variables. Redirects are not followed, because they would send
 * the message to a host that was never configured. Throws Node's errors, whose messages may contain the URL.
 */
async function post(url: URL, body: object, signal: AbortSignal, env = process.env): Promise<PostResponse> {
  const { Agent, request } = url.protocol === 'http:' ? http : https;
  const agent = new Agent({ proxyEnv: env });
  const text = JSON.stringify(body);
  const headers = {
    'content-type': 'application/json',
    'content-length': Buffer.byteLength(text),
    'user-agent': 'cpr',
  };
  const { promise, resolve, reject } = Promise.withResolvers<http.IncomingMessage>();
  const call = request(url, { method: 'POST', agent, headers, signal }, resolve);
  call.on('error', reject).end(text);
  try {
    const response = await promise;
    const status = response.statusCode ?? 0;
    const isAccepted = status >= 200 && status < 300;
    const responseBody = isAccepted ? '' : await readBodyStart(response);
    return { status, responseBody, retryAfter: response.headers['retry-after'] };
  } finally {
    call.destroy();
    agent.destroy();
  }
}

/** A body truncated by the timeout is fine, because only the status determines the outcome. */
async function readBodyStart(response: http.IncomingMessage): Promise<string> {
  let read = Buffer.alloc(0);
  try {
    for await (const chunk of response) {
      read = Buffer.concat([read, chunk as Buffer]);
      if (read.length >= MAX_BODY_BYTES) break;
    }
  } catch {
    // Truncated.
  }
  return read.subarray(0, MAX_BODY_BYTES).toString('utf8');
}
