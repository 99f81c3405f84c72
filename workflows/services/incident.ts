import {
  condition,
  isCancellation,
  log,
  makeContinueAsNewFunc,
  setCurrentDetails,
  setHandler,
  upsertMemo,
  workflowInfo,
} from '@temporalio/workflow';
import { fieldsOf } from '../../domain/approvals/input.ts';
import type { IncidentStep } from '../../domain/incidents/advance.ts';
import { type IncidentState, type IncidentUpdate, newIncident } from '../../domain/incidents/incident.ts';
import { list, safe } from '../../domain/pages/markdown.ts';
import { startNotification } from '../engine/notify.ts';
import { now } from '../engine/run.ts';
import { type HealthCheckInput, type IncidentInput, incidentSignal } from '../messages.ts';
import { incidents, labelled, readPolicyOf } from '../temporal/activities.ts';
import { badRequest, describeFailure } from '../temporal/failures.ts';
import { shortHistoryLength } from '../temporal/history-limits.ts';
import { startDetached } from '../temporal/start-detached.ts';

/**
 * Reports each fault of a cluster once, and keeps its alert open until it clears. Health checks and the notifications of
 * recoveries start it and send it updates. It changes nothing in the cluster, and ends when nothing is left to report.
 */
export async function Incident(input: IncidentInput): Promise<void> {
  const { cluster } = fieldsOf(input) ?? {};
  if (typeof cluster !== 'string')
    throw badRequest('This workflow is started only by health checks and recoveries');
  const updates = input.updates ?? [];
  setHandler(
    incidentSignal,
    (update) => {
      if (fieldsOf(update)) updates.push(update);
    },
    {
      description: 'Check the cluster again now: {"recheck":true}',
    },
  );
  let state = input.state ?? newIncident(cluster, now());
  for (;;) {
    const targets = await targetsOf(cluster);
    const step = await advance(state, updates.splice(0), targets);
    await carryOut(step, targets ?? []);
    ({ state } = step);
    if (step.wakeAt === undefined && updates.length === 0) return;
    await continueAsNewIfLong({ cluster, state, updates });
    if (step.wakeAt !== undefined && updates.length === 0)
      await condition(() => updates.length > 0, Math.max(1, Date.parse(step.wakeAt) - Date.now()));
  }
}

async function continueAsNewIfLong(input: IncidentInput): Promise<void> {
  const { historyLength, memo = {} } = workflowInfo();
  if (historyLength > shortHistoryLength) await makeContinueAsNewFunc<typeof Incident>({ memo })(input);
}

async function targetsOf(cluster: string): Promise<string[] | undefined> {
  try {
    return (await readPolicyOf(cluster, { scheduleToCloseTimeout: '60s' })).policy.notify ?? [];
  } catch (error) {
    if (isCancellation(error)) throw error;
    log.warn(`Cannot report the findings of ${cluster}: ${describeFailure(error).message}`, { cluster });
    return undefined;
  }
}

async function advance(
  state: IncidentState,
  updates: IncidentUpdate[],
  targets: string[] | undefined,
): Promise<IncidentStep> {
  const input = { state, updates, now: now(), ...(targets && { targets }) };
  try {
    return await incidents.advanceIncident.executeWithOptions(labelled('Decide what to report'), [input]);
  } catch (error) {
    if (isCancellation(error) || updates.length === 0) throw error;
    // A malformed update must not erase the record of what was reported.
    return await advance(state, [], targets);
  }
}

async function carryOut({ state, memo, notices, recheck }: IncidentStep, names: string[]): Promise<void> {
  const { cluster, faults } = state;
  upsertMemo({ ...memo });
  const lines = faults.map(({ headline, since }) => `${safe(headline)}, since ${safe(since)}`);
  setCurrentDetails(list(lines) || 'No critical findings.');
  await Promise.all(notices.map((notice) => startNotification({ notice, names })));
  if (!recheck) return;
  // Named like a check by `cpr diagnose`, so that `cpr status` shows its result.
  await startDetached(
    'HealthCheck',
    `diagnose/${cluster}/incident`,
    { cluster, propose: false, forIncident: true } satisfies HealthCheckInput,
    [`Recheck ${cluster} (read-only)`, 'Finds out whether the reported faults have cleared.'],
  );
}
