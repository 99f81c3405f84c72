import { createHash } from 'node:crypto';
import type { ScheduleDescription, ScheduleHandle, ScheduleOptions } from '@temporalio/client';
import { backupScheduleId } from '../../../domain/backups/backup.ts';
import { nameOf } from '../../../domain/diagnosis/finding.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import { poll } from '../../../lib/wait.ts';
import { readCheckResult } from '../../../worker/temporal/scheduled-checks.ts';
import {
  type EtcdBackupInput,
  type HealthCheckInput,
  healthCheckScheduleId,
  runbookQueue,
} from '../../../workflows/messages.ts';
import { failure } from '../../failure.ts';
import type { ScheduleGateway, ScheduleView } from '../../gateway.ts';
import type { Session } from '../connection/connect.ts';
import { hasName, translated } from '../connection/errors.ts';

/** A workflow that runs at an interval for each cluster. */
interface Scheduled {
  idOf: (cluster: string) => string;
  optionsFor(cluster: string, everyMs: number): Required<Pick<ScheduleOptions, 'action' | 'policies'>>;
}

export const healthChecks: Scheduled = {
  idOf: healthCheckScheduleId,
  optionsFor: (cluster) => ({
    action: {
      type: 'startWorkflow',
      workflowType: 'HealthCheck',
      workflowId: healthCheckScheduleId(cluster),
      taskQueue: runbookQueue,
      args: [{ cluster, propose: true } satisfies HealthCheckInput],
      workflowExecutionTimeout: '10m',
      staticSummary: `Check ${cluster} and propose a recovery if needed`,
    },
    // A late health check is useless, so overlapping and missed checks are skipped.
    policies: { overlap: 'SKIP', catchupWindow: '1m', pauseOnFailure: false },
  }),
};

export const backups: Scheduled = {
  idOf: backupScheduleId,
  optionsFor: (cluster, everyMs) => ({
    action: {
      type: 'startWorkflow',
      workflowType: 'EtcdBackup',
      workflowId: `${backupScheduleId(cluster)}/scheduled`,
      taskQueue: runbookQueue,
      args: [{ cluster } satisfies EtcdBackupInput],
      staticSummary: `Back up etcd of ${cluster}`,
    },
    // After an outage of Temporal, the last missed backup is still taken.
    policies: { overlap: 'SKIP', catchupWindow: everyMs, pauseOnFailure: false },
  }),
};

export function scheduleGateway(session: Session, scheduled: Scheduled): ScheduleGateway {
  const handle = (cluster: string) => session.client.schedule.getHandle(scheduled.idOf(cluster));
  const on = <T>(cluster: string, doing: string, call: () => Promise<T>) =>
    translated({ place: session.place, cluster, doing: `${doing} the schedule of ${cluster}` }, call);
  return {
    set: (cluster, everyMs) => on(cluster, 'set', () => setSchedule(session, scheduled, cluster, everyMs)),
    show: (cluster) => on(cluster, 'read', () => show(session, cluster, handle(cluster))),
    pause: (cluster, note) =>
      on(cluster, 'pause', async () => {
        await handle(cluster).pause(note);
        await untilApplied(cluster, handle(cluster), ({ state }) => state.paused);
      }),
    resume: (cluster, note) =>
      on(cluster, 'resume', async () => {
        await handle(cluster).unpause(note);
        await untilApplied(cluster, handle(cluster), ({ state }) => !state.paused);
      }),
    // The SDK allows overlap by default, but an overlapping check does not receive the previous check's result.
    trigger: (cluster) => on(cluster, 'trigger', () => handle(cluster).trigger('BUFFER_ONE')),
    remove: (cluster) => on(cluster, 'delete', () => handle(cluster).delete()),
  };
}

/**
 * The server applies a schedule change asynchronously, seconds later when it is busy. Until then it returns the old
 * state, and the next change could overtake this one.
 */
async function untilApplied(
  cluster: string,
  handle: ScheduleHandle,
  isApplied: (described: ScheduleDescription) => boolean,
): Promise<void> {
  if (await poll(async () => isApplied(await handle.describe()), { maxTries: 150, everyMs: 100 })) return;
  throw failure('TimedOut', {
    what: `Temporal accepted the change to the schedule of ${cluster}, but does not show it yet.`,
    next: `Check the schedule ${handle.scheduleId} in the Web UI. It is safe to repeat the command.`,
  });
}

/** The latest health check's result; undefined if the check is running, has failed, or is past retention. */
async function lastResult(
  { client, place }: Session,
  { info }: ScheduleDescription,
): Promise<ScheduleView['said']> {
  const workflow = info.recentActions.at(-1)?.action.workflow;
  if (!workflow) return undefined;
  const check = { workflowId: workflow.workflowId, runId: workflow.firstExecutionRunId };
  const checkResult = await readCheckResult(client, place.namespace, check).catch(() => undefined);
  if (!checkResult) return undefined;
  const { findings, recovery, notProposed } = checkResult;
  return {
    findings: findings.map(nameOf),
    ...(recovery ? { recovery: recovery.sentence } : {}),
    ...ifDefined({ notProposed }),
  };
}

async function setSchedule(
  { client }: Session,
  scheduled: Scheduled,
  cluster: string,
  everyMs: number,
): Promise<'created' | 'changed' | 'already so'> {
  const offset = offsetOf(cluster, everyMs);
  const wanted = {
    spec: { intervals: [{ every: everyMs, offset }] },
    ...scheduled.optionsFor(cluster, everyMs),
  };
  const handle = client.schedule.getHandle(scheduled.idOf(cluster));
  try {
    await client.schedule.create({ scheduleId: scheduled.idOf(cluster), ...wanted });
    return 'created';
  } catch (error) {
    if (!hasName(error, 'ScheduleAlreadyRunning')) throw error;
  }
  const isApplied = (described: ScheduleDescription) =>
    intervalOf(described) === everyMs && described.spec.intervals?.[0]?.offset === offset;
  if (isApplied(await handle.describe())) return 'already so';
  // Preserve `state`: the schedule may be paused.
  await handle.update(({ state }) => ({ ...wanted, state }));
  await untilApplied(cluster, handle, isApplied);
  return 'changed';
}

/**
 * Temporal aligns intervals to the epoch, so without an offset all clusters would be checked in the same second. The
 * offset is in whole seconds, as Temporal stores it.
 */
function offsetOf(cluster: string, everyMs: number): number {
  const hash = createHash('sha256').update(cluster).digest().readUInt32BE();
  return (hash % Math.floor(everyMs / 1000)) * 1000;
}

async function show(session: Session, cluster: string, handle: ScheduleHandle): Promise<ScheduleView> {
  const described = await handle.describe();
  const said = await lastResult(session, described);
  return {
    cluster,
    scheduleId: described.scheduleId,
    everyMs: intervalOf(described),
    paused: described.state.paused,
    note: described.state.note ?? '',
    recent: described.info.recentActions.map(({ takenAt, action }) => ({
      at: takenAt.toISOString(),
      workflowId: action.workflow.workflowId,
    })),
    next: described.info.nextActionTimes.map((at) => at.toISOString()),
    ...(said && { said }),
  };
}

function intervalOf({ spec }: ScheduleDescription): number {
  return spec.intervals?.[0]?.every ?? 0;
}
