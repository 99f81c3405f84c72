import { binding } from '../../../lab/cluster/initial-objects.ts';
import { on } from '../../../lab/faults/shared/node-health.ts';
import { INFRA } from '../../../lab/settings.ts';
import {
  createAll,
  editFile,
  firewallRules,
  onEveryMaster,
  type Placed,
  removeAll,
  restartContainers,
  restoreFile,
  type ScriptedFault,
  shell,
} from './scripted-fault.ts';

const CONTAINERD_CONFIG = '/etc/containerd/config.toml';
const SECRET_KEY = '/registry/secrets/default/database-password';
const SCHEDULER = 'system:kube-scheduler';

const SCHEDULER_BINDING: Placed = [
  '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings',
  { ...binding(SCHEDULER, SCHEDULER, { kind: 'User', name: SCHEDULER }), metadata: { name: SCHEDULER } },
];

/** Faults that were already used to evaluate an earlier version of the diagnosis. */
export const EARLIER_FAULTS: readonly ScriptedFault[] = [
  // The scheduler keeps its lease but cannot list anything, because its ClusterRoleBinding was deleted.
  {
    name: 'scheduler-binding-deleted',
    cause: 'DefaultPermissionsMissing',
    inject: async (lab) => {
      await removeAll(lab.api, SCHEDULER_BINDING);
      // Open watches are not authorized again, and would last for up to ten minutes.
      await on(lab, INFRA, 'systemctl', 'restart', 'haproxy');
    },
    revert: async (lab) => {
      await createAll(lab.api, SCHEDULER_BINDING);
      // The informers would back off for up to a minute.
      await onEveryMaster(lab, (node) => restartContainers(lab, node, ['kube-scheduler']));
    },
    error: /system:kube-scheduler\\*"? cannot (list|watch)/,
  },
  // The API servers cannot list Secrets, because one in etcd is encrypted with a key that they do not have.
  {
    name: 'secret-undecryptable',
    cause: 'ComponentErrors',
    inject: async (lab) => {
      await lab.etcdctl('master-0', ['put', SECRET_KEY, 'k8s:enc:aescbc:v1:key1:0123456789abcdef']);
    },
    revert: async (lab) => {
      await lab.etcdctl('master-0', ['del', SECRET_KEY]);
    },
    error: /tried to read encrypted data|unable to transform key|no matching prefix found/,
  },
  // containerd on master-2 exits at startup, because its configuration file is invalid TOML.
  {
    name: 'containerd-config-invalid',
    cause: 'ContainerRuntimeFailing',
    node: 'master-2',
    inject: async (lab) => {
      await editFile(lab, 'master-2', CONTAINERD_CONFIG, (text) => `${text}[plugins."registry\n`);
      // The restart fails, and systemd keeps retrying.
      await lab.sh('master-2', ['systemctl', 'restart', 'containerd']);
    },
    revert: async (lab) => {
      await restoreFile(lab, 'master-2', CONTAINERD_CONFIG);
      await shell(lab, 'master-2', 'systemctl reset-failed; systemctl restart containerd kubelet');
    },
    error: /failed to (load|unmarshal) TOML|toml: /i,
  },
  // The etcd member on master-1 has no leader, because a firewall drops its peer traffic on port 2380.
  {
    name: 'etcd-peers-cut-off',
    cause: 'ConnectionFailing',
    node: 'master-1',
    ...firewallRules('master-1', 'INPUT -p tcp --dport 2380 -j DROP', 'OUTPUT -p tcp --dport 2380 -j DROP'),
    error: /\b2380.{0,80}(i\/o timeout|deadline exceeded|timed out)|\bno leader/i,
  },
];
