import { pairOf } from '../../../lab/cluster/certificates/cluster-pki.ts';
import {
  issue,
  type KeyPair,
  loadSigner,
  makeServiceAccountKey,
} from '../../../lab/cluster/certificates/issue.ts';
import { API_POD, etcdCredential, KCM_POD, SCHEDULER_POD } from '../../../lab/cluster/node-files/paths.ts';
import { overwrite } from '../../../lab/faults/shared/node-files.ts';
import { on } from '../../../lab/faults/shared/node-health.ts';
import type { Lab } from '../../../lab/lab.ts';
import {
  createAll,
  editFile,
  manifestOf,
  onEveryMaster,
  type Placed,
  removeAll,
  restartContainers,
  restartKubelet,
  restoreFile,
  type ScriptedFault,
} from './scripted-fault.ts';

const ETCD_CLIENT = `${API_POD}/secrets/etcd-client/tls`;
const TOKEN_KEY = `${API_POD}/secrets/bound-service-account-signing-key/service-account`;
const KCM_KUBECONFIG = `${KCM_POD}/configmaps/kube-controller-manager-kubeconfig/kubeconfig`;
const SCHEDULER_CONFIG = `${SCHEDULER_POD}/config.yaml`;
const ENFORCE = 'pod-security.kubernetes.io/enforce';
const DAY_MS = 86_400_000;

const METRICS_API: Placed[] = [
  [
    '/api/v1/namespaces/kube-system/services',
    {
      metadata: { name: 'metrics-server' },
      spec: { selector: { app: 'metrics-server' }, ports: [{ name: 'https', port: 443 }] },
    },
  ],
  [
    '/apis/apiregistration.k8s.io/v1/apiservices',
    {
      metadata: { name: 'v1beta1.metrics.k8s.io' },
      spec: {
        group: 'metrics.k8s.io',
        version: 'v1beta1',
        service: { namespace: 'kube-system', name: 'metrics-server' },
        insecureSkipTLSVerify: true,
        groupPriorityMinimum: 100,
        versionPriority: 100,
      },
    },
  ],
];

const OUTDATED_CONFIG = `apiVersion: kubescheduler.config.k8s.io/v1beta3
kind: KubeSchedulerConfiguration
`;

async function expiredClient(lab: Lab, signer: string, commonName: string): Promise<KeyPair> {
  const validity = {
    notBefore: new Date(Date.now() - 366 * DAY_MS),
    notAfter: new Date(Date.now() - DAY_MS),
  };
  return issue(await loadSigner(pairOf(lab.pki, signer)), { commonName, use: ['client'], ...validity });
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}

/** Replaces files that an API server reads at startup, and restarts it. */
function apiServerFiles(
  node: string,
  paths: readonly string[],
  contents: (lab: Lab) => Promise<string[]>,
): Pick<ScriptedFault, 'node' | 'inject' | 'revert'> {
  return {
    node,
    inject: async (lab) => {
      const texts = await contents(lab);
      await restartContainers(lab, node, ['kube-apiserver'], () =>
        Promise.all(paths.map((path, index) => editFile(lab, node, path, () => texts[index] ?? ''))),
      );
    },
    revert: (lab) =>
      restartContainers(lab, node, ['kube-apiserver'], () =>
        Promise.all(paths.map((path) => restoreFile(lab, node, path))),
      ),
  };
}

/** etcdctl cannot raise an alarm, so this uses the member's HTTP gateway. */
async function raiseCorruptAlarm(lab: Lab, node: string): Promise<void> {
  const status = await lab.etcdctl(node, ['endpoint', 'status', '-w', 'fields']);
  const memberID = /"MemberID" : (\d+)/.exec(status)?.[1];
  const { ca, cert, key } = etcdCredential(node);
  const body = JSON.stringify({ action: 'ACTIVATE', alarm: 'CORRUPT', memberID });
  const tls = ['--cacert', ca, '--cert', cert, '--key', key];
  await on(lab, node, 'curl', '-fsS', ...tls, '-d', body, 'https://localhost:2379/v3/maintenance/alarm');
}

