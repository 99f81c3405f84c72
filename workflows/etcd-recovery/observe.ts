import { type ActivityOptions, workflowInfo } from '@temporalio/workflow';
import { assess, sightingOf } from '../../domain/cluster/etcd/assessment/assess.ts';
import type { MemberStateName } from '../../domain/cluster/etcd/assessment/member-state.ts';
import type { EtcdObservation } from '../../domain/cluster/etcd/observation.ts';
import type { Sighting } from '../../domain/cluster/etcd/sighting.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import { defaultEtcdPolicy, type EtcdPolicy } from '../../domain/run/policy/policy.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import type { EtcdDecision } from '../../domain/runbooks/etcd-recovery/decide.ts';
import { etcdRecovery } from '../../domain/runbooks/etcd-recovery/runbook.ts';
import type { Pace } from '../engine/definition.ts';
import type { StepContext } from '../engine/procedure.ts';
import { now, reportApiRoute, type Run, setPolicy } from '../engine/run.ts';
import { clusterActivities, decisionOf, labelled } from '../temporal/activities.ts';

/** State from earlier observations that later observations and steps need. */
export interface Memory {
  /** Used to determine whether a fault was observed twice. */
  sighting?: Sighting;
  /** The operator's latest revision at the last observation before the first action. */
  revision?: number;
  scripts?: Record<string, string>;
  policy?: EtcdPolicy;
  /** The reason of the latest `wait` verdict. */
  waitsFor?: string;
}

/** A fault counts only if consecutive observations show it. An observation without the fault resets the timer. */
export async function observeEtcd(
  run: Run,
  memory: Memory,
  label: ActivityOptions,
): Promise<EtcdObservation> {
  const before = memory.sighting;
  const { cluster } = run.request;
  const input = { cluster, ...ifDefined({ before }) };
  const observation = await clusterActivities(cluster).observe.observeEtcd.executeWithOptions(label, [input]);
  reportApiRoute(run, observation.api);
  const sighting = sightingOf(observation);
  if (sighting === undefined) delete memory.sighting;
  else memory.sighting = sighting;
  return observation;
}

export async function readMemberState(
  { run, label }: StepContext,
  memory: Memory,
  node: string,
): Promise<MemberStateName> {
  const { memberStates } = assess(
    await observeEtcd(run, memory, labelled(`${label}: check the member first`)),
  );
  return memberStates.find(({ master }) => master.name === node)?.state ?? 'unknown';
}

export function buildDecisionInput(run: Run, observation: EtcdObservation, memory: Memory): EtcdDecision {
  const { request, runId } = run;
  const { scripts = {}, policy = defaultEtcdPolicy } = memory;
  // This identifies the run in the same form as an override's owner, so that the run's own override does not block it.
  const owner = { workflow: workflowInfo().workflowId, run: workflowInfo().runId };
  return { observation, request, policy, runId, scripts, owner, now: now() };
}

export async function observeAndDecide(run: Run, memory: Memory): Promise<Verdict> {
  const { cluster } = run.request;
  const reading = labelled('Read the policy');
  const [{ policy, etcd, scripts }, observation] = await Promise.all([
    clusterActivities(cluster).observe.readPolicy.executeWithOptions(reading, [{ cluster }]),
    observeEtcd(run, memory, labelled(`Observe etcd on ${cluster}`)),
  ]);
  setPolicy(run, policy);
  Object.assign(memory, { scripts, policy: etcd });
  if (observation.operator.known) memory.revision = observation.operator.value.latestAvailableRevision;
  const input = buildDecisionInput(run, observation, memory);
  const verdict = await decisionOf(etcdRecovery, labelled('Decide'), input);
  if (verdict.kind === 'wait') memory.waitsFor = verdict.reason;
  return verdict;
}

const defaultIntervalMs = 20_000;

/** Each observation takes seconds per master over SSH, so long operations are polled less often. */
const slowIntervalsMs: Record<string, number | undefined> = {
  RollOutInProgress: 30_000,
  MachineLags: 30_000,
  UpgradeInProgress: 60_000,
  MachineConfigRollOut: 60_000,
};

/**
 * A rollout, an upgrade or a lagging Machine can take half an hour. The decision logic enforces those timeouts, so the
 * run must wait longer than it does. Each observation adds about 100 kB to the history.
 */
export function paceOf({ policy = defaultEtcdPolicy, waitsFor }: Memory): Pace {
  const { patienceMs, machinePatienceMs, operatorGraceMs } = policy;
  return {
    everyMs: (waitsFor && slowIntervalsMs[waitsFor]) || defaultIntervalMs,
    atMostMs: Math.max(patienceMs, machinePatienceMs) + operatorGraceMs + 5 * 60_000,
  };
}
