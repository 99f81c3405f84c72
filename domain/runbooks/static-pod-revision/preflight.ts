import { healthFact } from '../../cluster/health-fact.ts';
import { classify } from '../../cluster/kubelet/classification/classify.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import type { StaticPodOperator } from '../../cluster/platform-view.ts';
import { type Evidence, evidenceFrom, existing, factOf, valueOf } from '../../cluster/reading.ts';
import { operatorNames } from '../../diagnosis/overview/impact.ts';
import {
  describeStuck,
  isForcedRevisionPending,
  operandName,
  operandOn,
  revisionFacts,
  type StuckRevision,
  stuckRevisionOf,
  stuckRevisions,
} from '../../diagnosis/revisions.ts';
import { checkOtherMasters, checkRemediators } from '../../run/preflight/masters.ts';
import { checkUpdates } from '../../run/preflight/updates.ts';
import { firstPreflightFailure, preflightFailure } from '../../run/refusals.ts';
import { listOf } from '../../text.ts';
import type { RevisionParameters } from './parameters.ts';
import type { RevisionPreflightFailure } from './refusals.ts';

type CheckResult = RevisionPreflightFailure | undefined;

interface Situation {
  observation: Observation;
  stuck: StuckRevision;
}

/** Whether a new revision may be forced. The checks are listed at `decideStaticPodRevision`. */
export function checkStuckRevision(situation: Situation): CheckResult {
  return firstPreflightFailure(situation, [
    checkOperator,
    checkPlatform,
    checkInventory,
    checkRollouts,
    checkMasters,
  ]);
}

/** Repeats the checks for an approved plan. Returns why the revision must not be forced now. */
export function checkBeforeForcing(observation: Observation, params: RevisionParameters): string | undefined {
  const { operators } = observation.platform;
  if (!operators.known) return `could not read the operators: ${operators.why}`;
  const stuck = stuckRevisions(observation).find(({ operator }) => operator.kind === params.operator);
  if (stuck?.operator.latestAvailableRevision !== params.revision || stuck.status.nodeName !== params.node)
    return `revision ${params.revision} of ${operandName(params.operator)} is no longer stuck on ${params.node}`;
  return checkStuckRevision({ observation, stuck })?.because;
}

export function evidenceOf({ observation, stuck }: Situation): Evidence[] {
  return evidenceFrom(observation.platform.operators.source, [
    ...stuck.errors,
    ...revisionFacts(stuck.operator),
  ]);
}

/** An arbiter runs only etcd. */
export function mastersWithOperands({ masters }: Observation): MasterObservation[] {
  return masters.filter(({ node }) => !valueOf(node)?.isArbiter);
}

function checkOperator(situation: Situation): CheckResult {
  const { operator } = situation.stuck;
  const { kind, managementState = 'not set', forceRedeploymentReason } = operator;
  const withSpec = (fact: string) => [
    { fact, source: situation.observation.platform.operators.source },
    ...evidenceOf(situation),
  ];
  if (managementState !== 'Managed') {
    const because = `the ${operatorNames[kind]} operator is not set to Managed, so it may install no revision`;
    return preflightFailure('OperatorUnmanaged', because, withSpec(`managementState: ${managementState}`));
  }
  if (isForcedRevisionPending(operator)) {
    const because = `cpr has already forced a new revision, but ${describeStuck(situation.stuck)}`;
    const evidence = withSpec(`forceRedeploymentReason: ${forceRedeploymentReason}`);
    return preflightFailure('RevisionAlreadyForced', because, evidence);
  }
  if (operator.nodeStatuses.length > 1) return undefined;
  const because = `${operandName(kind)} runs on a single master, so nothing would replace it during the rollout`;
  return preflightFailure('TopologyNotSupported', because, evidenceOf(situation));
}

function checkPlatform({ observation: { platform } }: Situation): CheckResult {
  const { version, pools } = platform;
  if (version?.known && pools?.known) return checkUpdates({ version, pools });
  const evidence = [
    ...(version?.known === false ? [factOf(version, 'ClusterVersion', () => '')] : []),
    ...(pools?.known === false ? [factOf(pools, 'MachineConfigPools', () => '')] : []),
  ];
  return preflightFailure(
    'EvidenceIncomplete',
    'could not determine whether an update is in progress',
    evidence,
  );
}

