import type { HostChanges } from '../../domain/cluster/host/changes.ts';
import type { HostConfiguration } from '../../domain/cluster/host/configuration.ts';
import { components } from '../../domain/cluster/host/programs.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import { hasQuorum } from '../simulator/etcd/operator.ts';
import { etcdMasterIn, type EtcdModel, requireEtcd } from '../simulator/etcd/state.ts';
import { change, unchanged } from '../simulator/kubelet/actions.ts';
import { secondsAfter } from '../simulator/observations/kubelet.ts';
import {
  nodeIn,
  type SimulatedCluster,
  type SimulatedNode,
  type SimulatedScripts,
} from '../simulator/state.ts';

type Fault = NonNullable<SimulatedNode['misconfigured']>['fault'];
type ExitCause = Exclude<Fault, 'disabled'>;

const configFile = '/var/lib/kubelet/config.yaml';

const kubeletErrors: Record<ExitCause, string> = {
  swap: 'failed to run Kubelet: running with swap on is not supported, please disable swap or set --fail-swap-on flag to false',
  edit: `failed to load kubelet config file, path: ${configFile}, error: failed to decode: yaml: line 19: mapping values are not allowed in this context`,
};

/** Makes this a kubeadm cluster in which the master's kubelet exits at every start. */
export function misconfigureKubelet(cluster: SimulatedCluster, name: string, fault: ExitCause): void {
  cluster.platformName = 'kubeadm';
  Object.assign(nodeIn(cluster, name), { kubeletActive: false, misconfigured: { fault, isRepaired: false } });
}

/** The master has rebooted with its kubelet disabled, so none of its static pods runs. */
export function disableKubelet(cluster: EtcdModel, name: string): void {
  const misconfigured = { fault: 'disabled', isRepaired: false };
  Object.assign(nodeIn(cluster, name), { kubeletActive: false, misconfigured });
  syncStaticPods(cluster, name);
}

function syncStaticPods(cluster: EtcdModel, name: string): void {
  const node = nodeIn(cluster, name);
  node.apiServerHealthy = node.kubeletActive;
  etcdMasterIn(cluster, name).stopped = !node.kubeletActive;
  cluster.apiReachable = hasQuorum(cluster);
}

export function describeMisconfigurations({ masters, at }: Observation, cluster: SimulatedCluster): void {
  for (const { name, host, kubelet, programs } of masters) {
    const { misconfigured } = nodeIn(cluster, name);
    if (!misconfigured || misconfigured.isRepaired || !host?.known || !kubelet.known) continue;
    const { fault } = misconfigured;
    host.value.configuration = configurationWith(fault);
    if (fault === 'disabled') {
      Object.assign(host.value.units.kubelet, { activeState: 'inactive', subState: 'dead' });
      if (programs?.known) programs.value.containers = [];
      continue;
    }
    const state = { activeState: 'activating', subState: 'auto-restart', result: 'exit-code' };
    Object.assign(kubelet.value.unit, state);
    Object.assign(host.value.units.kubelet, state, {
      recentFailures: 9,
      lastExit: 'status=1/FAILURE',
      error: kubeletErrors[fault],
    });
    if (fault === 'edit') host.value.changes = editBefore(at);
  }
}

function configurationWith(fault: Fault): HostConfiguration {
  return {
    swap: fault === 'swap' ? ['/swap.img'] : [],
    kubelet: { unitFile: fault === 'disabled' ? 'disabled' : 'enabled', configFile },
    runtime: { unitFile: 'enabled' },
    missingState: [],
    hasState: true,
    manifestDirectory: '/etc/kubernetes/manifests',
    manifests: components.map((component) => ({
      path: `/etc/kubernetes/manifests/${component}.yaml`,
      component,
    })),
    files: { '/etc/fstab': 'f5'.repeat(32) },
  };
}

function editBefore(now: string): HostChanges {
  const facts = { versions: {} };
  const good = '60'.repeat(32);
  return {
    record: { state: 'present', generation: '1', at: secondsAfter(now, -20 * 86_400), facts },
    current: facts,
    packages: [],
    files: [
      {
        path: configFile,
        readBy: ['kubelet'],
        role: 'configuration',
        change: 'modified',
        at: secondsAfter(now, -9 * 86_400),
        sha256: 'ba'.repeat(32),
        isSymbolicLink: false,
        diff: ['-maxPods: 110', '+ maxPods: 250'],
        baseline: { origin: 'record', sha256: good, copy: `/simulated/${good}` },
      },
    ],
  };
}

function repairScript(sentence: string): SimulatedScripts[string] {
  return (cluster, { node: name, mode, action }) => {
    const node = nodeIn(cluster, name);
    const isRun = mode === 'run';
    if (node.kubeletActive === isRun) return unchanged('Nothing was left to do.');
    if (node.misconfigured) node.misconfigured.isRepaired = isRun;
    node.kubeletActive = isRun;
    return change(
      cluster,
      `${mode} ${action.step} ${name}`,
      `${name}: ${isRun ? sentence : 'undid the change'}`,
    );
  };
}

export const configurationScripts: SimulatedScripts = {
  'disable-swap.sh': repairScript('turned swap off, and restarted the kubelet'),
  'restore-files.sh': repairScript(`restored ${configFile}`),
  'start-units.sh': (cluster, input) => {
    const result = repairScript('started kubelet')(cluster, input);
    // A rollback stops the kubelet, but not its pods.
    if (input.mode === 'run') syncStaticPods(requireEtcd(cluster), input.node);
    return result;
  },
  'check-changes.sh': (_cluster, { node }) => ({
    changed: true,
    sentence: `${node}: the changes are still in place`,
  }),
};
