import { quarantinesOn } from '../../domain/cluster/etcd/quarantine.ts';
import { objectionToFence, objectionToStart } from '../../domain/etcd-quorum-restore/guards/before-act.ts';
import { peerUrlOf, type QuorumPins, remainingAlarms } from '../../domain/etcd-quorum-restore/plan/pins.ts';
import { reachedIn, type Survey } from '../../domain/etcd-quorum-restore/survey.ts';
import type { ActResult } from '../../domain/run/acts.ts';
import { listOf } from '../../domain/text.ts';
import { failure, messageOf } from '../failure.ts';
import { reportWaiting } from '../heartbeat.ts';
import { untilHeld } from '../until-held.ts';
import { answering, type Hands, memberOn, runOn } from './hands.ts';
import { readFromEtcd, surveyEtcd } from './survey.ts';

export async function prepareRestore(hands: Hands): Promise<ActResult> {
  const { restore, first } = hands.pins;
  if (!restore) throw failure('PreconditionFailed', 'the plan has no data to restore');
  const { way, path, identity, revision } = restore.source;
  const args = [way, path, identity, revision, restore.raisedTo, peerUrlOf(hands.pins, first)];
  const accepted = hands.pins.alarms?.filter((alarm) => alarm === 'CORRUPT') ?? [];
  reportWaiting([
    `${first} is copying, verifying and restoring the data, which takes a minute or two per GiB`,
  ]);
  const said = await runOn(hands, first, ['prepare-restore.sh', ...args, ...accepted], 55);
  const disarmed = said['disarmed'] ? ` Alarms disarmed: ${said['disarmed']}.` : '';
  return {
    changed: said['changed'] === 'yes',
    sentence: `A verified snapshot at revision ${said['revision']} is ready on ${first} as cluster ${said['cluster']}, with the revision bumped to ${restore.raisedTo}.${disarmed}`,
  };
}

export async function fenceMasters(hands: Hands): Promise<ActResult> {
  const { fenced, restore } = hands.pins;
  if ((await lookAgain(hands, objectionToFence)) === 'started')
    return { changed: false, sentence: 'This run has already started etcd.' };
  const moved: string[] = [];
  for (const node of fenced) {
    reportWaiting([`the etcd pod on ${node} is stopping`]);
    const { data } = await runOn(hands, node, ['fence-etcd.sh', restore?.raisedTo ?? 0]);
    if (data === 'moved') moved.push(node);
  }
  const where =
    moved.length > 0
      ? quarantinesOn(hands.pins, moved)
          .map(([directory, nodes]) => `the data of ${nodes} is in ${directory}`)
          .join('; ')
      : 'there was no data to move';
  return { changed: true, sentence: `etcd is stopped on ${listOf(fenced)}; ${where}.` };
}

/**
 * Starts with the master on which etcd was to be started. That master refuses if etcd was already started there, and
 * otherwise never starts it afterward.
 */
export async function unfenceMasters(hands: Hands, nodes: string[]): Promise<ActResult> {
  let changed = false;
  for (const node of new Set([...startsOf(hands.pins).map((start) => start.node), ...nodes]))
    if ((await runOn(hands, node, ['unfence-etcd.sh']))['changed'] === 'yes') changed = true;
  return { changed, sentence: `The original etcd data and manifest are in place on ${listOf(nodes)}.` };
}

export async function startQuorum(hands: Hands): Promise<ActResult> {
  const { restore, fenced } = hands.pins;
  const starts = startsOf(hands.pins);
  await lookAgain(hands, objectionToStart);
  for (const { node, path } of starts) await runOn(hands, node, ['start-etcd.sh', path], 15);
  // A member without data is harmless, and this is the state that EtcdRecovery expects.
  if (!restore) for (const node of fenced) await runOn(hands, node, ['release-etcd.sh']);
  const nodes = listOf(starts.map(({ node }) => node));
  return {
    changed: true,
    sentence: `The kubelet is starting etcd on ${nodes} with ${restore ? 'the restored' : 'the old'} data.`,
  };
}

function startsOf({ restore, first, asTheyAre }: QuorumPins): QuorumPins['asTheyAre'] {
  return restore ? [{ node: first, path: 'restored' }] : asTheyAre;
}

/**
 * Runs in the same activity attempt as the change, so no task queue delay separates the two. Once etcd has been
 * started, the run can only continue.
 */
async function lookAgain(
  hands: Hands,
  objectionTo: (survey: Survey, pins: QuorumPins) => string | undefined,
): Promise<'started' | 'due'> {
  const { pins } = hands;
  const survey = await surveyEtcd(hands, { scope: 'data', runId: pins.runId });
  if (reachedIn(survey).some(({ run }) => run === 'started')) return 'started';
  const because = objectionTo(survey, pins);
  if (because === undefined) return 'due';
  const unread = survey.masters.filter(({ name, seen }) => !seen.known && !pins.silent.includes(name));
  const unbegun = !unread.some(({ name }) => name === pins.first);
  throw failure(unread.length > 0 ? 'NodeUnreachable' : 'PreconditionFailed', because, { unbegun });
}

export async function bringApiBack(hands: Hands, timeoutMs: number): Promise<ActResult> {
  const { pins, signal } = hands;
  const deadline = Date.now() + timeoutMs;
  const until = (succeeds: () => Promise<unknown>) =>
    untilHeld(
      async () => ({
        missing: await succeeds().then(
          () => [],
          (error: unknown) => [messageOf(error)],
        ),
      }),
      (missing) => failure('NotYetHealthy', missing),
      { soakMs: 0, timeoutMs: deadline - Date.now(), pollMs: 1000, signal },
    );
  await until(async () => {
    if (!(await memberOn(hands, pins.first)).answer?.hasLeader)
      throw new Error(`etcd on ${pins.first} has no leader`);
  });
  await wakeControlPlane(hands);
  const alarms = remainingAlarms(pins);
  if (alarms.length > 0)
    return {
      changed: true,
      sentence: `etcd on ${pins.first} has a leader but rejects writes because of the ${listOf(alarms)} alarm.`,
    };
  await until(() => readFromEtcd(hands));
  let firstRevision: number | undefined;
  // API servers renew their own leases every ten seconds.
  await until(async () => {
    const { answer } = await memberOn(hands, pins.first);
    if (answer?.alarms) throw new Error(`etcd rejects writes because of the ${listOf(answer.alarms)} alarm`);
    firstRevision ??= answer?.revision;
    if (!answer || answer.revision === firstRevision) throw new Error('etcd has not committed a write yet');
  });
  return {
    changed: true,
    sentence: `etcd on ${pins.first} has a leader and commits writes, and the API responds.`,
  };
}

/** Only an optimization, so failures are ignored. */
export async function wakeControlPlane(hands: Hands): Promise<void> {
  await Promise.allSettled(
    answering(hands.pins).map((node) => runOn(hands, node, ['wake-control-plane.sh'], 1)),
  );
}
