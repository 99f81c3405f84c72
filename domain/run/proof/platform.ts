import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import type { ClusterOperator, StaticPodOperator } from '../../cluster/platform-view.ts';
import { type Reading, valueOf } from '../../cluster/reading.ts';
import { listOf } from '../../text.ts';
import { type Claim, faultOf, prove, type Proved } from './claims.ts';

/**
 * Whether the platform's operators accept the node after its recovery. What the cluster does not have needs no proof; what could
 * not be read counts as a fault. ClusterOperators in `unwellBefore` have a reason of their own, and need not settle.
 */
export function provePlatform(
  observation: Observation,
  node: string,
  unwellBefore: readonly string[] = [],
): Proved {
  const { masters, platform } = observation;
  const away = workersNotReady(observation);
  const master = masters.find(({ name }) => name === node);
  return prove([
    ...(master ? ofPods(master.operatorPods) : [unread('the node', `${node} was not looked at`)]),
    ...applicable(platform.operators, 'the static-pod operators', (operators) =>
      operators.flatMap((operator) => ofOperator(operator, node)),
    ),
    ...applicable(platform.clusterOperators, 'the ClusterOperators', (operators) => {
      const unhealthy = operators.filter(
        (operator) =>
          isUnsettled(operator) &&
          !unwellBefore.includes(operator.name) &&
          (away.length === 0 || controlPlaneOperators.includes(operator.name)),
      );
      const says = unhealthy.map(({ name, message }) => (message === '' ? name : `${name} (${message})`));
      const all = away.length === 0 ? 'all ClusterOperators' : 'the control plane’s ClusterOperators';
      const which = unwellBefore.length === 0 ? all : `${all} except ${listOf(unwellBefore)}`;
      return [claim(`${which} are available, settled and not degraded`, says)];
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

/** The others have pods on workers, and cannot settle while a worker waits for a runbook of its own. */
const controlPlaneOperators = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

export function workersNotReady({ workers }: Observation): string[] {
  return ((workers && valueOf(workers)) ?? [])
    .filter(({ ready }) => ready !== 'True')
    .map(({ name }) => name);
}

/** ClusterOperators that were unwell before the node was: its recovery cannot settle them. */
export function unwellBeforeNode(
  { platform }: Pick<Observation, 'platform'>,
  { node }: MasterObservation,
): string[] {
  const { ready, readySince } = valueOf(node) ?? {};
  if (ready === 'True' || readySince === undefined) return [];
  const operators = valueOf(platform.clusterOperators) ?? 'none';
  if (operators === 'none') return [];
  return operators
    .filter((operator) => isUnsettled(operator) && Date.parse(operator.since ?? '') < Date.parse(readySince))
    .map(({ name }) => name);
}

function isUnsettled({ available, degraded, progressing }: ClusterOperator): boolean {
  return !available || degraded || progressing;
}

/** Whether the cluster has such operators; if that could not be read, it may have some. */
export function hasPlatform({ platform }: Pick<Observation, 'platform'>): boolean {
  return [platform.operators, platform.clusterOperators, platform.metal3].some(
    (reading) => !reading.known || reading.value !== 'none',
  );
}

function claim(what: string, faults: string[]): Claim {
  return { claim: what, fault: faultOf(faults) };
}

function unread(what: string, why: string): Claim {
  return { claim: `${what} could be asked`, fault: why };
}

function applicable<T>(reading: Reading<T | 'none'>, what: string, judge: (value: T) => Claim[]): Claim[] {
  if (!reading.known) return [unread(what, reading.why)];
  return reading.value === 'none' ? [] : judge(reading.value);
}

function ofPods(reading: Observation['masters'][number]['operatorPods']): Claim[] {
  if (!reading.known) return [unread('guards and installers', reading.why)];
  const { guards, unacknowledged } = reading.value;
  return [
    claim(
      'every guard pod on it is ready',
      guards.filter(({ ready }) => !ready).map(({ name }) => name),
    ),
    claim(
      'no installer pod waits there unacknowledged',
      unacknowledged.map(({ name, createdAt }) => `${name} since ${createdAt}`),
    ),
  ];
}

function ofOperator(
  { kind, latestAvailableRevision, nodeStatuses, conditions }: StaticPodOperator,
  node: string,
): Claim[] {
  const degraded = conditions.filter(({ status }) => status !== 'False');
  const status = nodeStatuses.find(({ nodeName }) => nodeName === node);
  const behind =
    status === undefined
      ? [`it says nothing of ${node}`]
      : status.currentRevision === latestAvailableRevision && status.targetRevision === 0
        ? []
        : [
            `revision ${status.currentRevision} of ${latestAvailableRevision}, target ${status.targetRevision}`,
          ];
  return [
    claim(
      `${kind} is not degraded`,
      degraded.map(({ type, message }) => `${type} (${message})`),
    ),
    claim(`${kind} is at its newest revision there`, behind),
  ];
}
