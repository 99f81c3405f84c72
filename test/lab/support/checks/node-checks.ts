import assert from 'node:assert/strict';
import { CLIENT_SIGNER, listCsrs } from '../../../../lab/cluster/api/signing-requests.ts';
import type { Container, Lab } from '../../../../lab/lab.ts';
import { apiIntName } from '../../../../lab/settings.ts';
import { adminCertificates, type NodeFile, temporaryTokens } from './credentials-in.ts';
import { captureStaticPods, mirrorFaults, type StaticPods } from './mirror-pods.ts';
import { root, unless } from './node-output.ts';

/** The state of a master before a fault is applied. */
export interface Baseline extends StaticPods {
  /** The etcd containers of all masters. */
  etcd: Record<string, string>;
}

export async function captureBaseline(lab: Lab, node: string): Promise<Baseline> {
  return { ...(await captureStaticPods(lab, node)), etcd: await etcdContainers(lab) };
}

/**
 * Lists every way in which the node differs from a recovered one. Uses only the test's own commands, independently of
 * the product's code. `restartedAt` is in Unix seconds.
 */
export async function faultsOf(
  lab: Lab,
  node: string,
  before: Baseline,
  restartedAt: number,
): Promise<string[]> {
  const found = await Promise.all([
    identityFaults(lab, node),
    kubeconfigFaults(lab, node),
    bootstrapFaults(lab, node),
    leftoverFaults(lab, node),
    backupFaults(lab, node),
    mirrorFaults(lab, node, before, restartedAt),
    etcdFaults(lab, before),
  ]);
  return found.flat();
}

async function identityFaults(lab: Lab, node: string): Promise<string[]> {
  const pem = '/var/lib/kubelet/pki/kubelet-client-current.pem';
  const subject = await root(lab, node, `openssl x509 -in ${pem} -noout -subject -nameopt RFC2253`);
  const kind = await root(lab, node, `stat -c %F ${pem}`);
  const whoami = await root(
    lab,
    node,
    "kubectl --kubeconfig /var/lib/kubelet/kubeconfig auth whoami -o jsonpath='{.status.userInfo.username}'",
  );
  return [
    ...unless(subject === `subject=CN=system:node:${node},O=system:nodes`, `client certificate: ${subject}`),
    ...unless(kind === 'symbolic link', `client certificate: a ${kind}`),
    ...unless(whoami === `system:node:${node}`, `the API server authenticates the kubelet as ${whoami}`),
  ];
}

interface KubeconfigView {
  clusters: { cluster: { server: string } }[];
  users: { user: Record<string, string> }[];
}

async function kubeconfigFaults(lab: Lab, node: string): Promise<string[]> {
  const text = await root(lab, node, 'kubectl config view --kubeconfig /var/lib/kubelet/kubeconfig -o json');
  const { clusters, users } = JSON.parse(text) as KubeconfigView;
  const pem = '/var/lib/kubelet/pki/kubelet-client-current.pem';
  const expected = {
    servers: [`https://${apiIntName(lab.settings)}:6443`],
    users: [{ 'client-certificate': pem, 'client-key': pem }],
  };
  const actual = {
    servers: clusters.map(({ cluster }) => cluster.server),
    users: users.map(({ user }) => user),
  };
  return unless(same(actual, expected), `kubeconfig: ${JSON.stringify(actual)}`);
}

async function bootstrapFaults(lab: Lab, node: string): Promise<string[]> {
  const view = 'kubectl config view --raw --kubeconfig /etc/kubernetes/kubeconfig -o jsonpath=';
  const [token, certificate, canCreateCsr, server] = await Promise.all([
    root(lab, node, `${view}'{.users[0].user.token}'`),
    root(
      lab,
      node,
      `${view}'{.users[0].user.client-certificate-data}' | base64 -d | openssl x509 -noout -subject -checkend 86400 2>&1`,
    ),
    root(
      lab,
      node,
      'kubectl --kubeconfig /etc/kubernetes/kubeconfig auth can-i create certificatesigningrequests.certificates.k8s.io 2>&1 | tail -n1',
    ),
    root(lab, node, `${view}'{.clusters[*].cluster.server}'`),
  ]);
  const payload = Buffer.from(token.split('.')[1] ?? '', 'base64url').toString('utf8');
  // The installer leaves a certificate and a recovery leaves a token. Both are long-lived node-bootstrapper
  // credentials.
  const isDurable =
    token === ''
      ? /node-bootstrapper[^]*will not expire/.test(certificate)
      : payload.includes('node-bootstrapper') && !payload.includes('"exp"');
  return [
    ...unless(isDurable, 'bootstrap kubeconfig: no durable node-bootstrapper credential'),
    ...unless(canCreateCsr === 'yes', `bootstrap kubeconfig: can-i create CSRs returned ${canCreateCsr}`),
    ...unless(
      server === `https://${apiIntName(lab.settings)}:6443`,
      `bootstrap kubeconfig: server ${server}`,
    ),
  ];
}

