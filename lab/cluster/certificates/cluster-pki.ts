import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { addressOf, apiIntName, type LabSettings, MASTERS } from '../../settings.ts';
import { issue, type KeyPair, loadSigner, makeServiceAccountKey, makeSigner, type Request } from './issue.ts';

/** The API has the first address in this range. */
export const SERVICE_NETWORK = '172.30.0.0/16';
const SERVICE_ADDRESS = '172.30.0.1';

/** OpenShift's CAs. */
const SIGNERS = [
  'kube-apiserver-lb-signer',
  'kube-apiserver-localhost-signer',
  'kube-apiserver-service-network-signer',
  'localhost-recovery-serving-signer',
  'admin-kubeconfig-signer',
  'node-system-admin-signer',
  'kubelet-bootstrap-kubeconfig-signer',
  'csr-signer',
  'kube-control-plane-signer',
  'kube-apiserver-to-kubelet-signer',
  'aggregator-signer',
  'etcd-signer',
  'etcd-metric-signer',
] as const;

type SignerName = (typeof SIGNERS)[number];

/** The CAs in each bundle. */
const BUNDLES = {
  'kube-apiserver-server-ca': [
    'kube-apiserver-lb-signer',
    'kube-apiserver-localhost-signer',
    'kube-apiserver-service-network-signer',
    'localhost-recovery-serving-signer',
  ],
  'client-ca': [
    'admin-kubeconfig-signer',
    'node-system-admin-signer',
    'kubelet-bootstrap-kubeconfig-signer',
    'csr-signer',
    'kube-control-plane-signer',
    'kube-apiserver-to-kubelet-signer',
  ],
  'kubelet-ca': ['kube-apiserver-to-kubelet-signer', 'admin-kubeconfig-signer'],
} as const satisfies Record<string, readonly SignerName[]>;

export const BOOTSTRAPPER = 'node-bootstrapper';
export const BOOTSTRAPPER_NAMESPACE = 'openshift-machine-config-operator';
export const BOOTSTRAPPER_USER = `system:serviceaccount:${BOOTSTRAPPER_NAMESPACE}:${BOOTSTRAPPER}`;

/** The cluster's certificates and keys by file name: `etcd-signer.crt`, `etcd-signer.key`, `client-ca.crt`. */
export interface ClusterPki {
  read(file: string): string;
}

/** The CAs of the API servers' serving certificates. */
export const SERVER_CA = 'kube-apiserver-server-ca.crt';

export function pairOf(pki: ClusterPki, name: string): KeyPair {
  return { cert: pki.read(`${name}.crt`), key: pki.read(`${name}.key`) };
}

export function openPki(settings: LabSettings): ClusterPki {
  return { read: (file) => readFileSync(join(pkiDir(settings), file), 'utf8') };
}

/** Stores certificates and keys by file name, for `openPki`. */
export function storePki(settings: LabSettings, files: Readonly<Record<string, string>>): void {
  mkdirSync(pkiDir(settings), { recursive: true, mode: 0o700 });
  for (const [name, content] of Object.entries(files))
    writeFileSync(join(pkiDir(settings), name), content, { mode: 0o600 });
}

/** Creates the CAs, certificates and bundles for a new cluster, unless they already exist. */
export async function makePki(settings: LabSettings): Promise<ClusterPki> {
  const dir = pkiDir(settings);
  const put = (name: string, content: string) => storePki(settings, { [name]: content });
  const putPair = (name: string, pair: KeyPair) => {
    put(`${name}.crt`, pair.cert);
    put(`${name}.key`, pair.key);
  };
  if (existsSync(join(dir, 'complete'))) return openPki(settings);
  const pki = openPki(settings);
  for (const name of SIGNERS) putPair(name, await makeSigner(name, name.startsWith('etcd-') ? 'RSA' : 'EC'));
  for (const [name, members] of Object.entries(BUNDLES)) {
    put(`${name}.crt`, members.map((member) => pki.read(`${member}.crt`)).join(''));
  }
  for (const [name, [signer, request]] of Object.entries(leaves(settings))) {
    putPair(name, await issue(await loadSigner(pairOf(pki, signer)), request));
  }
  const { publicKey, privateKey } = makeServiceAccountKey();
  put('service-account.pub', publicKey);
  put('service-account.key', privateKey);
  put('complete', '');
  return pki;
}

