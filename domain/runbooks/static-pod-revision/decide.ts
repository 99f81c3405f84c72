import { evidenceFrom, existing, factOf } from '../../cluster/reading.ts';
import {
  describeStuck,
  operandName,
  revisionFacts,
  type StuckRevision,
  stuckRevisions,
} from '../../diagnosis/revisions.ts';
import { onPlatform } from '../../platform/index.ts';
import type { DecisionInput } from '../../run/runbook.ts';
import { pinStepScripts, planSteps } from '../../run/step.ts';
import { type Decision, propose, type Refuse } from '../../run/verdict.ts';
import { asSentence } from '../../text.ts';
import type { RevisionParameters, RevisionPlan } from './parameters.ts';
import { checkRollouts, checkStuckRevision, evidenceOf, mastersWithOperands } from './preflight.ts';
import { refuse, refuseFor } from './refusals.ts';
import { impactOf, revisionSteps } from './steps.ts';

/**
 * Decides whether to force a new revision. If several are stuck, each run repairs one. The first failed check
 * determines the refusal:
 *
 * 1. The operators can be read (`EvidenceIncomplete`), and a revision is stuck (`NoRevisionStuck`, `RollOutInProgress`).
 * 2. Its operator is managed (`OperatorUnmanaged`), cpr has not forced a revision in vain (`RevisionAlreadyForced`),
 *    and there are several masters (`TopologyNotSupported`).
 * 3. Nothing else restarts pods (`UpgradeInProgress`, `MachineConfigRollOut`, `RollOutInProgress`).
 * 4. The stuck master works otherwise (`MasterCannotInstall`), and the others are in the inventory and healthy
 *    (`OtherMasterUnknown`, `OtherMasterUnhealthy`).
 */
export function decideStaticPodRevision(input: DecisionInput): Decision<RevisionPlan> {
  const { observation, request } = input;
  const { operators } = observation.platform;
  const { node } = request;
  if (node !== undefined && !observation.masters.some(({ name }) => name === node))
    return refuse('UnknownNode', `${node} is not a master of ${observation.cluster}`, []);
  if (!operators.known)
    return refuse('EvidenceIncomplete', 'could not read the operators', [
      factOf(operators, 'Operators', () => ''),
    ]);
  const verdicts = stuckRevisions(observation)
    .filter(({ status }) => node === undefined || status.nodeName === node)
    .map((stuck) => evaluate(stuck, input));
  return verdicts.find(({ kind }) => kind === 'proceed') ?? verdicts[0] ?? nothingStuck(input);
}

function nothingStuck({ observation, request }: DecisionInput): Refuse {
  const rollout = checkRollouts({ observation });
  if (rollout) return refuseFor(rollout);
  const { operators } = observation.platform;
  const where = request.node === undefined ? `in ${observation.cluster}` : `on ${request.node}`;
  return refuse(
    'NoRevisionStuck',
    `no revision of the API server, the controller manager or the scheduler is stuck ${where}`,
    evidenceFrom(operators.source, (existing(operators) ?? []).flatMap(revisionFacts)),
  );
}

function evaluate(stuck: StuckRevision, input: DecisionInput): Decision<RevisionPlan> {
  const { observation, runId, scripts } = input;
  const failure = checkStuckRevision({ observation, stuck });
  if (failure) return refuseFor(failure);
  const masters = mastersWithOperands(observation).map(({ name }) => name);
  const params: RevisionParameters = {
    ...onPlatform(observation),
    runId,
    scripts: pinStepScripts(scripts, revisionSteps),
    operator: stuck.operator.kind,
    revision: stuck.operator.latestAvailableRevision,
    node: stuck.status.nodeName,
    // The checks have shown that other masters exist, and that their API servers are healthy.
    executor: masters.find((name) => name !== stuck.status.nodeName)!,
    masters,
  };
  // The error and the number of failures change with every retry, so they are evidence and not part of the plan.
  const plan = planRevision(observation.cluster, params, asSentence(describeStuck(stuck)));
  return propose(plan, evidenceOf({ observation, stuck }));
}

function planRevision(cluster: string, params: RevisionParameters, because: string): RevisionPlan {
  const operand = operandName(params.operator);
  return {
    runbook: 'StaticPodRevision',
    cluster,
    target: params.node,
    because,
    steps: planSteps(revisionSteps, { cluster, pins: params }, params.node),
    proof: [
      `the operator has created a revision after ${params.revision}`,
      `${operand} runs that revision and is ready on every master`,
    ],
    residualRisk: [
      impactOf(params),
      'The new revision has the same configuration as the stuck one. If it gets stuck too, cpr does not force another.',
    ],
    pins: params,
  };
}
