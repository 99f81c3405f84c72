import type { EtcdOperator } from '../../../../domain/cluster/etcd/operator/operator.ts';
import { rolloutOf } from '../../../../domain/cluster/etcd/operator/rollout.ts';
import { isNotOnPlatform, type Reading } from '../../../../domain/cluster/reading.ts';
import {
  missingForRevision,
  missingForRollout,
  missingForVoter,
  waitsForMachine,
} from '../../../../domain/run/etcd/goals.ts';
import type { GoalParameters } from '../../../../domain/run/etcd/parameters.ts';
import {
  type DataHash,
  unsettledIn,
  verifyEtcdRecovered,
  withoutDeferred,
} from '../../../../domain/run/etcd/postconditions.ts';
import type { VerificationResult, WaitText } from '../../../../domain/run/postconditions/postcondition.ts';
import { sleep } from '../../../../lib/wait.ts';
import { failure, messageOf } from '../../../common/failure.ts';
import { reportProgress } from '../../../common/heartbeat.ts';
import { describeUnmet, progressOf } from '../../../common/wait-until-stable.ts';
import { createBudget } from '../../../connections/api/budget.ts';
import type { ClusterAccess } from '../../../connections/api/cluster-api.ts';
import type { ClusterConnection } from '../../../connections/cluster.ts';
import * as platform from '../../../connections/objects/platform-reads.ts';
import { type ApiSession, openApiSession, read } from '../../control-plane/api-session.ts';
import { readOperator } from '../../platform/openshift.ts';
import { parseEtcdPod } from '../parse/master.ts';
import type { NodeAccess } from '../run-script.ts';
import { observeEtcd, readNodeAndCertificates } from './observe-etcd.ts';
import { queryMember } from './observe-member.ts';
import { readHashes } from './read-members.ts';

export interface AwaitEtcdInput {
  cluster: string;
  pins: GoalParameters;
  /**
   * `revision`: a revision newer than `after` exists, with valid certificates if the plan renews them.
   * `rolled-out`: the target's pod has the latest revision and the correct addresses.
   * `voter`: every surviving member reaches a voting member at the target's addresses.
   * `recovered`: all success criteria of EtcdRecovery are met.
   */
  goal: 'revision' | 'rolled-out' | 'voter' | 'recovered';
  /** For `revision`: the latest revision before the override was set. */
  after?: number;
  soakMs: number;
  timeoutMs: number;
}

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
export function pollDelayMs(goal: AwaitEtcdInput['goal'], waitedMs: number, held: boolean): number {
  if (held) return SOAK_MS;
  return (waitedMs < FAST_POLLING_MS ? POLL_MS : SLOW_POLL_MS)[goal];
}

const goalTexts: Record<AwaitEtcdInput['goal'], WaitText> = {
  revision: 'for the etcd operator to create a new revision',
  'rolled-out': 'for the new revision to be rolled out',
  voter: 'for the member to become a healthy voter',
  recovered: 'for etcd to be healthy',
};

const restoredTexts: Partial<Record<AwaitEtcdInput['goal'], string>> = {
  recovered: 'all etcd members are healthy',
};

interface CheckResult extends VerificationResult {
  /** When all mutable state had been read. Defaults to the end of the check. */
  seenAt?: number;
  /** Why the goal cannot be met until the Machine is corrected. */
  machine?: string | undefined;
  /** Set if an early condition was unmet, so only the API or the surviving members were queried. */
  only?: 'api' | 'survivors';
}

/** `full`: check everything even if a condition is already unmet, so that the error lists all of them. */
type Checker = (full: boolean) => Promise<CheckResult>;

/**
 * Waits until `goal` is met; for `recovered`, until it has held for `soakMs`. After `timeoutMs`, throws
 * `NotYetHealthy` with the unmet conditions, or `MachineNotFollowing` if the only obstacle is a Machine whose status
 * still has an old address.
 */
export async function awaitEtcd(access: ClusterAccess, input: AwaitEtcdInput): Promise<{ proofs: string[] }> {
  const { goal, timeoutMs } = input;
  const soakMs = goal === 'recovered' ? input.soakMs : 0;
  const check = checkerFor(access, input);
  // A check that throws counts as an unmet condition and is retried.
  const checkOnce = async (full: boolean) => {
    const result = await check(full).catch((error: unknown): CheckResult => {
      access.signal.throwIfAborted();
      return { proofs: [], missing: [messageOf(error)] };
    });
    return { seenAt: Date.now(), ...result };
  };
  const deadline = Date.now() + timeoutMs;
  let waitsSince = Date.now();
  let heldSince: number | undefined;
  for (;;) {
    const startedAt = Date.now();
    let result = await checkOnce(false);
    if (Date.now() >= deadline && result.only !== undefined) result = await checkOnce(true);
    const now = Date.now();
    const { seenAt } = result;
    if (result.missing.length > 0) heldSince = undefined;
    else {
      heldSince ??= seenAt;
      if (seenAt - heldSince >= soakMs) return { proofs: result.proofs };
    }
    if (now >= deadline) throw timeoutError(input, result);
    reportProgress(progressOf(result, { goal: goalTexts[goal], restored: restoredTexts[goal], soakMs }));
    if (result.only === 'api') waitsSince = now;
    const usual = pollDelayMs(goal, now - waitsSince, heldSince !== undefined);
    const pauseMs = result.only === 'api' ? API_POLL_MS : usual;
    const lastCheckAt =
      heldSince === undefined ? deadline : startOfLastCheck(heldSince + soakMs, seenAt - startedAt);
    await sleep(Math.min(pauseMs, Math.max(50, Math.min(deadline, lastCheckAt) - now)), access.signal);
  }
}

