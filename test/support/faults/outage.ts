import type { HostConfiguration } from '../../../domain/cluster/host/configuration.ts';
import {
  type Component,
  components,
  type Exit,
  type Program,
} from '../../../domain/cluster/host/programs.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, unknown, valueOf } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { etcdMaster, healthyCluster, knownValue } from '../etcd/observations.ts';
import { containerOf, crash, hostOf, logError } from '../hosts.ts';
import { withKubeadmKubelets } from '../kubelet/kubeadm.ts';
import {
  apiUnreachable,
  healthyObservation,
  kubeletOf,
  masterOf,
  masters,
  observedAt,
  unresponsiveNode,
} from '../observations.ts';

const down = { healthy: false, detail: 'connection refused' };
const directory = '/etc/kubernetes/manifests';

export type BreakableMaster = ReturnType<typeof breakable>;

export function diagnoseOutage(...changes: ((master: BreakableMaster) => unknown)[]) {
  const { observation, etcd } = observeOutage(...changes);
  return diagnose(observation, known({ runs: [], leaseWatched: false }, ''), etcd);
}

/** Observes a kubeadm cluster with one master for each change. The API is down if no API server or no quorum is left. */
export function observeOutage(...changes: ((master: BreakableMaster) => unknown)[]) {
  const names = masters.slice(0, changes.length);
  const observation = withKubeadmKubelets(healthyObservation(names));
  const etcd = { ...healthyCluster(names), operator: unknown('not read', '') };
  for (const [index, name] of names.entries()) {
    const one = breakable(observation, name);
    changes[index]!(one);
    if (!one.config.hasState) knownValue(etcdMaster(etcd, name).host).data.state = 'missing';
    if (one.isCorrupt) knownValue(etcdMaster(etcd, name).host).log.dataCorrupt = 1;
    // Only the scripts of the first observation accept a renamed machine.
    if ((one.config.nodeName ?? name) !== name)
      etcdMaster(etcd, name).host = unknown('it has another name', '', 'PreconditionFailed');
  }
  const healthy = (part: 'etcd' | 'apiServer') =>
    observation.masters.filter((one) => valueOf(one[part])?.healthy !== false).length;
  const hasQuorum = healthy('etcd') > names.length / 2;
  if (!hasQuorum) for (const { view } of etcd.masters) view.read = known(down, '');
  if (!hasQuorum || healthy('apiServer') === 0) apiUnreachable(observation);
  return { observation, etcd };
}

function breakable(observation: Observation, name: string) {
  const [master, host] = [masterOf(observation, name), hostOf(observation, name)];
  const config = (host.configuration = configurationAt(master.address));
  host.units.runtime.name = 'containerd';
  const container = (component: Component) => containerOf(observation, component, name);
  const exit = (component: Component, error: string, change: Partial<Exit> = {}) => {
    crash(observation, component, error, name);
    Object.assign(container(component).lastExit!, change);
    if (component === 'etcd') master.etcd = known(down, '');
    if (component === 'etcd' || component === 'kube-apiserver') master.apiServer = known(down, '');
    else host.health[component] = down;
  };
  const reboot = () => {
    for (const component of components)
      exit(component, 'before the reboot', { code: 255, reason: 'Unknown', at: observedAt });
  };
  return {
    observation,
    master,
    host,
    config,
    container,
    exit,
    reboot,
    isCorrupt: false,
    manifest: (component: Component) => config.manifests.find((one) => one.component === component)!,
    log: (program: Program, message: string) => logError(observation, program, message, { node: name }),
    /** The kubelet runs, but cannot reach this server. */
    disconnect(server: string, error: string) {
      const kubelet = kubeletOf(observation, name);
      Object.assign(kubelet.kubeconfig, { server });
      kubelet.identity = { accepted: 'unknown', detail: error };
      kubelet.apiFaults!.dns = 9;
      master.node = known(unresponsiveNode(), '');
      logError(observation, 'kubelet', `Failed to make webhook authorizer request: ${error}`, { node: name });
    },
    stop(unit: 'kubelet' | 'runtime', unitFile: string) {
      reboot();
      config[unit].unitFile = unitFile;
      host.units[unit].activeState = 'inactive';
      if (unit === 'kubelet') kubeletOf(observation, name).unit.activeState = 'inactive';
      else delete knownValue(master.programs!).containers;
    },
    fail(unit: 'kubelet' | 'runtime', error: string) {
      reboot();
      const state = { activeState: 'activating', subState: 'auto-restart', recentFailures: 1 };
      Object.assign(host.units[unit], state, { lastExit: 'status=1/FAILURE', error });
    },
  };
}

export function configurationAt(address: string): HostConfiguration {
  const flags = [
    { flag: '--container-runtime', file: '/var/lib/kubelet/kubeadm-flags.env' },
    { flag: '--container-runtime-endpoint', file: '/etc/default/kubelet' },
  ];
  return {
    addresses: [address],
    idleInterfaces: [],
    swap: ['/swap.img'],
    listeners: [{ port: 10259, process: 'kube-scheduler', pid: 7 }],
    kubelet: {
      unitFile: 'enabled',
      configFile: '/var/lib/kubelet/config.yaml',
      cgroupDriver: 'cgroupfs',
      flags,
    },
    runtime: { unitFile: 'enabled', configFile: '/etc/containerd/config.toml', cgroupDriver: 'systemd' },
    missingState: [],
    hasState: true,
    manifestDirectory: directory,
    manifests: components.map((component) => ({
      path: `${directory}/${component}.yaml`,
      component,
      settings: {
        image: `${component}:1`,
        flags: ['--snapshot-cont', '--enable-admission-plugins'],
        paths: [
          { flag: '--audit-policy-file', path: '/etc/audit.yaml', isMounted: false, exists: true },
          { flag: '--etcd-certfile', path: '/pki/client.crt', isMounted: true, exists: true },
          { flag: '--etcd-cafile', path: '/pki/ca.crt', isMounted: true, exists: false },
        ],
        bindAddresses: [address],
        etcdServers: ['https://127.0.0.1:2379'],
        probes: [{ probe: 'livenessProbe', port: 10259 }],
      },
    })),
  };
}
