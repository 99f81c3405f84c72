import type { EtcdOperator } from '../../../domain/cluster/etcd/operator.ts';
import { rollOutOf } from '../../../domain/cluster/etcd/roll-out.ts';
import type { Reading } from '../../../domain/cluster/reading.ts';
import {
  missingForRevision,
  missingForRollOut,
  missingForVoter,
  waitsForMachine,
} from '../../../domain/etcd-recovery/goals.ts';
import type { GoalPins } from '../../../domain/etcd-recovery/plan/pins.ts';
import { type DataHash, proveEtcdRecovered, unsettledIn } from '../../../domain/etcd-recovery/proof.ts';
import type { Proved } from '../../../domain/run/proof/claims.ts';
import { type ApiLook, lookAtApi, read } from '../../cluster/api-look.ts';
import { createBudget } from '../../connections/api/budget.ts';
import type { ClusterConnection } from '../../connections/cluster.ts';
import type { NodeLane } from '../../connections/node/lane.ts';
import * as platform from '../../connections/objects/platform-reads.ts';
import { failure, messageOf } from '../../failure.ts';
import { pause } from '../../heartbeat.ts';
import { parseEtcdOperator } from '../../platform/parse-platform.ts';
import { missingIn, reportUnmet } from '../../until-held.ts';
import type { AwaitEtcdInput } from '../contract.ts';
import { parseEtcdPod } from '../parse/master.ts';
import { askMember } from './look-at-member.ts';
import { observeEtcd, readCertificates, readMaster } from './observe-etcd.ts';
import { readHashes } from './read-hashes.ts';

/** Used while only one API object is read. */
const API_POLL_MS = 700;
/** A check through the API is cheap. A check on the masters costs each of them 0.25 to 0.5 s. */
const POLL_MS = { revision: 1000, 'rolled-out': 1000, voter: 600, recovered: 1500 };
/** A goal not met within two minutes usually takes much longer, so the masters are then polled less often. */
const FAST_POLLING_MS = 120_000;
const SLOW_POLL_MS = { ...POLL_MS, voter: 5000, recovered: 10_000 };
const SOAK_MS = 2500;

/**
 * The delay before the next check. `held`: the goal is met and the soak time is running. Polling for a new revision
 * never slows down, because the operator override stays in place until the revision is seen.
 */
export function pauseBefore(goal: AwaitEtcdInput['goal'], waitedMs: number, held: boolean): number {
  if (held) return SOAK_MS;
  return (waitedMs < FAST_POLLING_MS ? POLL_MS : SLOW_POLL_MS)[goal];
}

interface Look extends Proved {
  /** When all mutable state had been read. Defaults to the end of the check. */
  seenAt?: number;
  /** Why the goal cannot be met until the Machine is corrected. */
  machine?: string | undefined;
  /** Set if an early condition was unmet, so only the API or the surviving members were queried. */
  only?: 'api' | 'survivors';
}

/** `full`: check everything even if a condition is already unmet, so that the error lists all of them. */
type Looker<Result = Look> = (whole: boolean) => Promise<Result>;

/** Waits until the goal is met; for `recovered`, until it has held continuously for `soakMs`. */
export async function awaitEtcd(
  cluster: ClusterConnection,
  lane: NodeLane,
  input: AwaitEtcdInput,
  signal: AbortSignal,
): Promise<{ proofs: string[] }> {
  const { goal, timeoutMs } = input;
  const soakMs = goal === 'recovered' ? input.soakMs : 0;
  const lookOnce = createLooker(cluster, lane, input, signal);
  const deadline = Date.now() + timeoutMs;
  let waitsSince = Date.now();
  let heldSince: number | undefined;
  for (;;) {
    const began = Date.now();
    let look = await lookOnce(false);
    if (Date.now() >= deadline && look.only !== undefined) look = await lookOnce(true);
    const now = Date.now();
    const { seenAt } = look;
    if (look.missing.length > 0) heldSince = undefined;
    else {
      heldSince ??= seenAt;
      if (seenAt - heldSince >= soakMs) return { proofs: look.proofs };
    }
    if (now >= deadline) throw notYet(input, look);
    reportUnmet(look, soakMs);
    if (look.only === 'api') waitsSince = now;
    const usual = pauseBefore(goal, now - waitsSince, heldSince !== undefined);
    const pauseMs = look.only === 'api' ? API_POLL_MS : usual;
    const lastLookAt =
      heldSince === undefined ? deadline : startOfLastLook(heldSince + soakMs, seenAt - began);
    await pause(Math.min(pauseMs, Math.max(50, Math.min(deadline, lastLookAt) - now)), signal);
  }
}

