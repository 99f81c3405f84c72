import type { Component } from '../../cluster/host/programs.ts';
import { classify, isReached } from '../../cluster/kubelet/classification/classify.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { failedWith, valueOf } from '../../cluster/reading.ts';
import type { ObservedMember } from '../definition.ts';
import type { Finding, FindingCode } from '../finding.ts';
import { dataFaultOf, lacksLeader } from '../findings/etcd/members.ts';
import { faultOf, isUnitCrashLooping, respondsLocally, unitOf } from '../programs.ts';

export type Part = 'node' | 'kubelet' | 'etcd' | 'apiServer' | 'controllerManager' | 'scheduler';

/** `running`: it responds, but without the API nothing shows that it works. `none`: not on this master. */
export type PartState =
  | 'healthy'
  | 'running'
  | 'degraded'
  | 'learner'
  | 'failing'
  | 'stopped'
  | 'not ready'
  | 'unreachable'
  | 'no leader'
  | 'no data'
  | 'corrupt'
  | 'full'
  | 'unknown'
  | 'none';

/** `member`: undefined if etcd does not run on the masters. */
export function statesOf(
  master: MasterObservation,
  member: ObservedMember | undefined,
  observation: Observation,
  findings: readonly Finding[],
): Record<Part, PartState> {
  const codes = findings
    .filter(({ node = master.name, severity }) => node === master.name && severity !== 'info')
    .map(({ code }) => code);
  const unlessFound = (state: PartState, faults: FindingCode[]) =>
    state === 'healthy' && faults.some((code) => codes.includes(code)) ? 'degraded' : state;
  const controller = (component: Component) => {
    const state = componentState(master, component);
    return state === 'healthy' && !observation.api.known ? 'running' : state;
  };
  return {
    node: unlessFound(nodeState(master), hostFaults),
    kubelet: kubeletState(master, observation),
    etcd: member ? unlessFound(memberState(member), etcdFaults) : 'none',
    apiServer: unlessFound(componentState(master, 'kube-apiserver'), ['ApiRequestsFailing']),
    controllerManager: unlessFound(controller('kube-controller-manager'), ['SignerDown']),
    scheduler: unlessFound(controller('kube-scheduler'), ['SchedulerDown']),
  };
}

// Faults that the part's own probe does not show.
const hostFaults: FindingCode[] = [
  'DiskFull',
  'DiskReadOnly',
  'NodeUnderPressure',
  'ClockSkew',
  'ContainerRuntimeFailing',
  'ContainerRuntimeHung',
  'NodeStatusStale',
];
const etcdFaults: FindingCode[] = ['EtcdDiskSlow', 'EtcdSplit', 'EtcdStartedEmpty', 'EtcdDataInconsistent'];

function nodeState(master: MasterObservation): PartState {
  const { node, kubelet } = master;
  if (!kubelet.known && !isReached(master) && !failedWith(kubelet, 'TimedOut')) return 'unreachable';
  if (!node.known) return 'unknown';
  return node.value.ready === 'True' ? 'healthy' : 'not ready';
}

const kubeletStates = {
  healthy: 'healthy',
  latent: 'degraded',
  lost: 'failing',
  ailing: 'failing',
  stopped: 'stopped',
} as const;

function kubeletState(master: MasterObservation, observation: Observation): PartState {
  if (isUnitCrashLooping(unitOf(master, 'kubelet'), master)) return 'failing';
  const { standing } = classify(master, observation);
  if (standing !== 'unknown') return kubeletStates[standing];
  return valueOf(master.kubelet)?.healthz === 'answers' ? 'running' : 'unknown';
}

function memberState(member: ObservedMember): PartState {
  const { view } = member;
  const { cause } = dataFaultOf(member) ?? {};
  if (cause) return cause === 'data-lost' ? 'no data' : 'corrupt';
  if (lacksLeader(member)) return 'no leader';
  if (valueOf(view?.alarms)?.some(({ type }) => type === 'NOSPACE')) return 'full';
  if (valueOf(view?.status)?.learner) return 'learner';
  return probedState(member);
}

function probedState({ view, health }: ObservedMember): PartState {
  const probes = [valueOf(health), valueOf(view?.read)].flatMap((probe) => probe ?? []);
  if (probes.length === 0) return 'unknown';
  return probes.every(({ healthy }) => healthy) ? 'healthy' : 'failing';
}

function componentState(master: MasterObservation, component: Component): PartState {
  if (valueOf(master.node)?.isArbiter) return 'none';
  const responds = respondsLocally(master, component);
  if (responds === false || faultOf(master, component) !== undefined) return 'failing';
  return responds ? 'healthy' : 'unknown';
}
