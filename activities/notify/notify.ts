import http from 'node:http';
import https from 'node:https';
import { ApplicationFailure, Context } from '@temporalio/activity';
import type { Message, NotifierKind, RunNotification } from '../../domain/notifications/notification.ts';
import { payloadBuilders, receives } from '../../domain/notifications/payloads/payloads.ts';
import { approvalLink, runLink } from '../../domain/pages/run-link.ts';
import { nodeRunId, type Phase } from '../../domain/run/run.ts';
import { failure } from '../failure.ts';
import { heartbeating } from '../heartbeat.ts';
import { describeRun, hasEnded, nodeRunIdOf } from '../temporal/executions.ts';
import { readIncident } from '../temporal/incident.ts';
import { destinationOf, type Notifier, withoutSecret } from './notifier.ts';

export interface NotifyOptions {
  notifiers: Record<string, Notifier>;
  /** Base URL of the Web UI, or undefined if unknown. Called for each notification. */
  webUi: () => string | undefined;
  /** The same for the approval page. */
  approvalPage?: () => string | undefined;
  limitMs?: number;
  env?: NodeJS.ProcessEnv;
}

const defaultTimeoutMs = 10_000;

/** The phase that a run stays in while the notification is still relevant. */
const phases: Partial<Record<RunNotification['event'], Phase | 'any'>> = {
  'approval-needed': 'waiting-for-approval',
  'decision-needed': 'blocked',
  paused: 'any',
};

/** Slack accepts one message per second, Teams four, and PagerDuty 120 events per minute for a key. */
const gapsMs: Record<NotifierKind, number> = { slack: 1_000, teams: 250, pagerduty: 500, json: 0 };

/** An error response gives its reason at the start. */
const MAX_BODY_BYTES = 2_000;

export function createNotifyActivities(options: NotifyOptions) {
  const { notifiers } = options;
  const reserveTurn = createPacer();
  return {
    /**
     * Calls one notifier from the inventory. `sent` is false if the message is outdated or this kind skips the event.
     * With `turnInMs`, the service's rate limit requires a second call after that time, with `hasTurn`.
     */
    notify: ({
      name,
      notice,
      hasTurn,
    }: {
      cluster: string;
      name: string;
      notice: RunNotification;
      hasTurn?: true;
    }) =>
      heartbeating(async (signal) => {
        const notifier = Object.hasOwn(notifiers, name) ? notifiers[name] : undefined;
        if (!notifier)
          throw failure(
            'NotifierRefused',
            `this worker's inventory has no ${name} under notify: add it and restart the worker`,
          );
        const { kind } = notifier;
        if (!receives(kind, notice) || (await hasStoppedWaiting(notice))) return { kind, sent: false };
        // An outage can affect every cluster at once. Runs are fewer, and must not queue behind those findings.
        const turnInMs = notice.finding && !hasTurn && attempt() === 1 ? reserveTurn(name, kind) : 0;
        if (turnInMs > 0) return { kind, sent: false, turnInMs };
        const send = (message: Message) => deliver(notifier, message, signal, options);
        return { kind, sent: await sendUnlessCleared(toMessage(notice, options), kind, send) };
      }),
  };
}

function attempt(): number {
  return Context.current().info.attempt;
}

/** A trigger that reaches PagerDuty after its resolution would leave the alert open, so it is resolved again. */
async function sendUnlessCleared(
  message: Message,
  kind: NotifierKind,
  send: (message: Message) => Promise<void>,
): Promise<boolean> {
  const wasCleared = await hasCleared(message, kind);
  if (!wasCleared) await send(message);
  const { trigger, resolve = [] } = message.alerts ?? {};
  if (kind === 'pagerduty' && trigger !== undefined && (wasCleared || (await hasCleared(message, kind))))
    await send({ ...message, alerts: { resolve: [trigger, ...resolve] } });
  return !wasCleared;
}

function toMessage(notice: RunNotification, { webUi, approvalPage }: NotifyOptions): Message {
  const { cluster, run } = notice;
  const [base, origin] = [webUi(), approvalPage?.()];
  const { workflowNamespace: namespace = 'default' } = Context.current().info;
  return {
    ...notice,
    ...(base !== undefined && run && { page: runLink({ webUi: base, namespace }, run) }),
    ...(origin !== undefined && { approvalPage: approvalLink(origin, { cluster, runId: run?.runId }) }),
  };
}

async function deliver(
  notifier: Notifier,
  message: Message,
  signal: AbortSignal,
  { limitMs = defaultTimeoutMs, env }: NotifyOptions,
): Promise<void> {
  const destination = await destinationOf(notifier);
  for (const body of payloadBuilders[notifier.kind](message, destination.secret)) {
    const limit = AbortSignal.any([signal, AbortSignal.timeout(limitMs)]);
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
  const summary = `the service returned HTTP ${status}${responseBody === '' ? '' : `: ${responseBody}`}`;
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

/** Whether the run has stopped waiting, in which case a late notification would page someone needlessly. */
async function hasStoppedWaiting({ event, run }: RunNotification): Promise<boolean> {
  const wanted = phases[event];
  if (!wanted || !run) return false;
  // If Temporal does not respond, an extra notification is better than none.
  const newest = await describeRun(run.workflowId).catch(() => undefined);
  if (!newest) return false;
  // After a reset, the recovery continues and counts as the same run.
  if (hasEnded(newest) || nodeRunIdOf(newest) !== nodeRunId(run.firstRun)) return true;
  const [phase] = newest.searchAttributes['RunbookPhase'] ?? [];
  return phase !== undefined && wanted !== 'any' && phase !== wanted;
}

/** Whether the fault has cleared since. The outcome of a run is still worth reading then, but must not page. */
async function hasCleared(notice: RunNotification, kind: NotifierKind): Promise<boolean> {
  const { event, cluster, alerts: { trigger } = {} } = notice;
  if (trigger === undefined || !(event === 'finding' || (event === 'ended' && kind === 'pagerduty')))
    return false;
  const incident = await readIncident(cluster).catch(() => undefined);
  return incident?.memo.resolved?.includes(trigger) ?? false;
}

/** Returns a function that reserves a target's next turn, and says how long it is until then. */
export function createPacer(now = () => performance.now()): (name: string, kind: NotifierKind) => number {
  const freeAt = new Map<string, number>();
  return (name, kind) => {
    const time = now();
    const turn = Math.max(time, freeAt.get(name) ?? 0);
    freeAt.set(name, turn + gapsMs[kind]);
    return Math.round(turn - time);
  };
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