type Leaves = Record<string, [SignerName, Request]>;

function leaves(settings: LabSettings): Leaves {
  const etcd = MASTERS.flatMap((node) => Object.entries(etcdOf(node, addressOf(settings, node))));
  return { ...apiServing(settings), ...clients(), ...Object.fromEntries(etcd) };
}

/**
 * As in OpenShift, each certificate has only the names for its purpose, and the server selects one by SNI.
 * A single certificate with all names would hide mistakes in server names and addresses.
 */
function apiServing(settings: LabSettings): Leaves {
  const service = [
    'kubernetes',
    'kubernetes.default',
    'kubernetes.default.svc',
    'kubernetes.default.svc.cluster.local',
  ];
  const lb = 'kube-apiserver-lb-signer';
  return {
    'internal-loadbalancer-serving': [lb, server(apiIntName(settings), [], apiIntName(settings))],
    'external-loadbalancer-serving': [lb, server(`api.${settings.domain}`, [], `api.${settings.domain}`)],
    'localhost-serving': ['kube-apiserver-localhost-signer', server('localhost', ['127.0.0.1'], 'localhost')],
    'service-network-serving': [
      'kube-apiserver-service-network-signer',
      server(SERVICE_ADDRESS, [SERVICE_ADDRESS], ...service),
    ],
    'localhost-recovery-serving': [
      'localhost-recovery-serving-signer',
      server('localhost-recovery', [], 'localhost-recovery'),
    ],
  };
}

function clients(): Leaves {
  const account = 'system:serviceaccounts';
  return {
    admin: ['admin-kubeconfig-signer', client('system:admin', 'system:masters')],
    'node-system-admin': ['node-system-admin-signer', client('system:admin', 'system:masters')],
    'node-bootstrapper': [
      'kubelet-bootstrap-kubeconfig-signer',
      client(BOOTSTRAPPER_USER, `${account}:${BOOTSTRAPPER_NAMESPACE}`, account),
    ],
    'kube-controller-manager': ['kube-control-plane-signer', client('system:kube-controller-manager')],
    'kube-scheduler': ['kube-control-plane-signer', client('system:kube-scheduler')],
    'kubelet-client': ['kube-apiserver-to-kubelet-signer', client('system:kube-apiserver', 'kube-master')],
    'aggregator-client': ['aggregator-signer', client('system:openshift-aggregator')],
    'etcd-client': ['etcd-signer', client('etcd', 'system:etcd-clients')],
  };
}

function server(commonName: string, addresses: string[], ...dnsNames: string[]): Request {
  return { commonName, use: ['server'], addresses, dnsNames };
}

function client(commonName: string, ...organizations: string[]): Request {
  return { commonName, organizations, use: ['client'] };
}

function etcdOf(node: string, address: string): Leaves {
  const names = ['localhost', node, 'etcd.openshift-etcd.svc', address, '127.0.0.1'];
  return {
    [`etcd-peer-${node}`]: ['etcd-signer', etcdRequest('etcd-peer', names)],
    [`etcd-serving-${node}`]: ['etcd-signer', etcdRequest('etcd-serving', names)],
  };
}

const ETCD_ROLES = { 'etcd-peer': 'peer', 'etcd-serving': 'server', 'etcd-serving-metrics': 'metric' };

/** One of an etcd member's certificates, for these DNS names and addresses. */
export function etcdRequest(kind: keyof typeof ETCD_ROLES, names: readonly string[]): Request {
  return {
    commonName: `system:etcd-${ETCD_ROLES[kind]}:etcd-client`,
    organizations: [`system:etcd-${ETCD_ROLES[kind]}s`],
    use: ['server', 'client'],
    dnsNames: names.filter((name) => !isIP(name)),
    addresses: names.filter((name) => isIP(name)),
  };
}

function pkiDir(settings: LabSettings): string {
  return join(settings.dir, 'pki');
}