/** When to start the last check so that it finishes just after the soak time. */
function startOfLastLook(endsAt: number, lookTakesMs: number): number {
  return endsAt - 0.75 * lookTakesMs;
}

/** A check that throws counts as an unmet condition and is retried. */
function createLooker(
  cluster: ClusterConnection,
  lane: NodeLane,
  input: AwaitEtcdInput,
  signal: AbortSignal,
): Looker<Look & { seenAt: number }> {
  const lookOnce = lookerFor(cluster, lane, input, signal);
  return async (whole) => {
    const look = await lookOnce(whole).catch((error: unknown): Look => {
      signal.throwIfAborted();
      return { proofs: [], missing: [messageOf(error)] };
    });
    return { seenAt: Date.now(), ...look };
  };
}

function lookerFor(
  cluster: ClusterConnection,
  lane: NodeLane,
  input: AwaitEtcdInput,
  signal: AbortSignal,
): Looker {
  const throughApi = (how: (api: ApiLook) => Promise<Look>) => () => withApiLook(cluster, lane, signal, how);
  if (input.goal === 'revision') return throughApi((api) => lookForRevision(api, input));
  if (input.goal === 'rolled-out') return throughApi((api) => lookForRollOut(api, input));
  if (input.goal === 'voter')
    return (whole) =>
      whole ? lookForMachineToo(cluster, lane, input, signal) : lookForVoter(lane, input, signal);
  return recoveredLooker(cluster, lane, input, signal);
}

async function withApiLook<T>(
  cluster: ClusterConnection,
  lane: NodeLane,
  signal: AbortSignal,
  how: (api: ApiLook) => Promise<T>,
): Promise<T> {
  const look = await lookAtApi(cluster, lane, createBudget(), signal);
  try {
    return await how(look);
  } finally {
    look.api?.close();
  }
}

async function lookForRevision(api: ApiLook, { pins, after = 0 }: AwaitEtcdInput): Promise<Look> {
  const { node: name } = pins.target;
  const at = new Date().toISOString();
  const [operator, node, certificates] = await Promise.all([
    readOperator(api),
    readMaster(api, name),
    readCertificates(api, name),
  ]);
  const missing = missingForRevision({ operator, target: { name, node, certificates } }, { after, pins, at });
  const newest = operator.known ? operator.value.latestAvailableRevision : after;
  return { missing, proofs: [`revision ${newest} is available`] };
}

async function lookForRollOut(api: ApiLook, { pins }: AwaitEtcdInput): Promise<Look> {
  const { node } = pins.target;
  const [operator, pod] = await Promise.all([
    readOperator(api),
    read(api, 'GET pods in openshift-etcd', async (kubernetes) =>
      parseEtcdPod(await platform.listEtcdPods(kubernetes), node),
    ),
  ]);
  const proof = `pod etcd-${node} is at the latest revision and is configured with ${pins.target.addresses.join(', ')}`;
  return { missing: missingForRollOut(operator, pod, pins), proofs: [proof] };
}

function readOperator(api: ApiLook) {
  return read(api, 'GET etcds/cluster', async (kubernetes) =>
    parseEtcdOperator(await platform.readStaticPodOperator(kubernetes, 'etcds')),
  );
}