/** When to start the last check so that it finishes just after the soak time. */
function startOfLastCheck(endsAt: number, checkDurationMs: number): number {
  return endsAt - 0.75 * checkDurationMs;
}

function checkerFor(access: ClusterAccess, input: AwaitEtcdInput): Checker {
  const { goal, pins: params } = input;
  if (goal === 'revision') return () => withApiReader(access, (api) => checkRevision(api, input));
  if (goal === 'rolled-out') return () => withApiReader(access, (api) => checkRollout(api, params));
  if (goal === 'voter') return (full) => (full ? checkVoterAndMachine : checkVoter)(access, params);
  return createRecoveryChecker(access, params);
}

async function withApiReader<T>(
  { cluster, transport, signal }: ClusterAccess,
  work: (api: ApiSession) => Promise<T>,
): Promise<T> {
  const session = await openApiSession(cluster, transport, createBudget(), signal);
  try {
    return await work(session);
  } finally {
    session.api?.close();
  }
}

async function checkRevision(
  api: ApiSession,
  { pins: params, after = 0 }: AwaitEtcdInput,
): Promise<CheckResult> {
  const at = new Date().toISOString();
  const [operator, target] = await Promise.all([
    readOperator(api),
    readNodeAndCertificates(api, params.target.node),
  ]);
  const missing = missingForRevision({ operator, target }, { after, pins: params, at });
  const newest = operator.known ? operator.value.latestAvailableRevision : after;
  return { missing, proofs: [`revision ${newest} is available`] };
}

async function checkRollout(api: ApiSession, params: GoalParameters): Promise<CheckResult> {
  const { node } = params.target;
  const [operator, pod] = await Promise.all([
    readOperator(api),
    read(api, 'GET pods in openshift-etcd', async (kubernetes) =>
      parseEtcdPod(await platform.listEtcdPods(kubernetes), node),
    ),
  ]);
  const verification = `pod etcd-${node} is at the latest revision and is configured with ${params.target.addresses.join(', ')}`;
  return { missing: missingForRollout(operator, pod, params), proofs: [verification] };
}

/** Queries only the surviving members. The cause of a delay is investigated only after the timeout. */
async function checkVoter(access: NodeAccess, params: GoalParameters): Promise<CheckResult> {
  const survivors = await Promise.all(
    params.survivors.map(async ({ node: name }) => ({ name, view: await queryMember(access, name) })),
  );
  access.signal.throwIfAborted();
  return { ...voterAmong(survivors, params), only: 'survivors' };
}

async function checkVoterAndMachine(access: ClusterAccess, params: GoalParameters): Promise<CheckResult> {
  const { masters } = await observeEtcd(access);
  const result = voterAmong(masters, params);
  if (result.missing.length === 0) return result;
  return { ...result, machine: waitsForMachine(masters, params) };
}

function voterAmong(masters: Parameters<typeof missingForVoter>[0], params: GoalParameters): CheckResult {
  const verification = `every surviving member reaches a voting member at ${params.target.addresses.join(' or ')}`;
  return { missing: missingForVoter(masters, params), proofs: [verification] };
}

/**
 * Checks all success criteria. Data hashes are compared once everything else passes, and again only after a later
 * failure: data that is equal at a revision stays equal. A rollout takes minutes, so only the operator is queried until
 * it has settled.
 */
function createRecoveryChecker(access: ClusterAccess, params: GoalParameters): Checker {
  const { cluster } = access;
  const expected = { pins: params, raftGapAtMost: cluster.etcd.raftGapAtMost };
  let hashes: DataHash[] = [];
  let isSettled = true;
  const checkAll = async (): Promise<CheckResult> => {
    const observation = await observeEtcd(access);
    const seenAt = Date.now();
    isSettled = unsettled(cluster, observation.operator).length === 0;
    const verification = verifyEtcdRecovered(observation, hashes, expected);
    // Until the hashes are read, the check that compares them always fails, so that accounts for one unmet condition.
    if (hashes.length > 0 || verification.missing.length > 1) {
      if (verification.missing.length > 0) hashes = [];
      const isVoter = missingForVoter(observation.masters, params).length === 0;
      return { ...verification, machine: isVoter ? undefined : waitsForMachine(observation.masters, params) };
    }
    const fresh = await readHashes(access, withoutDeferred(observation, params));
    const all = verifyEtcdRecovered(observation, fresh, expected);
    if (all.missing.length === 0) hashes = fresh;
    return { ...all, seenAt };
  };
  return async (full) => {
    if (full || isSettled) return await checkAll();
    const operator = await withApiReader(access, readOperator);
    const missing = unsettled(cluster, operator);
    return missing.length > 0 ? { missing, proofs: [], only: 'api' } : await checkAll();
  };
}

function unsettled({ masters }: ClusterConnection, operator: Reading<EtcdOperator>): string[] {
  if (isNotOnPlatform(operator)) return [];
  if (!operator.known) return [`etcds/cluster could not be read (${operator.why})`];
  return unsettledIn(operator.value, rolloutOf(operator.value, Object.keys(masters)));
}

function timeoutError(
  { goal, timeoutMs, soakMs, pins: params }: AwaitEtcdInput,
  { missing, machine }: CheckResult,
): Error {
  const what = `etcd on ${params.target.node}: ${notReached[goal]} after ${timeoutMs / 1000} s`;
  return machine === undefined
    ? failure('NotYetHealthy', `${what}: ${describeUnmet({ missing }, soakMs)}`)
    : failure('MachineNotFollowing', `${what}: ${machine}`);
}

const notReached: Record<AwaitEtcdInput['goal'], string> = {
  revision: 'there is no new revision with valid certificates',
  'rolled-out': 'the pod is not at the latest revision',
  voter: 'no voting member is reachable from all surviving members',
  recovered: 'the success criteria are still not met',
};
