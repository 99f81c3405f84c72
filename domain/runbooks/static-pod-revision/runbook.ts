import { operandName } from '../../diagnosis/revisions.ts';
import { defineRunbook } from '../../run/define-runbook.ts';
import { checkApiReachable } from '../../run/preflight/observation.ts';
import { decideStaticPodRevision } from './decide.ts';
import { revisionRefusals } from './refusals.ts';
import { impactOf, revisionSteps } from './steps.ts';

/**
 * Forces one new revision if the rollout of the API server, the controller manager or the scheduler is stuck on
 * OpenShift. The operator does the rest: it abandons the stuck installer, and updates one master at a time.
 */
export const staticPodRevision = defineRunbook({
  name: 'StaticPodRevision',
  title: 'Force a static pod revision',
  purpose:
    'forces one new revision of the API server, the controller manager or the scheduler, which restarts it on one master at a time',
  refusals: revisionRefusals,
  healthyRefusal: 'NoRevisionStuck',
  preflight: [checkApiReachable],
  decide: decideStaticPodRevision,
  steps: revisionSteps,
  summary: ({ because, pins: params }) => {
    const operand = operandName(params.operator);
    return {
      title: `a revision of ${operand} was stuck on ${params.node}`,
      problem: `${because} Until it is installed there, the operator cannot continue the rollout.`,
      plan: 'Force one new revision, and wait until every master runs it.',
      done: 'Forced one new revision, which every master now runs.',
      impact: impactOf(params),
      success: `Recovered when ${operand} is ready at the new revision on every master.`,
      afterwards: 'Find out why the revision was stuck, or a later one may get stuck too.',
    };
  },
  achieved: ({ pins: params }) => ({
    sentence: `Every master runs the new revision of ${operandName(params.operator)}.`,
  }),
});
