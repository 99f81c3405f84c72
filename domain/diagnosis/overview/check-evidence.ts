import type { LeaderLease } from '../../cluster/functions.ts';
import { componentOfPod, components } from '../../cluster/host/programs.ts';
import { isLeaseFresh } from '../../cluster/kubelet/identity.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { known, type Reading, unknown, valueOf } from '../../cluster/reading.ts';
import { describeMissingPrograms } from '../../platform/missing-programs.ts';
import { mainContainerOf } from '../programs.ts';
import { operatorNames } from './impact.ts';

/** What each check needs in order to pass. The absence of a finding is not enough. */

/**
 * `isInsufficient`: the value was read, but does not show that the part works. `isEssential`: the cluster cannot be
 * reported as healthy while this reading is unknown.
 */
type Readings = ((Reading<unknown> & { isInsufficient?: true; isEssential?: true }) | undefined)[];
export type Needs = (observation: Observation) => Readings;

export function onMasters(pick: (master: MasterObservation, observation: Observation) => Readings): Needs {
  return (observation) =>
    observation.masters.length === 0
      ? [undefined]
      : observation.masters.flatMap((master) => pick(master, observation));
}

/** Known only if the reading is known and contains the required evidence. */
function having<T>(
  reading: Reading<T> | undefined,
  has: (value: T) => unknown,
  otherwise: string,
): Readings[number] {
  return reading?.known && !has(reading.value)
    ? { ...unknown(otherwise, reading.source), isInsufficient: true }
    : reading;
}

function hasEtcdPods({ installation }: Observation): boolean {
  return !installation?.externalEtcd;
}

/** An archive has no host state, but its Nodes have the kubelet's pressure conditions. */
function pressureOn({ node }: MasterObservation): Readings[number] {
  return having(node, ({ pressure, ready }) => pressure && ready !== 'Unknown', 'not reported');
}

export const disks = onMasters((master) => [
  having(
    master.host,
    ({ fileSystems, hasUnmeasuredDisk }) => fileSystems.length > 0 && !hasUnmeasuredDisk,
    `not measured on ${master.name}`,
  ) ?? pressureOn(master),
]);

export const memory = onMasters((master) => [
  having(master.host, (host) => host.memory && !host.hasUnknownPressure, `not measured on ${master.name}`) ??
    pressureOn(master),
]);

export const kubelets = onMasters(({ name, node, kubelet, host }, { origin }) => [
  having(node, ({ ready }) => ready === 'True', `${name} is not Ready`),
  ...(origin
    ? []
    : [
        kubelet,
        having(
          host,
          ({ units }) => units.runtime.activeState === 'active',
          `no running container runtime was identified on ${name}`,
        ),
      ]),
]);

export const staticPods = onMasters((master, observation) => {
  const expected = components.filter((component) =>
    component === 'etcd' ? hasEtcdPods(observation) : !valueOf(master.node)?.isArbiter,
  );
  if (observation.origin && !valueOf(master.programs)?.containers) return [undefined];
  const missing = observation.installation?.missingPrograms?.find(({ node }) => node === master.name);
  if (missing) return [unknown(describeMissingPrograms([missing]), missing.source)];
  return [
    having(master.programs, ({ containers }) => containers, 'no containers are listed'),
    having(
      master.programs,
      ({ hasUnreadLogs }) => !hasUnreadLogs,
      `logs could not be read on ${master.name}`,
    ),
    ...expected.map((component) =>
      having(
        master.programs,
        () => mainContainerOf(master, component)?.running,
        `${component} was not seen running`,
      ),
    ),
    ...(observation.origin ? [] : unreadyPods(master)),
  ];
});

/**
 * For its first minute, a pod with a failing probe cannot be told from one that is starting, so the check is unknown.
 * After that, the pod is reported as a finding.
 */
function unreadyPods({ name: node, mirrorPods }: MasterObservation): Readings {
  const pod = valueOf(mirrorPods)?.find(({ name, ready }) => !ready && componentOfPod(name, node));
  return pod ? [{ ...unknown(`${pod.name} is not ready yet`, mirrorPods.source), isEssential: true }] : [];
}

