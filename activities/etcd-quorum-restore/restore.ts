import { quarantinesOn } from '../../domain/cluster/etcd/quarantine.ts';
import { platformOf } from '../../domain/platform/index.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import type { WaitText } from '../../domain/run/postconditions/postcondition.ts';
import { type Inspection, reachedIn } from '../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import {
  peerUrlOf,
  type QuorumParameters,
  remainingAlarms,
  restartedApiServers,
} from '../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import {
  checkBeforeFence,
  checkBeforeStart,
} from '../../domain/runbooks/etcd-quorum-restore/preflight/before-change.ts';
import { listOf } from '../../domain/text.ts';
import { failure, messageOf } from '../common/failure.ts';
import { reportWaiting } from '../common/heartbeat.ts';
import { waitUntilStable } from '../common/wait-until-stable.ts';
import { restartApiServer } from './add-members.ts';
import { inspectMember, reachableMasters, type RestoreContext, runOn } from './context.ts';
import { inspectEtcd, readFromEtcd } from './inspect.ts';

/** Takes and verifies the snapshot, and restores it next to the old data. Stops nothing. */
export async function prepareRestore(context: RestoreContext): Promise<ActivityResult> {
  const { restore, first } = context.pins;
  if (!restore) throw failure('PreconditionFailed', 'the plan has no data to restore');
  const { way, path, identity, revision } = restore.source;
  const args = [way, path, identity, revision, restore.raisedTo, peerUrlOf(context.pins, first)];
  const accepted = context.pins.alarms?.filter((alarm) => alarm === 'CORRUPT') ?? [];
  reportWaiting([`for ${first} to copy, verify and restore the data, which takes a minute or two per GiB`]);
  const values = await runOn(context, first, ['prepare-restore.sh', ...args, ...accepted], 55);
  const disarmed = values['disarmed'] ? ` Alarms disarmed: ${values['disarmed']}.` : '';
  return {
    changed: values['changed'] === 'yes',
    sentence: `A verified snapshot at revision ${values['revision']} is ready on ${first} as cluster ${values['cluster']}, with the revision bumped to ${restore.raisedTo}.${disarmed}`,
  };
}

/** Rechecks all masters, then stops etcd and quarantines its data, one master at a time. */
export async function fenceMasters(context: RestoreContext): Promise<ActivityResult> {
  const { fenced, restore } = context.pins;
  if ((await recheckPreconditions(context, checkBeforeFence)) === 'started')
    return { changed: false, sentence: 'This run has already started etcd.' };
  const moved: string[] = [];
  for (const node of fenced) {
    reportWaiting([`for the etcd pod on ${node} to stop`]);
    const { data } = await runOn(context, node, ['fence-etcd.sh', restore?.raisedTo ?? 0]);
    if (data === 'moved') moved.push(node);
  }
  const where =
    moved.length > 0
      ? quarantinesOn(context.pins, moved)
          .map(([directory, nodes]) => `the data of ${nodes} is in ${directory}`)
          .join('; ')
      : 'there was no data to move';
  return { changed: true, sentence: `etcd is stopped on ${listOf(fenced)}; ${where}.` };
}

/**
 * Starts with the master on which etcd was to be started. That master refuses if etcd was already started there, and
 * otherwise never starts it afterward.
 */
export async function unfenceMasters(context: RestoreContext, nodes: string[]): Promise<ActivityResult> {
  let changed = false;
  for (const node of new Set([...startsOf(context.pins).map((start) => start.node), ...nodes]))
    if ((await runOn(context, node, ['unfence-etcd.sh']))['changed'] === 'yes') changed = true;
  const exception = platformOf(context.pins).members.startsWithoutData
    ? ' etcd stays stopped where it had no data.'
    : '';
  return {
    changed,
    sentence: `The original etcd data and manifest are in place on ${listOf(nodes)}.${exception}`,
  };
}

