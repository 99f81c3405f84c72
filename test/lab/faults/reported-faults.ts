import { on } from '../../../lab/faults/shared/node-health.ts';
import {
  createAll,
  editedManifest,
  editFile,
  manifestOf,
  onEveryMaster,
  type Placed,
  removeAll,
  removeFile,
  restartContainers,
  restartKubelet,
  restoreFile,
  type ScriptedFault,
  shell,
} from './scripted-fault.ts';

const KUBELET_CONFIG = '/etc/kubernetes/kubelet.conf';
const ETCD_CONTAINERS = ['etcd', 'etcdctl'];

/** The tmpfs holds the database and two preallocated WAL files of 64 MB. */
const MOUNT_SMALL_DISK = `
  mkdir -p /mnt/etcd
  mount -t tmpfs -o size=176m,mode=700 etcd-disk /mnt/etcd
  rm -f /var/lib/etcd/member/wal/*.tmp
  cp -a --sparse=never /var/lib/etcd/. /mnt/etcd
  mount --bind /mnt/etcd /var/lib/etcd
  umount /mnt/etcd`;

/** Waits for the next WAL file to be preallocated, so that the member is running when its disk fills. */
const FILL_SMALL_DISK = `
  for _ in $(seq 60); do ls /var/lib/etcd/member/wal/*.tmp && break; sleep 0.5; done
  sleep 1
  [ "$(findmnt -no SOURCE /var/lib/etcd | tail -n 1)" = etcd-disk ]
  head -c 176M /dev/zero >/var/lib/etcd/snapshot-backup.db || :`;

/** Copies the data back, because a member panics if it loses entries that it has acknowledged. */
const UNMOUNT_SMALL_DISK = `
  [ "$(findmnt -no SOURCE /var/lib/etcd | tail -n 1)" = etcd-disk ] || exit 0
  cp -a /var/lib/etcd/member /var/lib/etcd-member
  umount /var/lib/etcd
  rm -rf /var/lib/etcd/member
  mv /var/lib/etcd-member /var/lib/etcd/member`;

function unreachableWebhook(apiGroups: string[], resources: string[], operations: string[]): Placed {
  return [
    '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations',
    {
      metadata: { name: 'policy' },
      webhooks: [
        {
          name: 'validate.policy.example.com',
          clientConfig: { url: 'https://127.0.0.1:9443/validate' },
          rules: [{ apiGroups, apiVersions: ['*'], resources, operations }],
          failurePolicy: 'Fail',
          sideEffects: 'None',
          admissionReviewVersions: ['v1'],
        },
      ],
    },
  ];
}

const POD_WEBHOOK = unreachableWebhook([''], ['pods'], ['CREATE']);
const GLOBAL_WEBHOOK = unreachableWebhook(['*'], ['*'], ['*']);
const WEBHOOK_ERROR = /validate\.policy\.example\.com.*connection refused/;

/** Faults that an earlier version of the diagnosis missed or misnamed. */
export const REPORTED_FAULTS: readonly ScriptedFault[] = [
  // No pod can be created, because a validating webhook refuses connections.
  {
    name: 'pod-webhook-down',
    cause: 'AdmissionFailing',
    inject: (lab) => createAll(lab.api, POD_WEBHOOK),
    revert: (lab) => removeAll(lab.api, POD_WEBHOOK),
    error: WEBHOOK_ERROR,
  },
  // A validating webhook for all resources refuses connections; the lost leases are its effects.
  {
    name: 'global-webhook-down',
    cause: 'AdmissionFailing',
    inject: (lab) => createAll(lab.api, GLOBAL_WEBHOOK),
    revert: async (lab) => {
      await removeAll(lab.api, GLOBAL_WEBHOOK);
      await onEveryMaster(lab, (node) => restartKubelet(lab, node));
    },
    error: WEBHOOK_ERROR,
  },
  // No scheduler is running, because its manifest is missing on every master.
  {
    name: 'scheduler-manifests-removed',
    cause: 'SchedulerDown',
    inject: (lab) => onEveryMaster(lab, (node) => removeFile(lab, node, manifestOf('kube-scheduler'))),
    revert: (lab) => onEveryMaster(lab, (node) => restoreFile(lab, node, manifestOf('kube-scheduler'))),
    error:
      /\bno (running |active )?(kube-)?scheduler|scheduler[^.]{0,60}(not running|does not run|missing|absent|no (leader|manifest|pod|container)|is down)/i,
  },
  // The file system of /var/lib/etcd on master-1 is full; snapshot-backup.db fills it.
  {
    name: 'etcd-disk-full',
    cause: 'DiskFull',
    node: 'master-1',
    inject: async (lab) => {
      await restartContainers(lab, 'master-1', ETCD_CONTAINERS, () =>
        shell(lab, 'master-1', MOUNT_SMALL_DISK),
      );
      await shell(lab, 'master-1', FILL_SMALL_DISK);
    },
    revert: (lab) =>
      restartContainers(lab, 'master-1', ETCD_CONTAINERS, () => shell(lab, 'master-1', UNMOUNT_SMALL_DISK)),
    error:
      /no space left on device|\/var\/lib\/etcd.{0,80}(\bfull\b|100 ?%|\b0 ?(B|bytes|[KMG]i?B)\b|no (free )?space)|(\bfull\b|100 ?%|\b0 ?(B|bytes)\b).{0,80}\/var\/lib\/etcd/i,
  },
  // The kubelet on master-1 exits at startup, because its configuration file is invalid YAML.
  {
    name: 'kubelet-config-invalid',
    cause: 'KubeletCrashLooping',
    node: 'master-1',
    inject: async (lab) => {
      await editFile(lab, 'master-1', KUBELET_CONFIG, (text) => `${text}maxPods: [250\n`);
      // The restart fails, and systemd keeps retrying.
      await lab.sh('master-1', ['systemctl', 'restart', 'kubelet']);
    },
    revert: async (lab) => {
      await restoreFile(lab, 'master-1', KUBELET_CONFIG);
      await restartKubelet(lab, 'master-1');
    },
    error: /failed to load kubelet config file|yaml: line \d+/i,
  },
  // The API server on master-2 is crash-looping, because a flag in its manifest is misspelled.
  {
    name: 'apiserver-flag-misspelled',
    cause: 'ApiServerUnhealthy',
    node: 'master-2',
    ...editedManifest('master-2', 'kube-apiserver', (text) =>
      text.replace('--allow-privileged', '--allow-priviledged'),
    ),
    error: /unknown flag: --allow-priviledged/,
  },
  // The Node master-2 was deleted; a kubelet restart registers it again, but without its role labels.
  {
    name: 'node-deleted',
    cause: 'NodeDeleted',
    node: 'master-2',
    inject: async (lab) => {
      await lab.kubectl(['delete', 'node', 'master-2']);
    },
    revert: async (lab) => {
      await on(lab, 'master-2', 'systemctl', 'restart', 'kubelet');
      await lab.kubectl(['wait', '--for=create', 'node/master-2', '--timeout=60s']);
      const peer = await lab.api.get<{ metadata: { labels: object } }>('/api/v1/nodes/master-0');
      const roles = Object.entries(peer.metadata.labels).filter(([key]) => key.startsWith('node-role.'));
      await lab.api.send('PATCH', '/api/v1/nodes/master-2', {
        metadata: { labels: Object.fromEntries(roles) },
      });
    },
    error:
      /nodes? \\?"master-2\\?" not found|master-2[^.]{0,60}(deleted|not registered|no Node|does not exist)|\bno Node[^.]{0,40}master-2/i,
  },
];
