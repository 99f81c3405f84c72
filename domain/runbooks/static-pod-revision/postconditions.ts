import type { StaticPodOperator } from '../../cluster/platform-view.ts';
import {
  describeStuck,
  operandName,
  operandOn,
  type RolloutView,
  stuckRevisionOf,
} from '../../diagnosis/revisions.ts';
import { evaluatePostconditions, type VerificationResult } from '../../run/postconditions/postcondition.ts';
import type { RevisionParameters } from './parameters.ts';

export interface RolloutResult extends VerificationResult {
  /** Why the new revision is stuck too. Waiting longer would not help. */
  stuck?: string;
}

/** `view` has the plan's masters. Any later revision counts, because the operator may create one for its own reasons. */
export function verifyNewRevision(
  operator: StaticPodOperator,
  view: RolloutView,
  { revision: before }: RevisionParameters,
): RolloutResult {
  const latest = operator.latestAvailableRevision;
  const claim = `the operator has created a revision after ${before}`;
  if (latest <= before) return evaluatePostconditions([{ claim, fault: `its latest is ${latest}` }]);
  const stuck = stuckRevisionOf(operator, view);
  const result = evaluatePostconditions([
    { claim, fault: undefined },
    ...view.masters.map((master) => ({
      claim: `${operandName(operator.kind)} on ${master.name} is ready at revision ${latest}`,
      fault: faultOn(master, operator),
    })),
  ]);
  return stuck
    ? { ...result, stuck: [describeStuck(stuck), stuck.problem, ...stuck.errors].join(': ') }
    : result;
}

/** The operator's status does not change if the pod fails later, so the pod is checked too. */
function faultOn(master: RolloutView['masters'][number], operator: StaticPodOperator): string | undefined {
  const { kind, latestAvailableRevision: latest, nodeStatuses } = operator;
  const status = nodeStatuses.find(({ nodeName }) => nodeName === master.name);
  if (!status) return 'the operator reports no status for it';
  if (status.targetRevision !== 0) return `installing revision ${status.targetRevision}`;
  if (status.currentRevision !== latest) return `at revision ${status.currentRevision}`;
  if (!master.mirrorPods.known) return master.mirrorPods.why;
  const pod = operandOn(master, kind);
  if (pod?.revision !== latest) return 'no pod has that revision';
  return pod.ready && !pod.terminating ? undefined : 'its pod is not ready';
}
