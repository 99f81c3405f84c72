import type { PauseReading } from '../../../domain/approvals/pause.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { hasMemberProblem } from '../../../domain/diagnosis/findings/etcd/member-problems.ts';
import { type DiagnosisResult, resultOf } from '../../../domain/diagnosis/result.ts';
import { watchdogId } from '../../../domain/overrides/override.ts';
import { recoveryWorkflowId } from '../../../domain/run/run.ts';
import { chooseRunbook } from '../../../domain/runbooks/choose-runbook.ts';
import { heartbeating } from '../../common/heartbeat.ts';
import { describeRun, hasEnded } from '../../engine/temporal/executions.ts';
import { readBrake } from '../../engine/temporal/pause.ts';

export interface RoutineRequest {
  /** Asks for a `RoutineCheck` if possible. `pause` is the ID of the cluster's `Brake` workflow. */
  routine?: { pause: string };
}

/** A complete health check of a healthy cluster. */
export interface RoutineCheck {
  result: DiagnosisResult;
  pause: PauseReading;
}

/**
 * Wraps an observation activity so that, for a healthy cluster, it can return the diagnosis instead of the observation.
 * This keeps the observation out of the workflow history. It is an option rather than a separate activity, so that a
 * cluster's worker from an earlier release can still serve the check.
 */
export function withRoutineChecks<Input>(observe: (input: Input) => Promise<Observation>) {
  return async (input: Input & RoutineRequest): Promise<Observation | RoutineCheck> => {
    const { routine } = input;
    if (!routine) return await observe(input);
    return await heartbeating(async () => {
      const observation = await observe(input);
      const result = await resultIfHealthy(observation);
      return result ? { result, pause: await readBrake({ workflowId: routine.pause }) } : observation;
    });
  };
}

/**
 * Returns undefined if there is even a warning. The observation is then stored, because `cpr gather --check` reads it.
 */
async function resultIfHealthy(observation: Observation): Promise<DiagnosisResult | undefined> {
  if (hasMemberProblem(observation)) return undefined;
  const findings = diagnose(observation, known({ runs: [], leaseWatched: false }, 'Temporal'));
  const result = resultOf(observation, findings);
  if (!result.healthy || chooseRunbook(findings)) return undefined;
  // Open runs and overrides only affect how findings are explained, so they are not read if there are no findings.
  return findings.length === 0 || (await isIdle(observation.cluster)) ? result : undefined;
}

function isIdle(cluster: string): Promise<boolean> {
  return Promise.all([describeRun(recoveryWorkflowId(cluster)), describeRun(watchdogId(cluster))]).then(
    (runs) => runs.every((run) => !run || hasEnded(run)),
    () => false,
  );
}
