import { ApplicationFailure, Context } from '@temporalio/activity';
import type { Message, NotifierKind, RunNotification } from '../../domain/notifications/notification.ts';
import { payloadBuilders, receives } from '../../domain/notifications/payloads/payloads.ts';
import { approvalLink, runLink } from '../../domain/pages/run-link.ts';
import { failure } from '../failure.ts';
import { heartbeating } from '../heartbeat.ts';
import type { Notifier } from './notifier.ts';
import { hasCleared, hasStoppedWaiting } from './outdated.ts';
import { createPacer } from './pace.ts';
import { post, type PostResponse } from './post.ts';
import { destinationOf, withoutSecret } from './secret.ts';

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
