import { classify } from '../../cluster/kubelet/classification/classify.ts';
import type { Health, MasterObservation, Observation } from '../../cluster/observation.ts';
import type { Reading } from '../../cluster/reading.ts';
import { evaluatePostconditions, type VerificationResult } from '../postconditions/postcondition.ts';
import { checkOtherMasters, checkRemediators, checkUnlistedVoters } from '../preflight/masters.ts';
import { firstPreflightFailure } from '../refusals.ts';
import type { AnyCondition, Condition, ScriptCondition } from './definition.ts';
import type { ParameterValues } from './parameters.ts';
import { isScriptCondition } from './structure.ts';

export const nodeReady: Condition = {
  description: 'the Node is Ready',
  check: ({ node }) =>
    node.known ? node.value.ready === 'True' || `Ready is ${node.value.ready}` : node.why,
};

/**
 * The Ready condition is not enough: a Node stays Ready until a controller manager notices that its kubelet has stopped
 * reporting.
 */
export const kubeletConnected: Condition = {
  description: 'the kubelet can reach the API',
  check({ kubelet }) {
    if (!kubelet.known) return kubelet.why;
    const { accepted, detail } = kubelet.value.identity;
    return accepted === 'yes' || `${detail}. If it uses a load balancer or a DNS name, update that`;
  },
};

export const etcdHealthy: Condition = {
  description: 'the etcd member is healthy',
  check: ({ etcd }) => checkHealth(etcd),
};

export const apiServerHealthy: Condition = {
  description: 'the API server is healthy',
  check: ({ apiServer }) => checkHealth(apiServer),
};

function checkHealth(reading: Reading<Health>): true | string {
  return reading.known ? reading.value.healthy || reading.value.detail : reading.why;
}

/** The standard check before every change. */
export function checkMayChange(target: MasterObservation, observation: Observation) {
  return checkListedMasters(target, observation) ?? checkUnlistedVoters({ observation });
}

/**
 * Like `checkMayChange`, but ignores members that are not in the inventory. That is safe only for a change that is
 * known to leave etcd running.
 */
export function checkListedMasters(target: MasterObservation, observation: Observation) {
  const classes = observation.masters.map((master) => classify(master, observation));
  return firstPreflightFailure({ observation, target, classes }, [checkOtherMasters, checkRemediators]);
}

/** What the script of a condition has reported on a master. */
export type ScriptResults = (condition: ScriptCondition, node: string) => true | string;

interface ConditionInput {
  parameters?: ParameterValues | undefined;
  scriptResults?: ScriptResults | undefined;
}

/** Only `true` passes, because a runbook's code may not have been type-checked. */
export function evaluateConditions(
  conditions: readonly AnyCondition[],
  master: MasterObservation,
  observation: Observation,
  { parameters = {}, scriptResults = () => 'its script was not run' }: ConditionInput = {},
): VerificationResult {
  return evaluatePostconditions(
    conditions.map((condition) => {
      const result: unknown = isScriptCondition(condition)
        ? scriptResults(condition, master.name)
        : condition.check(master, observation, parameters);
      return {
        claim: `${condition.description} on ${master.name}`,
        fault: result === true ? undefined : String(result),
      };
    }),
  );
}