/** The revision would also restart the pod on a master that cpr has not checked. */
function checkInventory(situation: Situation): CheckResult {
  const listed = mastersWithOperands(situation.observation).map(({ name }) => name);
  const managed = situation.stuck.operator.nodeStatuses.map(({ nodeName }) => nodeName);
  if (listed.toSorted().join() === managed.toSorted().join()) return undefined;
  const because = `the operator manages ${listOf(managed)}, but the inventory lists ${listOf(listed)}`;
  return preflightFailure('OtherMasterUnknown', because, evidenceOf(situation));
}

/** A rollout that makes progress restarts pods, possibly on another master. One that is stuck too restarts nothing. */
export function checkRollouts({ observation }: Pick<Situation, 'observation'>): CheckResult {
  const { operators } = observation.platform;
  const moving = existing(operators)?.find((operator) => isRollingOut(operator, observation));
  if (!moving) return undefined;
  const because = `revision ${moving.latestAvailableRevision} of ${operandName(moving.kind)} is being installed`;
  return preflightFailure(
    'RollOutInProgress',
    because,
    evidenceFrom(operators.source, revisionFacts(moving)),
  );
}

function isRollingOut(operator: StaticPodOperator, observation: Observation): boolean {
  const stuck = stuckRevisionOf(operator, observation);
  return operator.nodeStatuses.some((status) =>
    stuck
      ? status !== stuck.status && status.targetRevision !== 0
      : status.currentRevision !== operator.latestAvailableRevision,
  );
}

function checkMasters({ observation, stuck: { operator, status } }: Situation): CheckResult {
  const masters = mastersWithOperands(observation);
  // `checkInventory` has found it.
  const target = masters.find(({ name }) => name === status.nodeName)!;
  const classes = observation.masters.map((master) => classify(master, observation));
  return (
    checkKubelet(target, observation, 'MasterCannotInstall') ??
    checkOtherComponents(target, operator) ??
    firstPreflightFailure({ observation, target, classes }, [checkOtherMasters, checkRemediators]) ??
    masters
      .filter((master) => master !== target)
      .map(
        (other) => checkKubelet(other, observation, 'OtherMasterUnhealthy') ?? checkOperand(other, operator),
      )
      .find(Boolean)
  );
}

/** The kubelet runs the installer and replaces the pod. If it is broken, the status of its pods is stale too. */
function checkKubelet(
  master: MasterObservation,
  observation: Observation,
  reason: 'MasterCannotInstall' | 'OtherMasterUnhealthy',
): CheckResult {
  const { name, node, kubelet } = master;
  const { standing, evidence } = classify(master, observation);
  const facts = [factOf(node, `Node ${name}`, ({ ready }) => `Ready=${ready}`), ...evidence];
  if (node.known && node.value.ready !== 'True')
    return preflightFailure(reason, `${name} is not Ready, so it cannot install a revision`, facts);
  if (!node.known || !kubelet.known || standing === 'unknown')
    return preflightFailure(
      'EvidenceIncomplete',
      `could not determine whether the kubelet on ${name} works`,
      facts,
    );
  const { healthz, runtime } = kubelet.value;
  if (['healthy', 'latent'].includes(standing) && healthz !== 'silent' && runtime !== 'silent')
    return undefined;
  return preflightFailure(reason, `the kubelet or the container runtime on ${name} is not working`, facts);
}

/** Only the stuck component may be down on its master. */
function checkOtherComponents(
  { name, etcd, apiServer }: MasterObservation,
  { kind }: StaticPodOperator,
): CheckResult {
  const others = {
    'the etcd member': etcd,
    ...(kind !== 'kubeapiserver' && { 'the API server': apiServer }),
  };
  const [what, reading] = Object.entries(others).find(([, one]) => !valueOf(one)?.healthy) ?? [];
  if (!reading) return undefined;
  const where = `${what} on ${name}`;
  return preflightFailure('MasterCannotInstall', `${where} is not known to be healthy`, [
    healthFact(where, reading),
  ]);
}

function checkOperand(master: MasterObservation, { kind }: StaticPodOperator): CheckResult {
  const pod = operandOn(master, kind);
  if (pod?.ready && !pod.terminating) return undefined;
  const where = `${operandName(kind)} on ${master.name}`;
  const state = pod ? `${pod.phase}, ${pod.terminating ? 'terminating' : 'not ready'}` : 'missing';
  return preflightFailure(
    master.mirrorPods.known ? 'OtherMasterUnhealthy' : 'OtherMasterUnknown',
    `${where} is not known to be ready; a revision is forced only while it is ready on all other masters`,
    [factOf(master.mirrorPods, `the pod of ${where}`, () => state)],
  );
}
