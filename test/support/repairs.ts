import { scriptHashes } from '../../activities/shell/scripts.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import { defaultPolicy } from '../../domain/run/policy/policy.ts';
import type { ScriptedRunbook } from '../../domain/run/scripted/runbook.ts';

/** The IDs of the steps that the runbook plans, or the reason for its refusal. */
export function stepsOrRefusal(runbook: ScriptedRunbook, observation: Observation): string[] | string {
  const request = { cluster: observation.cluster, requester: 'ada', origin: 'cli' as const };
  const input = { observation, request, policy: defaultPolicy, runId: 'r1', now: observation.at };
  const verdict = runbook.decide({ ...input, scripts: scriptHashes() });
  return 'plan' in verdict ? Object.keys(verdict.plan.pins.actions) : verdict.reason;
}
