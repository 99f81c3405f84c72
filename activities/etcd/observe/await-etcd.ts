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

/** While only one object of the API is read. */
const API_POLL_MS = 700;
/** A look through the API costs the cluster little, one on the masters a quarter to half a second of each. */
const POLL_MS = { revision: 1000, 'rolled-out': 1000, voter: 600, recovered: 1500 };
/** What has not come after two minutes will take much longer, so the masters are then asked less often. */
const FAST_POLLING_MS = 120_000;
const SLOW_POLL_MS = { ...POLL_MS, voter: 5000, recovered: 10_000 };
const SOAK_MS = 2500;

/**
 * How long to wait before the next look. `held`: the goal holds, and must go on to do so. A new revision is polled fast
 * to the end, since the operator's override stays until it is seen.
 */
export function pauseBefore(goal: AwaitEtcdInput['goal'], waitedMs: number, held: boolean): number {
  if (held) return SOAK_MS;
  return (waitedMs < FAST_POLLING_MS ? POLL_MS : SLOW_POLL_MS)[goal];
}

interface Look extends Proved {
  /** When everything that may change had been seen. Absent: when the look ended. */
  seenAt?: number;
  /** Why the goal cannot be reached until somebody corrects the Machine. */
  machine?: string | undefined;
  /** Something was missing already, so only the API or the survivors were asked. */
  only?: 'api' | 'survivors';
}

/** `whole`: look at everything, even if something is missing already, so that the error names all of it. */
type Looker<Result = Look> = (whole: boolean) => Promise<Result>;

/** Waits until the goal holds; for `recovered`, until it has held for `soakMs` without a break. */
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

/** When to begin the last look, so that it ends just after the soak. */
function startOfLastLook(endsAt: number, lookTakesMs: number): number {
  return endsAt - 0.75 * lookTakesMs;
}

/** A look that fails proves nothing, but the next one may. */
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
  return { missing, proofs: [`revision ${newest} is there`] };
}

async function lookForRollOut(api: ApiLook, { pins }: AwaitEtcdInput): Promise<Look> {
  const { node } = pins.target;
  const [operator, pod] = await Promise.all([
    readOperator(api),
    read(api, 'GET pods in openshift-etcd', async (kubernetes) =>
      parseEtcdPod(await platform.listEtcdPods(kubernetes), node),
    ),
  ]);
  const proof = `pod etcd-${node} is of the newest revision and names ${pins.target.addresses.join(', ')}`;
  return { missing: missingForRollOut(operator, pod, pins), proofs: [proof] };
}

function readOperator(api: ApiLook) {
  return read(api, 'GET etcds/cluster', async (kubernetes) =>
    parseEtcdOperator(await platform.readStaticPodOperator(kubernetes, 'etcds')),
  );
}

/** Only the survivors are needed here. The reason for a delay is looked up when time has run out. */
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
  const proof = `every survivor reaches a voter at ${pins.target.addresses.join(' or ')}`;
  return { missing: missingForVoter(masters, pins), proofs: [proof] };
}

/**
 * Looks at everything that `proveEtcdRecovered` needs. The members' data is compared once all else holds, and again
 * only after that was no longer so: data that is equal at one revision stays equal there. A roll-out takes minutes, so
 * until the operator has settled only the operator is asked.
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
    // Without hashes one proof is always missing: that they are equal.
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
  'rolled-out': 'its pod is not of the newest revision',
  voter: 'there is no voter that all survivors reach',
  recovered: 'it is not proved healthy',
};
