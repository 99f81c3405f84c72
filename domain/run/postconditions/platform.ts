import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import type { ClusterOperator, OperatorPods, StaticPodOperator } from '../../cluster/platform-view.ts';
import { existing, type Reading, valueOf } from '../../cluster/reading.ts';
import { listOf } from '../../text.ts';
import {
  evaluatePostconditions,
  faultOf,
  type Postcondition,
  type VerificationResult,
} from './postcondition.ts';

/**
 * Verifies that the platform operators are healthy after the node's recovery. Components that the cluster lacks are
 * skipped; unreadable ones count as failures. ClusterOperators in `unwellBefore` failed for other reasons and are
 * ignored.
 */
export function verifyPlatformOperators(
  observation: Observation,
  node: string,
  unwellBefore: readonly string[] = [],
): VerificationResult {
  const { masters, platform } = observation;
  const notReadyWorkers = workersNotReady(observation);
  const master = masters.find(({ name }) => name === node);
  return evaluatePostconditions([
    ...(master
      ? applicable(master.operatorPods, 'the guard and installer pods', podPostconditions)
      : [unreadable('the node', `${node} was not inspected`)]),
    ...applicable(platform.operators, 'the static-pod operators', (operators) =>
      operators.flatMap((operator) => operatorPostconditions(operator, node)),
    ),
    ...applicable(platform.clusterOperators, 'the ClusterOperators', (operators) => {
      const unhealthy = operators.filter(
        (operator) =>
          isUnsettled(operator) &&
          !unwellBefore.includes(operator.name) &&
          (notReadyWorkers.length === 0 || controlPlaneOperators.includes(operator.name)),
      );
      const faults = unhealthy.map(({ name, message }) => (message === '' ? name : `${name} (${message})`));
      const all =
        notReadyWorkers.length === 0 ? 'all ClusterOperators' : 'the control plane’s ClusterOperators';
      const which = unwellBefore.length === 0 ? all : `${all} except ${listOf(unwellBefore)}`;
      return [claim(`${which} are available, not progressing and not degraded`, faults)];
    }),
    ...applicable(platform.metal3, 'metal3', ({ available, desired, pods }) => {
      const stuck = pods
        .filter(({ terminating }) => terminating)
        .map(({ name }) => `${name} is being deleted`);
      const short = available < desired ? [`${available} of ${desired} pods are available`] : [];
      return [claim('metal3 is available', [...short, ...stuck])];
    }),
  ]);
}

/** Other operators have pods on worker nodes, and cannot stabilize while one of those needs its own recovery. */
const controlPlaneOperators = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

export function workersNotReady({ workers }: Observation): string[] {
  return (valueOf(workers) ?? []).filter(({ ready }) => ready !== 'True').map(({ name }) => name);
}

/** ClusterOperators that were unhealthy before the node failed, so its recovery cannot fix them. */
export function operatorsUnhealthyBeforeNode(
  { platform }: Pick<Observation, 'platform'>,
  { node }: MasterObservation,
): string[] {
  const { ready, readySince } = valueOf(node) ?? {};
  if (ready === 'True' || readySince === undefined) return [];
  return (existing(platform.clusterOperators) ?? [])
    .filter((operator) => isUnsettled(operator) && Date.parse(operator.since ?? '') < Date.parse(readySince))
    .map(({ name }) => name);
}

function isUnsettled({ available, degraded, progressing }: ClusterOperator): boolean {
  return !available || degraded || progressing;
}

/** Whether the cluster has platform operators. Assumed true if they could not be read. */
export function hasPlatform({ platform }: Pick<Observation, 'platform'>): boolean {
  return [platform.operators, platform.clusterOperators, platform.metal3].some(
    (reading) => !reading.known || reading.value !== 'none',
  );
}

function claim(what: string, faults: string[]): Postcondition {
  return { claim: what, fault: faultOf(faults) };
}

function unreadable(what: string, why: string): Postcondition {
  return {
    claim: `${what} could be checked`,
    fault: why,
    waiting: `for the status of ${what} (now: ${why})`,
  };
}

function applicable<T>(
  reading: Reading<T | 'none'>,
  what: string,
  evaluate: (value: T) => Postcondition[],
): Postcondition[] {
  if (!reading.known) return [unreadable(what, reading.why)];
  return reading.value === 'none' ? [] : evaluate(reading.value);
}

function podPostconditions({ guards, unacknowledged }: OperatorPods): Postcondition[] {
  const unready = guards.filter(({ ready }) => !ready).map(({ name }) => name);
  const waiting = unacknowledged.map(({ name, createdAt }) => `${name} since ${createdAt}`);
  return [
    claim('every guard pod on the node is ready', unready),
    claim('no installer pod on the node is waiting for the kubelet', waiting),
  ];
}

function operatorPostconditions(
  { kind, latestAvailableRevision, nodeStatuses, conditions }: StaticPodOperator,
  node: string,
): Postcondition[] {
  const degraded = conditions.filter(({ status }) => status !== 'False');
  const status = nodeStatuses.find(({ nodeName }) => nodeName === node);
  const isLatest = status?.currentRevision === latestAvailableRevision && status.targetRevision === 0;
  const revision = status
    ? `revision ${status.currentRevision} of ${latestAvailableRevision}, target ${status.targetRevision}`
    : `no status reported for ${node}`;
  return [
    claim(
      `${kind} is not degraded`,
      degraded.map(({ type, message }) => `${type} (${message})`),
    ),
    claim(`${kind} is at the latest revision on the node`, isLatest ? [] : [revision]),
  ];
}
