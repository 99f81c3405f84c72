import { stringify } from 'yaml';
import { scaled } from '../host/wait.ts';
import type { NodeFile } from '../node/files.ts';
import { PATCHES } from './paths.ts';

/** What kubeadm gets with `CPR_LAB_TIMEOUT_FACTOR`. Under emulation, the default probes and Leases alone use two cores. */

const LEASES = [
  '--leader-elect-lease-duration=60s',
  '--leader-elect-renew-deadline=50s',
  '--leader-elect-retry-period=10s',
];
const FLAGS = {
  etcd: ['--heartbeat-interval=500', '--election-timeout=5000'],
  'kube-apiserver': ['--etcd-healthcheck-timeout=15s', '--etcd-readycheck-timeout=15s'],
  'kube-controller-manager': LEASES,
  'kube-scheduler': LEASES,
};
/** An emulator is slowest at switching between threads. */
const ENV = [
  { name: 'GOMAXPROCS', value: '1' },
  { name: 'GOGC', value: '400' },
];

const isSlow = () => scaled(1) > 1;
const seconds = (usual: number) => `${Math.ceil(scaled(usual))}s`;
const add = (path: string, value: unknown) => ({ op: 'add', path: `/spec/containers/0/${path}`, value });

/** For `kubeadm init` and `kubeadm join`. The first timeout also sets how long a static pod may take to start. */
export function slowMachineConfig(hasTimeouts: boolean): object {
  if (!isSlow()) return {};
  const timeouts = {
    controlPlaneComponentHealthCheck: seconds(240),
    kubeletHealthCheck: seconds(240),
    kubernetesAPICall: seconds(60),
  };
  return { patches: { directory: PATCHES }, ...(hasTimeouts && { timeouts }) };
}

export function slowMachineFiles(): NodeFile[] {
  if (!isSlow()) return [];
  return Object.entries(FLAGS).map(([component, flags]) => ({
    path: `${PATCHES.slice(1)}/${component}-slow+json.yaml`,
    content: stringify([
      ...flags.map((flag) => add('command/-', flag)),
      add('env', ENV),
      add('livenessProbe/periodSeconds', 60),
      ...(component === 'kube-controller-manager' ? [] : [add('readinessProbe/periodSeconds', 20)]),
    ]),
  }));
}
