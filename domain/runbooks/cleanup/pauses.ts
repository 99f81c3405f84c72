import { classify } from '../../cluster/kubelet/classification/classify.ts';
import type { Observation } from '../../cluster/observation.ts';
import type { Evidence } from '../../cluster/reading.ts';
import { describePause, findLeftoverPauses, type LeftoverPause } from '../../run/remediators/leftovers.ts';
import type { Refuse } from '../../run/verdict.ts';
import { refuse } from './refusals.ts';

export interface PausesFound {
  /** Pauses that can be lifted now. */
  resumable: LeftoverPause[];
  evidence: Evidence[];
  /** Why nothing is resumed now, although health checks are or may be paused. */
  refusal?: Refuse;
  /** Health checks are known to be paused but cannot be resumed yet. */
  staysPaused?: true;
}

/**
 * Finds health checks that finished runs left paused. They are resumed only while every master is healthy, because they
 * could immediately replace or reboot the master that needs recovery.
 */
export function judgePauses(observation: Observation, open: readonly string[]): PausesFound {
  const { remediators } = observation.platform;
  const { source } = remediators;
  if (!remediators.known) {
    // Without permission to read them, cpr cannot have paused any.
    if (remediators.cause === 'ApiForbidden') return { resumable: [], evidence: [] };
    const evidence = [{ fact: `could not read the health checks: ${remediators.why}`, source }];
    const because = 'could not determine whether a run left health checks paused';
    return { resumable: [], evidence, refusal: refuse('EvidenceIncomplete', because, evidence) };
  }
  const due = findLeftoverPauses(remediators.value, open);
  const evidence = due.map((pause) => ({ fact: describePause(pause), source }));
  const barred = due.length === 0 ? undefined : healthRefusal(observation, evidence);
  return barred
    ? { resumable: [], evidence, refusal: barred, staysPaused: true }
    : { resumable: due, evidence };
}

function healthRefusal(observation: Observation, evidence: Evidence[]): Refuse | undefined {
  const classes = observation.masters.map((master) => classify(master, observation));
  const unhealthy = classes.find(({ standing }) => standing !== 'healthy');
  if (!unhealthy) return undefined;
  const because = `${unhealthy.sentence}: the paused health checks would remediate this node, so they are resumed only when every master is healthy`;
  const reason = unhealthy.standing === 'unknown' ? 'EvidenceIncomplete' : 'RecoveryNeededFirst';
  return refuse(reason, because, [...evidence, ...unhealthy.evidence]);
}
