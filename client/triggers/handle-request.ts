import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Logger } from '../../worker/logger.ts';
import { within } from '../terminal/interruptible.ts';
import type { Api, ApiDependencies, ApiResponse, RequestLog } from './api.ts';
import { authenticateCaller, type Callers } from './authenticate-caller.ts';
import { type Limits, networkOf, type RateLimiter } from './limits.ts';
import { discardBody, readBody, readTarget, type Refusal, type Target } from './read-request.ts';
import { defaultErrorResponse, refusalFrom } from './refuse.ts';
import type { Source } from './source.ts';

/** The dependencies of the request handler. */
export interface Service extends ApiDependencies {
  triggers: Callers;
  /** In routing order: the first match handles the request. */
  apis: readonly Api[];
  log: Logger;
  limits: Limits;
  sourceOf: (request: IncomingMessage) => Source;
  limiters: Record<'address' | 'user' | 'caller', RateLimiter>;
}

/** Never throws. */
export async function handleRequest(
  request: IncomingMessage,
  response: ServerResponse,
  service: Service,
): Promise<void> {
  const startedAt = performance.now();
  const source = service.sourceOf(request);
  const target = readTarget(request);
  const { path } = target;
  const api = service.apis.find((one) => one.owns(path));
  const requestLog: RequestLog = {};
  let answer: ApiResponse;
  try {
    answer = await routeRequest(request, { ...target, source }, api, service, requestLog);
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
  const { caller, refused, because, isWarning = refused !== undefined } = requestLog;
  const line = {
    from: source.address,
    caller,
    method,
    path: path.slice(0, 400),
    status,
    ms,
    refused,
    because,
  };
  service.log[status >= 500 ? 'error' : isWarning ? 'warn' : 'info'](
    line,
    answer.log?.refused ?? logMessageOf(answer),
  );
}

async function routeRequest(
  request: IncomingMessage,
  target: Target & { refusal?: Refusal; source: Source },
  api: Api | undefined,
  service: Service,
  requestLog: RequestLog,
): Promise<ApiResponse> {
  const { source, path, query, base } = target;
  const refuse = async (refusal: Refusal) => {
    requestLog.refused = refusal.sentence;
    await discardBody(request, service.limits);
    return refusalOf(api, refusal);
  };
  const refusal = (await admit(request, source, api, service, requestLog)) ?? target.refusal;
  if (refusal) return refuse(refusal);
  if (!api) return refuse({ problem: 'NotFound', sentence: `Path not found: ${target.path}.` });
  const read = await readBody(request, service.limits);
  if ('problem' in read) {
    requestLog.refused = read.sentence;
    return refusalOf(api, read);
  }
  const { method = '', headers } = request;
  const caller = requestLog.caller ?? source.address;
  const call = { method, path, query, headers, base, caller, body: read.body };
  const { clusters, hasCustomRunbooks = false, connect, limits } = service;
  const response = api.handle(call, { clusters, hasCustomRunbooks, connect });
  return within({ timeoutMs: limits.responseTimeoutMs }, response, () => new Error('The request timed out.'));
}

/**
 * Records the caller in `requestLog`, or returns why the request is refused. Each request counts against only
 * one rate limit, so that anonymous requests cannot lock out an alert or an approver at the same address.
 */
async function admit(
  request: IncomingMessage,
  source: Source,
  api: Api | undefined,
  { triggers, limiters }: Service,
  requestLog: RequestLog,
): Promise<Refusal | undefined> {
  const take = (limiter: RateLimiter, key: string, who: string): Refusal | undefined => {
    const result = limiter(key);
    if (result === 'taken') return undefined;
    requestLog.isRepeated = result === 'still empty';
    return { problem: 'TooMany', sentence: `Too many requests from ${who}. Try again in a few seconds.` };
  };
  const takeAnonymous = () => take(limiters.address, networkOf(source.address), source.address);
  if (api?.isPublic) {
    const user = api.userOf?.(request.headers);
    const refusal = user === undefined ? takeAnonymous() : take(limiters.user, user, 'your sign-in');
    // A probe is never refused. Its rate limit only suppresses repeated log lines.
    return api.isProbe ? undefined : refusal;
  }
  const identity = await authenticateCaller(request, source, triggers);
  if ('refused' in identity) return takeAnonymous() ?? { problem: 'NotProved', sentence: identity.refused };
  requestLog.caller = `${identity.name} (${source.address})`;
  return take(limiters.caller, identity.name, identity.name);
}

function refusalOf(api: Api | undefined, { problem, sentence }: Refusal): ApiResponse {
  return api ? api.refuse(problem, sentence) : defaultErrorResponse(problem, sentence);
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
    // Lets the page's script tell this server's responses from those of a proxy.
    'cpr-response': '1',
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
