import { operandName, redeploymentReason } from '../../diagnosis/revisions.ts';
import type { Step } from '../../run/step.ts';
import { sentenceCase } from '../../text.ts';
import type { RevisionActivityInput, RevisionParameters } from './parameters.ts';

export type RevisionStepId = 'force-revision' | 'verify';

type RevisionStep = Step<RevisionActivityInput, RevisionStepId>;

export const abortMeans = 'the run stops waiting, but the operator still installs the new revision';

export function impactOf({ operator, node }: RevisionParameters): string {
  const meanwhile =
    operator === 'kubeapiserver'
      ? 'The others keep serving, and its clients reconnect.'
      : 'If it is the leader, another one takes over.';
  return `${sentenceCase(operandName(operator))} restarts on one master at a time, starting with ${node}. ${meanwhile}`;
}

const forceRevision: RevisionStep = {
  id: 'force-revision',
  title: 'Force a new revision',
  text: ({ pins: params }) => ({
    sentence: `Force a new revision of ${operandName(params.operator)} with the admin kubeconfig of ${params.executor}; the operator installs it on one master at a time`,
    changes: {
      what: `spec.forceRedeploymentReason of ${params.operator}s/cluster`,
      from: 'its current value',
      to: `"${redeploymentReason(params)}"; it stays, because any other value would cause another revision`,
    },
    risk: 'irreversible',
    pointOfNoReturn: true,
    proof: 'the field has that value',
  }),
  script: 'force-revision.sh',
  advice: (_plan, errorType) =>
    errorType === 'PreconditionFailed'
      ? 'This attempt forced no revision. If the reported state is temporary, retry. Otherwise abort, and run `cpr diagnose`.'
      : undefined,
};

const verify: RevisionStep = {
  id: 'verify',
  title: 'Verify that every master runs the new revision',
  text: ({ pins: params }) => ({
    sentence: `Verify that every master runs the new revision of ${operandName(params.operator)}`,
    proof: 'all of the plan’s success criteria hold for the soak time',
  }),
  verifies: true,
  advice: ({ pins: params }, errorType) =>
    errorType === 'ForcedRevisionStuck'
      ? 'Correct that error. The operator retries a failed installer within ten minutes. Retry this step after that, or abort. A retry only waits; it forces no other revision.'
      : `Check \`oc describe ${params.operator} cluster\` and \`cpr diagnose\`, then retry. A retry only waits; it forces no other revision.`,
};

export const revisionSteps: readonly RevisionStep[] = [forceRevision, verify];