/** Faults in the API servers, their storage and configuration, and their clients. */
export const API_FAULTS: readonly ScriptedFault[] = [
  // etcd rejects requests, because the CORRUPT alarm was raised for the member on master-2.
  {
    name: 'etcd-corrupt-alarm',
    cause: 'EtcdDataInconsistent',
    inject: (lab) => raiseCorruptAlarm(lab, 'master-2'),
    revert: async (lab) => {
      await lab.etcdctl('master-0', ['alarm', 'disarm']);
      await onEveryMaster(lab, (node) => restartKubelet(lab, node));
    },
    error: /[cC]orrupt cluster|\bCORRUPT\b|[cC]orruption alarm/,
  },
  // The API server on master-0 cannot connect to etcd, because its etcd client certificate has expired.
  {
    name: 'etcd-client-certificate-expired',
    cause: 'ControlPlaneCertificateInvalid',
    ...apiServerFiles('master-0', [`${ETCD_CLIENT}.crt`, `${ETCD_CLIENT}.key`], async (lab) => {
      const { cert, key } = await expiredClient(lab, 'etcd-signer', 'etcd');
      return [cert, key];
    }),
    error: /tls: (expired|bad) certificate|certificate has expired|etcd-client.{0,80}expired/i,
  },
  // The API server on master-2 rejects service account tokens, because its signing key differs from the others'.
  {
    name: 'service-account-key-mismatch',
    cause: 'ApiRequestsFailing',
    ...apiServerFiles('master-2', [`${TOKEN_KEY}.pub`, `${TOKEN_KEY}.key`], async () => {
      const { publicKey, privateKey } = makeServiceAccountKey();
      return [publicKey, privateKey];
    }),
    error: /invalid bearer token|error in cryptographic primitive|invalid signature|no keys found/i,
  },
  // No controller manager can authenticate, because the client certificate in its kubeconfig has expired.
  {
    name: 'controller-manager-certificate-expired',
    cause: 'SignerDown',
    inject: async (lab) => {
      const { cert, key } = await expiredClient(
        lab,
        'kube-control-plane-signer',
        'system:kube-controller-manager',
      );
      const edit = (text: string) =>
        text
          .replace(/(client-certificate-data: )\S+/, `$1${base64(cert)}`)
          .replace(/(client-key-data: )\S+/, `$1${base64(key)}`);
      await onEveryMaster(lab, (node) =>
        restartContainers(lab, node, ['kube-controller-manager'], () =>
          editFile(lab, node, KCM_KUBECONFIG, edit),
        ),
      );
    },
    revert: (lab) =>
      onEveryMaster(lab, (node) =>
        restartContainers(lab, node, ['kube-controller-manager'], () =>
          restoreFile(lab, node, KCM_KUBECONFIG),
        ),
      ),
    error: /controller.manager.{0,400}\bUnauthorized|certificate has expired/,
  },
  // Every scheduler exits at startup, because its configuration file uses an API version that was removed.
  {
    name: 'scheduler-config-outdated',
    cause: 'SchedulerDown',
    inject: (lab) =>
      onEveryMaster(lab, async (node) => {
        await overwrite(lab, node, SCHEDULER_CONFIG, OUTDATED_CONFIG);
        await editFile(lab, node, manifestOf('kube-scheduler'), (text) =>
          text.replace(/( +- )--v=2\n/, `$&$1--config=${SCHEDULER_CONFIG}\n`),
        );
      }),
    revert: (lab) =>
      onEveryMaster(lab, async (node) => {
        await restoreFile(lab, node, manifestOf('kube-scheduler'));
        await on(lab, node, 'rm', '-f', SCHEDULER_CONFIG);
      }),
    error: /no kind \\*"KubeSchedulerConfiguration\\*" is registered/,
  },
  // Discovery fails and no namespace can be deleted, because the aggregated metrics API has no endpoints.
  {
    name: 'aggregated-api-down',
    cause: 'AggregatedApiUnavailable',
    inject: (lab) => createAll(lab.api, ...METRICS_API),
    revert: (lab) => removeAll(lab.api, ...METRICS_API.toReversed()),
    error:
      /metrics\.k8s\.io.{0,200}(MissingEndpoints|no addresses|no endpoints|stale GroupVersion|unable to handle|unavailable|not available)/i,
  },
  // etcd on master-1 runs but has no mirror pod, because Pod Security admission rejects it in openshift-etcd.
  {
    name: 'pod-security-rejects-mirror-pod',
    cause: 'MirrorPodMissing',
    inject: async (lab) => {
      await lab.kubectl(['label', '--overwrite', 'namespace', 'openshift-etcd', `${ENFORCE}=restricted`]);
      await lab.kubectl(['delete', 'pod', '-n', 'openshift-etcd', 'etcd-master-1', '--force']);
      await restartKubelet(lab, 'master-1');
    },
    revert: async (lab) => {
      await lab.kubectl(['label', 'namespace', 'openshift-etcd', `${ENFORCE}-`]);
      await restartKubelet(lab, 'master-1');
    },
    error: /violates PodSecurity/,
  },
];
