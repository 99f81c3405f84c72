import type { KubeletEvidence, Observation } from '../../domain/cluster/observation.ts';
import { decideRunbook } from '../../domain/run/decide.ts';
import { defaultPolicy } from '../../domain/run/policy/policy.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import type { KubeletDecision } from '../../domain/runbooks/kubelet-auth-recovery/decide.ts';
import { kubeletAuthRecovery } from '../../domain/runbooks/kubelet-auth-recovery/runbook.ts';
import { digestOf } from '../../lib/digest.ts';
import { incidentOn, kubeletOf, scripts } from './observations.ts';

/** Changes one thing about the incident on master-1: the observation or the decision input. */
export type Change = (observation: Observation, kubelet: KubeletEvidence, decision: KubeletDecision) => void;

export function decisionOn(observation: Observation): KubeletDecision {
  return {
    observation,
    request: { cluster: 'lab', requester: 'anna', origin: 'cli' },
    policy: defaultPolicy,
    runId: 'r1',
    scripts,
    now: observation.at,
  };
}

export function decide(observation: Observation, change: Partial<KubeletDecision> = {}): Verdict {
  return decideRunbook(kubeletAuthRecovery, { ...decisionOn(observation), ...change }, digestOf);
}

export function decideChanged(change: Change): Verdict {
  const observation = incidentOn('master-1');
  const decision = decisionOn(observation);
  change(observation, kubeletOf(observation, 'master-1'), decision);
  return decideRunbook(kubeletAuthRecovery, decision, digestOf);
}

export function named(node: string): Pick<KubeletDecision, 'request'> {
  return { request: { cluster: 'lab', node, requester: 'anna', origin: 'cli' } };
}
