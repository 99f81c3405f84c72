import { ApplicationFailure, Context } from '@temporalio/activity';
import type { Message, RunNotification } from '../../domain/notifications/notification.ts';
import { payloadBuilders } from '../../domain/notifications/payloads/payloads.ts';
import { runLink } from '../../domain/pages/run-link.ts';
import { nodeRunId, type Phase } from '../../domain/run/run.ts';
import type { NotifyActivities } from '../contract.ts';
import { failure } from '../failure.ts';
import { heartbeating } from '../heartbeat.ts';
import { describeRun, hasEnded, nodeRunIdOf } from '../temporal/executions.ts';
import type { Notifier } from './notifier.ts';
import { post, type PostResponse } from './post.ts';
import { destinationOf, withoutSecret } from './secret.ts';

export interface NotifyOptions {
  notifiers: Record<string, Notifier>;
  /** Base URL of the Web UI, or undefined if unknown. Called for each notification. */
  webUi: () => string | undefined;
  limitMs?: number;
  env?: NodeJS.ProcessEnv;
}

const defaultTimeoutMs = 10_000;

export function createNotifyActivities(options: NotifyOptions): NotifyActivities {
  const { notifiers } = options;
  return {
    notify: ({ name, notice }) =>
      heartbeating(async (signal) => {
        const notifier = Object.hasOwn(notifiers, name) ? notifiers[name] : undefined;
        if (!notifier)
          throw failure(
            'NotifierRefused',
            `this worker's inventory has no ${name} under notify: add it and restart the worker`,
          );
        const { kind } = notifier;
        if (await isOutdated(notice)) return { kind, sent: false };
        const sent = await deliver(notifier, toMessage(notice, options), signal, options);
        return { kind, sent };
      }),
  };
}

/** The phase that a run stays in while the notification is still relevant. */
const phases: Partial<Record<RunNotification['event'], Phase>> = {
  'approval-needed': 'waiting-for-approval',
  'decision-needed': 'blocked',
};

/** Whether the run has stopped waiting, in which case a late notification would page someone needlessly. */
async function isOutdated({ event, run }: RunNotification): Promise<boolean> {
  if (event === 'ended' || !run) return false;
  // If Temporal does not respond, an extra notification is better than none.
  const newest = await describeRun(run.workflowId).catch(() => undefined);
  if (!newest) return false;
  // After a reset, the recovery continues and counts as the same run.
  if (hasEnded(newest) || nodeRunIdOf(newest) !== nodeRunId(run.firstRun)) return true;
  const [phase] = newest.searchAttributes['RunbookPhase'] ?? [];
  return phase !== undefined && phase !== (phases[event] ?? phase);
}

function toMessage(notice: RunNotification, { webUi }: NotifyOptions): Message {
  const base = webUi();
  if (base === undefined || !notice.run) return notice;
  const { workflowNamespace: namespace = 'default' } = Context.current().info;
  return { ...notice, page: runLink({ webUi: base, namespace }, notice.run) };
}

/** Returns false if this kind of notifier skips the event. */
async function deliver(
  notifier: Notifier,
  message: Message,
  signal: AbortSignal,
  { limitMs = defaultTimeoutMs, env }: NotifyOptions,
): Promise<boolean> {
  const destination = await destinationOf(notifier);
  const body = payloadBuilders[notifier.kind](message, destination.secret);
  if (!body) return false;
  const limit = AbortSignal.any([signal, AbortSignal.timeout(limitMs)]);
  const response = await post(destination.url, body, limit, env).catch((error: unknown) => {
    throw failure('NotifierUnreachable', describeNetworkError(error, limitMs));
  });
  if (response.status >= 200 && response.status < 300) return true;
  throw refusal({ ...response, responseBody: withoutSecret(response.responseBody, destination) }, notifier);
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
