import { ApplicationFailure, log, patched, proxyActivities, sleep } from '@temporalio/workflow';
import type { Activities } from '../../activities/contract.ts';
import { fieldsOf } from '../../domain/approvals/input.ts';
import type { RunNotification } from '../../domain/notifications/notification.ts';
import { clusterQueue, type Delivery, type NotificationInput, runbookQueue } from '../messages.ts';
import { incidents, labelled, readPolicyOf } from '../temporal/activities.ts';
import { badRequest, describeFailure } from '../temporal/failures.ts';

const dayMs = 24 * 3_600_000;
/** Longer than one delivery attempt. */
const inFlightMs = 15_000;
/** Short limits, because a user is waiting at a terminal. */
const test = { goodForMs: 30_000, maximumAttempts: 2 };

/**
 * Sends a notification to each notifier independently, so that one outage does not delay the others. Fails if any
 * delivery fails, which makes the failure visible in the Web UI and in the parent run.
 */
export async function Notification(input: NotificationInput): Promise<Delivery[]> {
  const { notice, names, goodForMs = dayMs, mayOvertake } = readInput(input);
  const notify = notifierOf(notice, Math.min(goodForMs, dayMs));
  const all = names ?? (await namesOf(notice.cluster));
  const sending = Promise.all(all.map(mayOvertake ? (name) => resolveTwice(name, notify) : notify));
  if (all.length > 0) await tellIncident(notice);
  const deliveries = await sending;
  const failed = deliveries.filter(({ state }) => state === 'failed');
  // `cpr notify --test` reads the result.
  if (failed.length === 0 || notice.event === 'test') return deliveries;
  const sentence = failed.map(({ name, because }) => `Could not notify ${name}: ${because}`).join('; ');
  throw ApplicationFailure.nonRetryable(sentence, 'NotDelivered');
}

/** The cluster's `Incident` workflow updates the fault's alert, and does not report the fault again. */
async function tellIncident(notice: RunNotification): Promise<void> {
  const { run, event, cluster } = notice;
  if (!run || event === 'alert') return;
  if (!patched(event === 'alerts-resolved' ? 'tell-wait-over' : 'tell-incident')) return;
  await incidents.reportNotice
    .executeWithOptions(labelled('Update the incident'), [{ notice, taskQueue: runbookQueue }])
    .catch((error: unknown) =>
      log.warn(`Could not update the incident: ${describeFailure(error).message}`, { cluster }),
    );
}

type Notify = (name: string) => Promise<Delivery>;

function notifierOf(notice: RunNotification, goodForMs: number): Notify {
  const { cluster, event } = notice;
  const isTest = event === 'test';
  const { notify } = proxyActivities<Activities>({
    taskQueue: clusterQueue(cluster),
    startToCloseTimeout: '60s',
    heartbeatTimeout: '5s',
    scheduleToCloseTimeout: isTest ? test.goodForMs : goodForMs,
    retry: {
      initialInterval: '2s',
      maximumInterval: '30s',
      ...(isTest && { maximumAttempts: test.maximumAttempts }),
    },
  });
  return async (name) => {
    try {
      const label = labelled(`Notify ${name}`);
      let result = await notify.executeWithOptions(label, [{ cluster, name, notice }]);
      if (result.turnInMs !== undefined) {
        await sleep(result.turnInMs, { summary: `Waiting for the rate limit of ${name}` });
        result = await notify.executeWithOptions(label, [{ cluster, name, notice, hasTurn: true }]);
      }
      return { name, kind: result.kind, state: result.sent ? 'arrived' : 'not-needed' };
    } catch (error) {
      const because = describeFailure(error).message;
      log.warn(`Could not notify ${name}: ${because}`, { cluster, event });
      return { name, state: 'failed', because };
    }
  };
}

/** A message that was in flight when the run ended could reopen the alert after it was resolved. */
async function resolveTwice(name: string, notify: Notify): Promise<Delivery> {
  const delivery = await notify(name);
  if (delivery.kind !== 'pagerduty' || delivery.state !== 'arrived') return delivery;
  await sleep(inFlightMs);
  return await notify(name);
}

async function namesOf(cluster: string): Promise<string[]> {
  const { policy } = await readPolicyOf(cluster, { scheduleToCloseTimeout: test.goodForMs });
  return policy.notify ?? [];
}

/** Anyone with Temporal access can start this workflow with arbitrary input. */
function readInput(input: unknown): NotificationInput {
  const { notice, names, goodForMs } = fieldsOf(input) ?? {};
  const { cluster, sentence, details } = fieldsOf(notice) ?? {};
  const isNotice = [cluster, sentence].every(isText) && isListOfTexts(details);
  const isAddressed = names === undefined || isListOfTexts(names);
  const isLimit = goodForMs === undefined || (typeof goodForMs === 'number' && goodForMs > 0);
  if (isNotice && isAddressed && isLimit) return input as NotificationInput;
  throw badRequest('This workflow is started only by recoveries and by `cpr notify --test`');
}

function isText(value: unknown): boolean {
  return typeof value === 'string';
}

function isListOfTexts(value: unknown): boolean {
  return Array.isArray(value) && value.every(isText);
}
