import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Triggers } from '../../worker/config/site.ts';
import type { Logger } from '../../worker/logger.ts';
import type { Answer, Api, Desk } from './api.ts';
import { type Limits, networkOf, type Take } from './limits.ts';
import { addressOf, proveCaller } from './prove-caller.ts';
import { discardBody, readBody, readTarget, type Refusal, type Target } from './read-request.ts';
import { refusalFrom, refusePlainly } from './refuse.ts';

/** The dependencies of the request handler. */
export interface Service extends Desk {
  triggers: Triggers;
  /** In routing order: the first match handles the request. */
  apis: readonly Api[];
  log: Logger;
  limits: Limits;
  takeOfAddress: Take;
  takeOfCaller: Take;
}

/** Log fields for a request, in addition to the response. */
interface Heard {
  caller?: string;
  refused?: string;
  /** Logged but never sent to the client: it may contain host names. */
  because?: string;
  /** Suppresses the log line: the same refusal was just logged and may repeat thousands of times. */
  isRepeated?: boolean;
}

/** Never throws. */
export async function answerRequest(
  request: IncomingMessage,
  response: ServerResponse,
  service: Service,
): Promise<void> {
  const began = performance.now();
  const from = addressOf(request.socket);
  const target = readTarget(request);
  const { path } = target;
  const api = service.apis.find((one) => one.owns(path));
  const heard: Heard = {};
  let answer: Answer;
  try {
    answer = await answerOf(request, target, api, service, heard);
  } catch (error) {
    const { problem, sentence, because } = refusalFrom(error);
    Object.assign(heard, { refused: sentence, because });
    answer = refusalOf(api, { problem, sentence });
  }
  send(response, answer);
  if (heard.isRepeated) return;
  const { method } = request;
  const { status } = answer;
  const ms = Math.round(performance.now() - began);
  const { caller, refused, because } = heard;
  const line = { from, caller, method, path: path.slice(0, 400), status, ms, refused, because };
  service.log[status >= 500 ? 'error' : refused === undefined ? 'info' : 'warn'](line, saidIn(answer));
}

async function answerOf(
  request: IncomingMessage,
  target: Target & { refusal?: Refusal },
  api: Api | undefined,
  service: Service,
  heard: Heard,
): Promise<Answer> {
  const from = addressOf(request.socket);
  const refuse = async (refusal: Refusal) => {
    heard.refused = refusal.sentence;
    await discardBody(request, service.limits);
    return refusalOf(api, refusal);
  };
  const ofAddress = service.takeOfAddress(networkOf(from));
  if (ofAddress !== 'taken') {
    heard.isRepeated = ofAddress === 'still empty';
    return refuse(tooMany(`from ${from}`));
  }
  const proved = await proveCaller(request, service.triggers);
  if ('refused' in proved) return refuse({ problem: 'NotProved', sentence: proved.refused });
  const caller = `${proved.name} (${from})`;
  heard.caller = caller;
  const ofCaller = service.takeOfCaller(proved.name);
  if (ofCaller !== 'taken') {
    heard.isRepeated = ofCaller === 'still empty';
    return refuse(tooMany(`from ${proved.name}`));
  }
  if (target.refusal) return refuse(target.refusal);
  if (!api) return refuse({ problem: 'NotFound', sentence: `Path not found: ${target.path}.` });
  const read = await readBody(request, service.limits);
  if ('problem' in read) {
    heard.refused = read.sentence;
    return refusalOf(api, read);
  }
  const { path, query, base } = target;
  const call = { method: request.method ?? '', path, query, base, caller, body: read.body };
  const { clusters, connect, limits } = service;
  return within(limits.answerMs, () => api.answer(call, { clusters, connect }));
}

function refusalOf(api: Api | undefined, { problem, sentence }: Refusal): Answer {
  return api ? api.refuse(problem, sentence) : refusePlainly(problem, sentence);
}

function tooMany(whose: string): Refusal {
  return { problem: 'TooMany', sentence: `Too many requests ${whose}. Try again in a few seconds.` };
}

function within<T>(ms: number, work: () => Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('The request timed out.')), ms);
    work()
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
}

/** One request per connection, so that clients cannot hold one open and certificates are verified every time. */
function send(response: ServerResponse, { status, headers, body = '' }: Answer): void {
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
function saidIn({ status, body }: Answer): string {
  if (typeof body === 'string') return body.split('\n', 1)[0]!.slice(0, 400) || `responded with ${status}`;
  const { sentence, error } = (body ?? {}) as { sentence?: unknown; error?: { message?: unknown } };
  const said = sentence ?? error?.message;
  return typeof said === 'string' ? said : `responded with ${status}`;
}