/** Reports backups that were modified after they were created. */
async function backupFaults(lab: Lab, node: string): Promise<string[]> {
  const script =
    'for d in /var/lib/kubelet-recovery/*/; do [ -e "$d/manifest.sha256" ] || continue; ' +
    '(cd "$d" && sha256sum --quiet -c manifest.sha256 >/dev/null 2>&1) || echo "backup $d does not verify"; done';
  const output = await root(lab, node, script);
  return output.split('\n').filter(Boolean);
}

/**
 * Lists CSRs created since then that are still pending, and could be approved by mistake later. An uninterrupted
 * recovery leaves none. cpr does not deny a rival CSR, and a second restart leaves the CSR from the first.
 */
export async function pendingCsrsSince(lab: Lab, node: string, since: number): Promise<string[]> {
  const recent = (await listCsrs(lab.api)).filter(
    (csr) =>
      csr.pending &&
      csr.node === node &&
      csr.signerName === CLIENT_SIGNER &&
      Date.parse(csr.createdAt) / 1000 >= since,
  );
  return recent.map(({ name, requester }) => `CSR ${name} from ${requester} is still pending`);
}

async function leftoverFaults(lab: Lab, node: string): Promise<string[]> {
  const files = await filesUnder(lab, node, [
    '/var/lib/kubelet',
    '/var/lib/kubelet-recovery',
    '/etc/kubernetes/kubeconfig',
  ]);
  assert.ok(files.length > 5, 'the search for leftover credentials found files to check');
  return [
    ...adminCertificates(files).map((path) => `certificate of system:masters in ${path}`),
    ...temporaryTokens(files).map((path) => `temporary token in ${path}`),
  ];
}

async function etcdFaults(lab: Lab, before: Baseline): Promise<string[]> {
  const now = await etcdContainers(lab);
  return unless(
    same(now, before.etcd),
    `the etcd containers changed: ${JSON.stringify({ before: before.etcd, now })}`,
  );
}

async function etcdContainers(lab: Lab): Promise<Record<string, string>> {
  const entries = await Promise.all(
    lab.masters.map(async (master) => {
      const containers = await lab.containers(master);
      return [
        master,
        containers.filter(isEtcdContainer).map(describeContainer).toSorted().join(', '),
      ] as const;
    }),
  );
  return Object.fromEntries(entries);
}

/** The operator's installer and pruner pods in the same namespace end by themselves. */
function isEtcdContainer({ namespace, pod }: Container): boolean {
  return namespace === 'openshift-etcd' && pod.startsWith('etcd-');
}

function describeContainer({ name, id, restarts }: Container): string {
  return `${name} ${id.slice(0, 13)} restarted ${restarts} times`;
}

/** Reads regular files up to 1 MB. Larger ones, such as logs and images, are not searched for credentials. */
async function filesUnder(lab: Lab, node: string, paths: string[]): Promise<NodeFile[]> {
  const find = `find ${paths.join(' ')} -xdev -type f -size -1024k -print0 2>/dev/null`;
  const script = `${find} | while IFS= read -r -d '' file; do printf '%s\\t%s\\n' "$file" "$(base64 -w0 "$file")"; done`;
  const text = await root(lab, node, script);
  return text.split('\n').map((line) => {
    const [path = '', content = ''] = line.split('\t');
    return { path, content: Buffer.from(content, 'base64') };
  });
}

function same(a: unknown, b: unknown): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
