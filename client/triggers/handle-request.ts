import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Logger } from '../../worker/logger.ts';
import { within } from '../terminal/interruptible.ts';
import type { Api, ApiDependencies, ApiResponse, RequestLog } from './api.ts';
import { addressOf, authenticateCaller, type Callers } from './authenticate-caller.ts';
import { type Limits, networkOf, type RateLimiter } from './limits.ts';
import { discardBody, readBody, readTarget, type Refusal, type Target } from './read-request.ts';
import { defaultErrorResponse, refusalFrom } from './refuse.ts';

/** The dependencies of the request handler. */
export interface Service extends ApiDependencies {
  triggers: Callers;
  /** In routing order: the first match handles the request. */
  apis: readonly Api[];
  log: Logger;
  limits: Limits;
  addressLimiter: RateLimiter;
  callerLimiter: RateLimiter;
}

/** Never throws. */
export async function handleRequest(
  request: IncomingMessage,
  response: ServerResponse,
  service: Service,
): Promise<void> {
  const startedAt = performance.now();
  const from = addressOf(request.socket);
  const target = readTarget(request);
  const { path } = target;
  const api = service.apis.find((one) => one.owns(path));
  const requestLog: RequestLog = {};
  let answer: ApiResponse;
  try {
    answer = await routeRequest(request, target, api, service, requestLog);
  } catch (error) {
    const { problem, sentence, because } = refusalFrom(error);
    Object.assign(requestLog, { refused: sentence, because });
    answer = refusalOf(api, { problem, sentence });
  }
  send(response, answer);
  Object.assign(requestLog, answer.log);
  if (requestLog.isRepeated) return;
  const { method } = request;
  const { status } = answer;
  const ms = Math.round(performance.now() - startedAt);
  const { caller, refused, because } = requestLog;
  const line = { from, caller, method, path: path.slice(0, 400), status, ms, refused, because };
  service.log[status >= 500 ? 'error' : refused === undefined ? 'info' : 'warn'](
    line,
    answer.log?.refused ?? logMessageOf(answer),
  );
}

async function routeRequest(
  request: IncomingMessage,
  target: Target & { refusal?: Refusal },
  api: Api | undefined,
  service: Service,
  requestLog: RequestLog,
): Promise<ApiResponse> {
  const from = addressOf(request.socket);
  const refuse = async (refusal: Refusal) => {
    requestLog.refused = refusal.sentence;
    await discardBody(request, service.limits);
    return refusalOf(api, refusal);
  };
  const addressLimit = service.addressLimiter(networkOf(from));
  if (addressLimit !== 'taken') {
    requestLog.isRepeated = addressLimit === 'still empty';
    return refuse(tooMany(`from ${from}`));
  }
  const refusal =
    (api?.isPublic ? undefined : await admitCaller(request, service, requestLog)) ?? target.refusal;
  if (refusal) return refuse(refusal);
  if (!api) return refuse({ problem: 'NotFound', sentence: `Path not found: ${target.path}.` });
  const read = await readBody(request, service.limits);
  if ('problem' in read) {
    requestLog.refused = read.sentence;
    return refusalOf(api, read);
  }
  const { path, query, base } = target;
  const { method = '', headers } = request;
  const call = { method, path, query, headers, base, caller: requestLog.caller ?? from, body: read.body };
  const { clusters, connect, limits } = service;
  const response = api.handle(call, { clusters, connect });
  return within({ timeoutMs: limits.responseTimeoutMs }, response, () => new Error('The request timed out.'));
}

/** Records the caller in `requestLog`, or returns why the request is refused. */
async function admitCaller(
  request: IncomingMessage,
  service: Service,
  requestLog: RequestLog,
): Promise<Refusal | undefined> {
  const identity = await authenticateCaller(request, service.triggers);
  if ('refused' in identity) return { problem: 'NotProved', sentence: identity.refused };
  requestLog.caller = `${identity.name} (${addressOf(request.socket)})`;
  const callerLimit = service.callerLimiter(identity.name);
  if (callerLimit === 'taken') return undefined;
  requestLog.isRepeated = callerLimit === 'still empty';
  return tooMany(`from ${identity.name}`);
}

function refusalOf(api: Api | undefined, { problem, sentence }: Refusal): ApiResponse {
  return api ? api.refuse(problem, sentence) : defaultErrorResponse(problem, sentence);
}

function tooMany(whose: string): Refusal {
  return { problem: 'TooMany', sentence: `Too many requests ${whose}. Try again in a few seconds.` };
}

/** One request per connection, so that clients cannot hold one open and certificates are verified every time. */
function send(response: ServerResponse, { status, headers, body = '' }: ApiResponse): void {
  const isText = typeof body === 'string';
  const bytes = Buffer.from(isText ? body : `${JSON.stringify(body, null, 2)}\n`);
  response.writeHead(status, {
    'content-type': isText ? 'text/plain; charset=utf-8' : 'application/json',
    'content-length': bytes.length,
    'cache-control': 'no-store',
    connection: 'close',
    ...(status === 401 && { 'www-authenticate': 'Bearer' }),
    ...((status === 429 || status === 503) && { 'retry-after': '10' }),
    ...headers,
  });
  response.end(bytes);
}

/** Extracts the response's message for the log. */
function logMessageOf({ status, body }: ApiResponse): string {
  if (typeof body === 'string') return body.split('\n', 1)[0]!.slice(0, 400) || `responded with ${status}`;
  const { sentence, error } = (body ?? {}) as { sentence?: unknown; error?: { message?: unknown } };
  const text = sentence ?? error?.message;
  return typeof text === 'string' ? text : `responded with ${status}`;
}
