import { Context } from '@temporalio/activity';
import { alertOf } from '../../../domain/notifications/faults.ts';
import type { Message, RunNotification } from '../../../domain/notifications/notification.ts';
import { payloadBuilders, receives } from '../../../domain/notifications/payloads/payloads.ts';
import { forTeams } from '../../../domain/notifications/payloads/teams.ts';
import { approvalLink, runLink } from '../../../domain/pages/run-link.ts';
import { nodeRunId, type Phase } from '../../../domain/run/run.ts';
import { failure } from '../../common/failure.ts';
import { heartbeating } from '../../common/heartbeat.ts';
import { describeRun, hasEnded, nodeRunIdOf } from '../temporal/executions.ts';
import { readIncident } from '../temporal/incident.ts';
import { deliver, type DeliveryOptions } from './deliver.ts';
import type { Notifier } from './notifier.ts';
import { createBatcher, createPacer } from './rate-limits.ts';

export interface NotifyOptions extends DeliveryOptions {
  notifiers: Record<string, Notifier>;
  /** Base URL of the Web UI, or undefined if unknown. Called for each notification. */
  webUi: () => string | undefined;
  /** The same for the approval page. */
  approvalPage?: () => string | undefined;
}

/** The phase that a run stays in while the notification is still relevant. */
const phases: Partial<Record<RunNotification['event'], Phase | 'any'>> = {
  'approval-needed': 'waiting-for-approval',
  'decision-needed': 'blocked',
  paused: 'any',
};

type Send = (message: Message) => Promise<void>;

export function createNotifyActivities(options: NotifyOptions) {
  const { notifiers } = options;
  const reserveTurn = createPacer();
  const batchers = new Map<Notifier, Send>();
  const senderFor = (notifier: Notifier, signal: AbortSignal): Send => {
    if (notifier.kind !== 'teams')
      return (message) =>
        deliver(notifier, (secret) => payloadBuilders[notifier.kind](message, secret), {
          ...options,
          signal,
        });
    const send =
      batchers.get(notifier) ??
      createBatcher<Message>((messages) => deliver(notifier, () => [forTeams(messages)], options));
    batchers.set(notifier, send);
    return send;
  };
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
        if (!receives(notifier, notice) || (await hasStoppedWaiting(notice))) return { kind, sent: false };
        // Only findings are rate-limited. An outage can cause findings on every cluster at once, and the less frequent
        // notifications about runs must not wait behind them.
        const turnInMs = notice.finding && !hasTurn && attempt() === 1 ? reserveTurn(name, kind) : 0;
        if (turnInMs > 0) return { kind, sent: false, turnInMs };
        const send = kind === 'pagerduty' ? sendAlert : sendUnlessCleared;
        return { kind, sent: await send(toMessage(notice, options), senderFor(notifier, signal)) };
      }),
  };
}

function attempt(): number {
  return Context.current().info.attempt;
}

/** A trigger that reaches PagerDuty after its resolution would leave the alert open, so it is resolved again. */
async function sendAlert(message: Message, send: Send): Promise<boolean> {
  const wasResolved = await isResolved(message);
  if (!wasResolved) await send(message);
  const { trigger, resolve = [] } = message.alerts ?? {};
  if (trigger !== undefined && (wasResolved || (await isResolved(message))))
    await send({ ...message, alerts: { resolve: [trigger, ...resolve] } });
  return !wasResolved;
}

/**
 * Whether the alert that this notification triggers is already resolved. Events other than `alert` have a trigger only
 * if release 0.3.0 created them.
 */
async function isResolved({ event, cluster, alerts: { trigger } = {} }: RunNotification): Promise<boolean> {
  if (trigger === undefined) return false;
  const { open, resolved = [] } = (await readIncident(cluster))?.memo ?? {};
  return event === 'alert' ? !open?.includes(trigger) : resolved.includes(trigger);
}

async function sendUnlessCleared(message: Message, send: Send): Promise<boolean> {
  const { event, cluster, finding } = message;
  if (event === 'finding' && finding) {
    const incident = await readIncident(cluster).catch(() => undefined);
    if (incident?.memo.resolved?.includes(alertOf(cluster, finding))) return false;
  }
  await send(message);
  return true;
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
