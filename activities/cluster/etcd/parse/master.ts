import type {
  ContainerState,
  EtcdPod,
  MasterMachine,
  MasterNode,
} from '../../../../domain/cluster/etcd/observation.ts';
import { redact, verbatim } from '../../../common/redact.ts';
import type { Values } from '../../../connections/node/script-values.ts';
import type {
  Address,
  ContainerStatus,
  LeaseObject,
  NodeObject,
} from '../../../connections/objects/objects.ts';
import type { EtcdPodObject, MachineObject } from '../../../connections/objects/platform-objects.ts';
import { conditionOf } from '../../control-plane/parse/objects.ts';

export function parseNode({ metadata = {}, status = {} }: NodeObject): MasterNode {
  const ready = conditionOf(status.conditions, 'Ready');
  return {
    uid: verbatim(metadata.uid ?? '', 80),
    ready: ready?.status === 'True' || ready?.status === 'False' ? ready.status : 'Unknown',
    readyReason: redact(ready?.reason ?? '', 100),
    internalIps: internalIps(status.addresses),
  };
}

export function internalIps(addresses: Address[] = []): string[] {
  return addresses
    .filter(({ type, address }) => type === 'InternalIP' && address !== undefined)
    .map(({ address = '' }) => verbatim(address, 60));
}

export function isEtcdHook({ name, owner }: { name?: string; owner?: string }): boolean {
  return name === 'EtcdQuorumOperator' && owner === 'clusteroperator/etcd';
}

const machineAnnotation = 'machine.openshift.io/machine';

/** The node's Machine, found through the Machine's status or the node's annotation. Throws if several match. */
export function parseMachine(
  machines: MachineObject[],
  node: { name: string; annotations?: Record<string, string> | undefined },
): MasterMachine {
  const named = node.annotations?.[machineAnnotation]?.split('/').at(-1);
  const own = machines.filter(
    ({ metadata, status }) =>
      status?.nodeRef?.name === node.name || (named !== undefined && metadata?.name === named),
  );
  const [machine, ...more] = own;
  if (more.length > 0) throw new Error(`${own.length} Machines claim ${node.name}`);
  if (!machine) return { state: 'none' };
  const { metadata = {}, spec = {}, status = {} } = machine;
  return {
    state: 'present',
    name: verbatim(metadata.name ?? '', 253),
    phase: redact(status.phase ?? '', 40),
    addresses: internalIps(status.addresses),
    deleting: metadata.deletionTimestamp !== undefined,
    quorumHook: (spec.lifecycleHooks?.preDrain ?? []).some(isEtcdHook),
  };
}

export function parseEtcdPod(pods: EtcdPodObject[], node: string): EtcdPod {
  const pod = pods.find(({ metadata }) => metadata?.name === `etcd-${node}`);
  if (!pod) return { state: 'absent' };
  const { metadata = {}, spec = {}, status = {} } = pod;
  return {
    state: 'present',
    uid: verbatim(metadata.uid ?? '', 80),
    revision: revisionOf(metadata.labels?.['revision']),
    env: addressVariables(spec),
    podIps: (status.podIPs ?? []).map(({ ip = '' }) => verbatim(ip, 60)),
    containers: [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])].map(stateOf),
    terminating: metadata.deletionTimestamp !== undefined,
  };
}

/** Zero without a label, as on plain Kubernetes. */
function revisionOf(label: string | undefined): number {
  const revision = Number(label ?? '0');
  return Number.isSafeInteger(revision) && revision >= 0 ? revision : 0;
}

function addressVariables({ containers = [] }: NonNullable<EtcdPodObject['spec']>): Record<string, string> {
  const etcd = containers.find(({ name }) => name === 'etcd');
  const written = (etcd?.env ?? []).flatMap(({ name = '', value }): [string, string][] =>
    value !== undefined && isAddressVariable(name) ? [[verbatim(name, 300), verbatim(value, 2000)]] : [],
  );
  return Object.fromEntries(written);
}

function isAddressVariable(name: string): boolean {
  return name === 'ALL_ETCD_ENDPOINTS' || /^NODE_.+_(IP|ETCD_URL_HOST)$/.test(name);
}

function stateOf({ name = '', ready, restartCount, state = {}, lastState }: ContainerStatus): ContainerState {
  const ended = state.terminated ?? lastState?.terminated;
  return {
    name: verbatim(name, 80),
    ready: ready === true,
    ...phaseOf(state),
    restarts: restartCount ?? 0,
    ...(ended && {
      lastTermination: {
        exitCode: ended.exitCode ?? -1,
        reason: redact(ended.reason ?? '', 80),
        message: redact(ended.message ?? '', 300),
      },
    }),
  };
}

function phaseOf({
  running,
  terminated,
  waiting,
}: NonNullable<ContainerStatus['state']>): Pick<ContainerState, 'state' | 'reason'> {
  if (running) return { state: 'running', reason: '' };
  if (terminated) return { state: 'terminated', reason: redact(terminated.reason ?? '', 80) };
  return { state: 'waiting', reason: redact(waiting?.reason ?? '', 80) };
}

/** Kubernetes' default. Kubelets renew their lease every ten seconds. */
const leaseSeconds = 40;

/**
 * A recently renewed node lease shows that the kubelet authenticates, because only the node's identity or a more
 * privileged one can renew it. `nowMs` is the API server's time.
 */
export function parseKubeletLease(
  lease: LeaseObject | undefined,
  nowMs: number,
): { authenticates: boolean; detail: string } {
  const renewedMs = Date.parse(lease?.spec?.renewTime ?? '');
  if (Number.isNaN(renewedMs)) return { authenticates: false, detail: 'no node lease' };
  const age = Math.max(0, Math.round((nowMs - renewedMs) / 1000));
  const detail = `lease renewed ${age} s ago`;
  return { authenticates: age <= (lease?.spec?.leaseDurationSeconds ?? leaseSeconds), detail };
}

/** The etcd pod according to the node's container runtime. `containers`: name, state, ID and restarts, newest first. */
export function parsePodOnNode({ containers = '', lastExit }: Values, ready: boolean): EtcdPod {
  const [name, state, , restarts] = containers.split('\n', 1)[0]!.split('\t');
  if (name !== 'etcd') return { state: 'absent' };
  const [, exitCode, reason = ''] = /^(\d+) (\w*)/.exec(lastExit ?? '') ?? [];
  const container: ContainerState = {
    name,
    ready,
    state: state === 'CONTAINER_RUNNING' ? 'running' : 'terminated',
    reason: '',
    restarts: Number(restarts) || 0,
    ...(exitCode && { lastTermination: { exitCode: Number(exitCode), reason, message: '' } }),
  };
  return {
    state: 'present',
    uid: '',
    revision: 0,
    env: {},
    podIps: [],
    containers: [container],
    terminating: false,
  };
}