/** Queries only the surviving members. The cause of a delay is investigated only after the timeout. */
async function lookForVoter(lane: NodeLane, { pins }: AwaitEtcdInput, signal: AbortSignal): Promise<Look> {
  const survivors = await Promise.all(
    pins.survivors.map(async ({ node: name }) => ({ name, view: await askMember(lane, name, signal) })),
  );
  signal.throwIfAborted();
  return { ...voterAmong(survivors, pins), only: 'survivors' };
}

async function lookForMachineToo(
  cluster: ClusterConnection,
  lane: NodeLane,
  { pins }: AwaitEtcdInput,
  signal: AbortSignal,
): Promise<Look> {
  const { masters } = await observeEtcd(cluster, lane, { signal });
  const look = voterAmong(masters, pins);
  if (look.missing.length === 0) return look;
  return { ...look, machine: waitsForMachine(masters, pins) };
}

function voterAmong(masters: Parameters<typeof missingForVoter>[0], pins: GoalPins): Look {
  const proof = `every surviving member reaches a voting member at ${pins.target.addresses.join(' or ')}`;
  return { missing: missingForVoter(masters, pins), proofs: [proof] };
}

/**
 * Checks all success criteria. Data hashes are compared once everything else passes, and again only after a later
 * failure: data that is equal at a revision stays equal. A rollout takes minutes, so only the operator is queried until
 * it has settled.
 */
function recoveredLooker(
  cluster: ClusterConnection,
  lane: NodeLane,
  { pins }: AwaitEtcdInput,
  signal: AbortSignal,
): Looker {
  const { raftGapAtMost } = cluster.etcd;
  const expected = { pins, raftGapAtMost };
  let hashes: DataHash[] = [];
  let isSettled = true;
  const lookWhole = async (): Promise<Look> => {
    const observation = await observeEtcd(cluster, lane, { signal });
    const seenAt = Date.now();
    isSettled = unsettled(cluster, observation.operator).length === 0;
    const proof = proveEtcdRecovered(observation, hashes, expected);
    // Without hashes, the check that they match always fails.
    if (hashes.length > 0 || proof.missing.length > 1) {
      if (proof.missing.length > 0) hashes = [];
      const isVoter = missingForVoter(observation.masters, pins).length === 0;
      return { ...proof, machine: isVoter ? undefined : waitsForMachine(observation.masters, pins) };
    }
    const fresh = await readHashes(lane, observation, signal);
    const all = proveEtcdRecovered(observation, fresh, expected);
    if (all.missing.length === 0) hashes = fresh;
    return { ...all, seenAt };
  };
  return async (whole) => {
    if (whole || isSettled) return await lookWhole();
    const operator = await withApiLook(cluster, lane, signal, readOperator);
    const missing = unsettled(cluster, operator);
    return missing.length > 0 ? { missing, proofs: [], only: 'api' } : await lookWhole();
  };
}

function unsettled({ masters }: ClusterConnection, operator: Reading<EtcdOperator>): string[] {
  if (!operator.known) return [`etcds/cluster could not be read (${operator.why})`];
  return unsettledIn(operator.value, rollOutOf(operator.value, Object.keys(masters)));
}

function notYet({ goal, timeoutMs, soakMs, pins }: AwaitEtcdInput, { missing, machine }: Look): Error {
  const what = `etcd on ${pins.target.node}: ${notReached[goal]} after ${timeoutMs / 1000} s`;
  return machine === undefined
    ? failure('NotYetHealthy', `${what}: ${missingIn({ missing }, soakMs)}`)
    : failure('MachineNotFollowing', `${what}: ${machine}`);
}

const notReached: Record<AwaitEtcdInput['goal'], string> = {
  revision: 'there is no new revision with valid certificates',
  'rolled-out': 'the pod is not at the latest revision',
  voter: 'no voting member is reachable from all surviving members',
  recovered: 'not verified as healthy',
};
