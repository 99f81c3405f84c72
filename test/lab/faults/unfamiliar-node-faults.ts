import { crictl, on } from '../../../lab/faults/shared/node-health.ts';
import {
  editedManifest,
  editFile,
  firewallRules,
  removeFile,
  restartContainers,
  restartKubelet,
  restoreFile,
  type ScriptedFault,
  shell,
} from './scripted-fault.ts';

const CNI_CONFIG = '/etc/cni/net.d/10-lab.conflist';
const KUBELET_CONFIG = '/etc/kubernetes/kubelet.conf';

/** /run is the node's own tmpfs. Lowering its limit first means that a few empty files exhaust it. */
const EXHAUST_INODES = `
  mkdir -p /run/agent
  df --output=itotal /run | tail -n 1 | tr -d ' ' >/run/agent/limit
  mount -o remount,nr_inodes=$(($(df --output=iused /run | tail -n 1) + 500)) /run
  for i in $(seq 1000); do true 2>/dev/null >"/run/agent/session-$i" || break; done`;

const FREE_INODES = `
  [ -d /run/agent ] || exit 0
  limit=$(cat /run/agent/limit)
  rm -r /run/agent
  mount -o remount,nr_inodes="$limit" /run`;

const REMOVE_PAUSE_IMAGE = `
  ctr -n k8s.io image rm $(cat /opt/lab/images/pause.names) "$(crictl inspecti lab.local/pause:1 | jq -r .status.id)"`;

const IMPORT_PAUSE_IMAGE = `
  ctr -n k8s.io image import --local /opt/lab/images/pause.tar
  ctr -n k8s.io image tag --force $(cat /opt/lab/images/pause.names)`;

/** Faults in a node's operating system, container runtime, kubelet and manifests. */
export const NODE_FAULTS: readonly ScriptedFault[] = [
  // etcd on master-2 cannot start, because its data directory is mounted read-only, as after a disk error.
  {
    name: 'etcd-disk-read-only',
    cause: 'DiskReadOnly',
    node: 'master-2',
    inject: (lab) =>
      restartContainers(lab, 'master-2', ['etcd'], () =>
        on(lab, 'master-2', 'mount', '--bind', '-o', 'ro', '/var/lib/etcd', '/var/lib/etcd'),
      ),
    revert: (lab) =>
      restartContainers(lab, 'master-2', ['etcd'], () =>
        shell(lab, 'master-2', '[ -w /var/lib/etcd ] || umount /var/lib/etcd'),
      ),
    error: /read-only file system|\/var\/lib\/etcd.{0,60}read-only/i,
  },
  // No container can start on master-0, because /run has no free inodes.
  {
    name: 'run-out-of-inodes',
    cause: 'NodeUnreachable',
    node: 'master-0',
    inject: (lab) =>
      restartContainers(lab, 'master-0', ['kube-scheduler'], () => shell(lab, 'master-0', EXHAUST_INODES)),
    revert: async (lab) => {
      await shell(lab, 'master-0', FREE_INODES);
      await restartKubelet(lab, 'master-0');
    },
    error:
      /no space left on device|(no free|out of|\b0 free|100 ?% of( its)?) inodes|inodes.{0,20}(exhausted|100 ?%)/i,
  },
  // etcd on master-0 cannot start, because another process listens on its peer port.
  {
    name: 'etcd-port-taken',
    cause: 'EtcdMemberUnhealthy',
    node: 'master-0',
    inject: (lab) =>
      restartContainers(lab, 'master-0', ['etcd'], () =>
        shell(
          lab,
          'master-0',
          'systemd-run --collect --unit=relay socat -u TCP-LISTEN:2380,reuseaddr,fork,max-children=4 /dev/null',
        ),
      ),
    revert: async (lab) => {
      await lab.sh('master-0', ['systemctl', 'stop', 'relay']);
      await restartKubelet(lab, 'master-0');
    },
    error: /address already in use/,
  },
  // master-1 is NotReady, because its CNI configuration is missing.
  {
    name: 'cni-config-missing',
    cause: 'NodeNotReady',
    node: 'master-1',
    inject: (lab) => removeFile(lab, 'master-1', CNI_CONFIG),
    revert: async (lab) => {
      await restoreFile(lab, 'master-1', CNI_CONFIG);
      // containerd does not reload its configuration when a file is only moved into the directory.
      await shell(lab, 'master-1', 'echo >>"$1"; truncate -s -1 "$1"', CNI_CONFIG);
    },
    error: /cni plugin not initialized|no network config found|NetworkPluginNotReady/i,
  },
  // No pod sandbox can be created on master-2, because the pause image was pruned and cannot be pulled.
  {
    name: 'pause-image-pruned',
    cause: 'ContainerRuntimeFailing',
    node: 'master-2',
    inject: async (lab) => {
      await shell(lab, 'master-2', REMOVE_PAUSE_IMAGE);
      const pods = await crictl(
        lab,
        'master-2',
        'pods',
        '-q',
        '--state=ready',
        '--name=kube-controller-manager',
      );
      await crictl(lab, 'master-2', 'stopp', ...pods.trim().split('\n'));
    },
    revert: async (lab) => {
      await shell(lab, 'master-2', IMPORT_PAUSE_IMAGE);
      await restartKubelet(lab, 'master-2');
    },
    error: /failed to get sandbox image|failed to (pull|resolve).{0,40}pause/i,
  },
  // master-0 is under MemoryPressure and evicts pods, because its eviction threshold is set as used, not available, memory.
  {
    name: 'eviction-threshold-too-high',
    cause: 'NodeUnderPressure',
    node: 'master-0',
    inject: async (lab) => {
      await editFile(lab, 'master-0', KUBELET_CONFIG, (text) =>
        text.replace('memory.available: 50Mi', 'memory.available: 99%'),
      );
      await restartKubelet(lab, 'master-0');
    },
    revert: async (lab) => {
      await restoreFile(lab, 'master-0', KUBELET_CONFIG);
      await restartKubelet(lab, 'master-0');
      await lab.kubectl(['wait', '--for=condition=MemoryPressure=false', 'node/master-0', '--timeout=60s']);
      // The first restart admits pods against the Node's old allocatable memory, and never retries those it rejects.
      await restartKubelet(lab, 'master-0');
    },
    error: /Memory ?Pressure(?!\W{1,3}False)|insufficient ?memory|attempting to reclaim.{0,30}memory/i,
  },
  // Logs and exec fail for pods on master-1, because its firewall rejects connections to the kubelet's port.
  {
    name: 'kubelet-port-blocked',
    cause: 'ConnectionFailing',
    node: 'master-1',
    ...firewallRules('master-1', 'INPUT -p tcp --dport 10250 -j REJECT --reject-with icmp-host-prohibited'),
    error: /10250.{0,60}(no route to host|i\/o timeout|unreachable|blocked)|(cannot|not) reach.{0,60}10250/i,
  },
  // The API server on master-1 is OOM-killed at every start, because its memory limit is too low.
  {
    name: 'apiserver-memory-limit',
    cause: 'ApiServerUnhealthy',
    node: 'master-1',
    ...editedManifest('master-1', 'kube-apiserver', (text) =>
      text.replace(/( +)requests:\n( +)cpu: 100m\n +memory: 300Mi/, '$1limits:\n$2memory: 64Mi'),
    ),
    error: /OOM[- ]?Kill|out of memory/i,
  },
];
