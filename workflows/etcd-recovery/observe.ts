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
import { type Observer, readSettings } from '../engine/observe/observer.ts';
import type { ActivityCalls, StepContext } from '../engine/procedure.ts';
import { reportApiRoute } from '../engine/run.ts';

/** State from earlier observations that later observations and steps need. */
export interface Memory {
  /** Used to determine whether a fault was observed twice. */
  sighting?: Sighting;
  /** The operator's latest revision at the last observation before the first action. */
  revision?: number;
  policy?: EtcdPolicy;
  /** The reason of the latest `wait` verdict. */
  waitsFor?: string;
}

/** A fault counts only if consecutive observations show it. An observation without the fault resets the timer. */
async function observeEtcd(
  reads: ActivityCalls,
  { cluster, memory, note }: { cluster: string; memory: Memory; note: string },
): Promise<EtcdObservation> {
  const observation = await reads.observeEtcd(
    { cluster, ...ifDefined({ before: memory.sighting }) },
    { note },
  );
  const sighting = sightingOf(observation);
  if (sighting === undefined) delete memory.sighting;
  else memory.sighting = sighting;
  return observation;
}

export async function observeInStep(
  { run, reads }: StepContext,
  memory: Memory,
  note: string,
): Promise<EtcdObservation> {
  const observation = await observeEtcd(reads, { cluster: run.request.cluster, memory, note });
  reportApiRoute(run, observation.api);
  return observation;
}

export async function readMemberState(
  step: StepContext,
  memory: Memory,
  node: string,
): Promise<MemberStateName> {
  const { memberStates } = assess(await observeInStep(step, memory, 'check the member first'));
  return memberStates.find(({ master }) => master.name === node)?.state ?? 'unknown';
}

/** With `owner`, the run's own override does not block it. */
export function buildDecisionInput(
  observer: Observer,
  observation: EtcdObservation,
  { policy = defaultEtcdPolicy }: Memory,
  scripts: Record<string, string> = {},
): EtcdDecision {
  const { request, runId, owner } = observer;
  return { observation, request, policy, runId, scripts, owner, now: observer.now() };
}

export async function observeAndDecide(observer: Observer, memory: Memory): Promise<Verdict> {
  const { cluster } = observer.request;
  const [settings, observation] = await Promise.all([
    readSettings(observer),
    observeEtcd(observer.reads, { cluster, memory, note: `Observe etcd on ${cluster}` }),
  ]);
  observer.record(settings, observation.api);
  memory.policy = settings.etcd;
  if (observation.operator.known) memory.revision = observation.operator.value.latestAvailableRevision;
  const verdict = await observer.decide(
    etcdRecovery,
    buildDecisionInput(observer, observation, memory, settings.scripts),
  );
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