/** Rechecks all masters, then starts the restored member or the old members. */
export async function startQuorum(context: RestoreContext): Promise<ActivityResult> {
  const { restore, fenced } = context.pins;
  const starts = startsOf(context.pins);
  await recheckPreconditions(context, checkBeforeStart);
  for (const { node, path } of starts) await runOn(context, node, ['start-etcd.sh', path], 15);
  // Release the fenced masters. Their etcd pods only wait for a member, which is harmless and is the state that
  // EtcdRecovery expects.
  if (!restore && !platformOf(context.pins).members.startsWithoutData)
    for (const node of fenced) await runOn(context, node, ['release-etcd.sh']);
  const nodes = listOf(starts.map(({ node }) => node));
  return {
    changed: true,
    sentence: `The kubelet is starting etcd on ${nodes} with ${restore ? 'the restored' : 'the old'} data.`,
  };
}

function startsOf({ restore, first, asTheyAre }: QuorumParameters): QuorumParameters['asTheyAre'] {
  return restore ? [{ node: first, path: 'restored' }] : asTheyAre;
}

/**
 * Runs in the same activity attempt as the change, so no task queue delay separates the two. Once etcd has been
 * started, the run can only continue.
 */
async function recheckPreconditions(
  context: RestoreContext,
  preflightCheck: (inspection: Inspection, params: QuorumParameters) => string | undefined,
): Promise<'started' | 'due'> {
  const { pins: params } = context;
  const inspection = await inspectEtcd(context, { scope: 'data', runId: params.runId });
  if (reachedIn(inspection).some(({ run }) => run === 'started')) return 'started';
  const because = preflightCheck(inspection, params);
  if (because === undefined) return 'due';
  const unread = inspection.masters.filter(({ name, seen }) => !seen.known && !params.silent.includes(name));
  const unbegun = !unread.some(({ name }) => name === params.first);
  throw failure(unread.length > 0 ? 'NodeUnreachable' : 'PreconditionFailed', because, { unbegun });
}

/** Waits for a leader, makes the kubelets restart failed containers, and waits for the API. */
export async function bringApiBack(context: RestoreContext, timeoutMs: number): Promise<ActivityResult> {
  const { pins: params, signal } = context;
  const deadline = Date.now() + timeoutMs;
  const until = (goal: WaitText, succeeds: () => Promise<unknown>) =>
    waitUntilStable(
      async () => ({
        missing: await succeeds().then(
          () => [],
          (error: unknown) => [messageOf(error)],
        ),
      }),
      (missing) => failure('NotYetHealthy', missing),
      { goal, soakMs: 0, timeoutMs: deadline - Date.now(), pollMs: 1000, signal },
    );
  await until('for etcd to start', async () => {
    if (!(await inspectMember(context, params.first)).answer?.hasLeader)
      throw new Error(`etcd on ${params.first} has no leader`);
  });
  for (const node of restartedApiServers(params)) await restartApiServer(context, node);
  await wakeControlPlane(context);
  const alarms = remainingAlarms(params);
  if (alarms.length > 0)
    return {
      changed: true,
      sentence: `etcd on ${params.first} has a leader but rejects writes because of the ${listOf(alarms)} alarm.`,
    };
  await until('for the API to respond', () => readFromEtcd(context));
  // The controller manager and the scheduler may have exited again while the API server was starting.
  await wakeControlPlane(context);
  let firstRevision: number | undefined;
  // API servers renew their own leases every ten seconds.
  await until('for etcd to commit a write', async () => {
    const { answer } = await inspectMember(context, params.first);
    if (answer?.alarms) throw new Error(`etcd rejects writes because of the ${listOf(answer.alarms)} alarm`);
    firstRevision ??= answer?.revision;
    if (!answer || answer.revision === firstRevision) throw new Error('etcd has not committed a write yet');
  });
  return {
    changed: true,
    sentence: `etcd on ${params.first} has a leader and commits writes, and the API responds.`,
  };
}

/** Only an optimization, so failures are ignored. */
export async function wakeControlPlane(context: RestoreContext): Promise<void> {
  await Promise.allSettled(
    reachableMasters(context.pins).map((node) => runOn(context, node, ['wake-control-plane.sh'], 1)),
  );
}