export const connections = onMasters(({ name, host, node, podLogs }, observation) => {
  const hasPeers = observation.masters.length > 1 && hasEtcdPods(observation);
  // An arbiter has no API server to connect to.
  const isArbiter = (to: string) =>
    observation.masters.some((one) => one.name === to && valueOf(one.node)?.isArbiter);
  return [
    having(host, (own) => !hasPeers || own.connections.length > 0, 'etcd listed no peers'),
    having(
      host,
      (own) => own.connections.every(({ to, failure }) => !failure || isArbiter(to)),
      `a probe from ${name} failed`,
    ),
    ...(valueOf(node)?.isArbiter ? [] : [having(podLogs, ({ healthy }) => healthy, `no logs from ${name}`)]),
  ];
});

export const certificates: Needs = (observation) =>
  observation.origin
    ? [having(observation.functions?.certificates, ({ length }) => length, 'none were found')]
    : onMasters(({ host }) => [having(host, (own) => own.certificates.length, 'none were found')])(
        observation,
      );

export const etcd = onMasters((master, { origin }) => {
  const isHealthy = (reading: MasterObservation['etcd'] | undefined) =>
    having(reading, ({ healthy }) => healthy, `not healthy on ${master.name}`);
  return [isHealthy(master.etcd), ...(origin ? [] : [isHealthy(master.member?.read), master.member?.alarms])];
});

/** A member stays in the list after its machine is gone, so each master's member must also identify itself. */
export const etcdMembers = onMasters(({ name, member }, { masters }) => {
  const list = masters.find((one) => one.member?.members.known)?.member?.members;
  const isVoter = (memberId: string) => valueOf(list)?.some(({ id, learner }) => id === memberId && !learner);
  return [
    having(list, ({ length }) => length <= masters.length, 'there are more members than masters'),
    having(member?.self, ({ memberId }) => isVoter(memberId), `${name} is not a voting member`),
  ];
});

/** A test write is the most current evidence. If none could be made, a recently renewed Lease is used instead. */
export const apiWrites: Needs = ({ masters, signer }) => {
  const outcomes = masters.map(({ host }) => valueOf(host)?.write?.outcome);
  if (outcomes.includes('works')) return [known(true, 'a test write')];
  if (outcomes.includes('timed out')) return [unknown('a test write timed out', '')];
  return [
    masters.some(renewsLease)
      ? known(true, 'node Leases')
      : having(signer, ({ alive }) => alive, 'no Lease was renewed recently'),
  ];
};

function renewsLease({ node, kubelet }: MasterObservation): boolean {
  return kubelet.known && isLeaseFresh(valueOf(node)?.leaseRenewedAt, kubelet.value.nodeTime);
}

export function leaderIn(lease: Reading<LeaderLease> | undefined): Readings {
  return [
    having(
      lease,
      ({ leaseHolder, leaseRenewedAt }) => leaseHolder && leaseRenewedAt,
      'its Lease shows no leader',
    ),
  ];
}

export const admission: Needs = ({ masters }) => [
  masters.find(admitsPods)?.host ?? having(masters[0]?.host, () => false, 'no dry run was admitted'),
];

function admitsPods({ host }: MasterObservation): boolean {
  return valueOf(host)?.admission.some(({ outcome }) => outcome === 'admitted') === true;
}

/** `oc adm inspect` collects only the operators that it was asked for. */
export const operators: Needs = ({ platform: { clusterOperators }, origin }) => [
  ...(origin ? Object.values(operatorNames) : []).map((wanted) =>
    having(
      clusterOperators,
      (all) => all !== 'none' && all.some(({ name }) => name === wanted),
      `${wanted} is not in the archive`,
    ),
  ),
  having(
    clusterOperators,
    (all) => all === 'none' || all.every(({ available, degraded }) => available && !degraded),
    'some are degraded or unavailable',
  ),
];
