import { randomBytes } from 'node:crypto';
import { during, type TaskOptions } from '../../lib/progress.ts';
import { missingMirrorPods, notReady, PODS_PER_MASTER, unreachableKubelets } from '../cluster/api/health.ts';
import { SERVER_CA, storePki } from '../cluster/certificates/cluster-pki.ts';
import { imagesImported, makeIdentity } from '../cluster/install.ts';
import { credentialIn } from '../cluster/node-files/kubeconfig.ts';
import { type Lab, labOf, type LabState, mastersOf, writeAdminKubeconfig } from '../handle.ts';
import { together } from '../host/together.ts';
import { showWaiting, waitUntil } from '../host/wait.ts';
import { cgroupDriver, hierarchies } from '../node/cgroups.ts';
import { inNode } from '../node/node.ts';
import { type LabSettings, WORKER } from '../settings.ts';
import { initConfig, joinConfig } from './config.ts';
import { INIT_NODE, layoutOf, SUPER_ADMIN_CONF } from './paths.ts';
import { kubeadm } from './run.ts';

const LONG_MS = 5 * 60_000;

/** Installs a cluster on booted nodes with `kubeadm init` and `kubeadm join`. */
export async function installWithKubeadm(
  settings: LabSettings,
  state: LabState,
  options: TaskOptions,
): Promise<Lab> {
  const { progress, signal } = options;
  const masters = mastersOf(state);
  const certificateKey = randomBytes(32).toString('hex');
  const cluster = { settings, masters, ...state.foundations, customized: state.customized };
  const config = initConfig(cluster, cgroupDriver(hierarchies()), certificateKey);
  const upload = masters.length > 1 ? ['--upload-certs'] : [];
  await setUp(settings, INIT_NODE, ['init', ...upload], config, options);
  await copyCredentials(settings, layoutOf(state).pki);
  const lab = labOf(settings, state);
  writeAdminKubeconfig(lab);
  if (lab.addons) await stopForwardingNames(lab);
  const wait = (text: string, probe: () => Promise<true | string>, usually: string) =>
    showWaiting(progress, text, probe, { withinMs: LONG_MS, signal, usually });
  const joins = masters.slice(1).map((master, index) => async (either: AbortSignal) => {
    // etcd accepts one learner at a time. The rest of the previous join, two thirds of it, need not finish first.
    await waitUntil(`${master} may join`, () => hasVoters(lab, index + 1), {
      withinMs: LONG_MS,
      signal: either,
    });
    await join(lab, master, { progress, signal: either }, certificateKey);
  });
  await together<void[]>(signal, joins);
  await wait('cpr service account and inventory', () => makeIdentity(lab, signal).then(() => true), '2 s');
  await wait('nodes Ready', () => notReady(lab.api, masters), '5 s');
  const pods = masters.length * PODS_PER_MASTER + (lab.customized ? 1 : 0);
  await wait('mirror pods Ready', () => missingMirrorPods(lab.api, pods), '10 s');
  await wait('kubelets reachable', () => unreachableKubelets(lab), '1 s');
  if (lab.addons) await wait('CoreDNS and kube-proxy Ready', () => addonsReady(lab), '20 s');
  return lab;
}

/** The nodes have no name server, and CoreDNS would exit for lack of one. */
async function stopForwardingNames(lab: Lab): Promise<void> {
  const path = '/api/v1/namespaces/kube-system/configmaps/coredns';
  const { data } = await lab.api.get<{ data: { Corefile: string } }>(path);
  await lab.api.send('PATCH', path, { data: { Corefile: data.Corefile.replace(/ *forward [^}]*\}\n/, '') } });
  await lab.kubectl(['delete', 'pods', '-n', 'kube-system', '-l', 'k8s-app=kube-dns', '--wait=false']);
}

/** CoreDNS is Ready only once it has reached the API through the `kubernetes` Service, and so through kube-proxy. */
export async function addonsReady(lab: Lab): Promise<true> {
  for (const name of ['daemonset/kube-proxy', 'deployment/coredns'])
    await lab.kubectl(['rollout', 'status', '-n', 'kube-system', name, '--timeout=5s']);
  return true;
}

async function hasVoters(lab: Lab, count: number): Promise<true | string> {
  const list = await lab.etcdctl(INIT_NODE, ['member', 'list', '-w', 'json']);
  const voters = (JSON.parse(list) as { members: { isLearner?: boolean }[] }).members.filter(
    ({ isLearner }) => !isLearner,
  );
  return voters.length >= count || `etcd has ${voters.length} voting members`;
}

export async function joinWorker(lab: Lab, options: TaskOptions): Promise<void> {
  await join(lab, WORKER, options);
}

/** Creates a token for each node, because a fault may have deleted the earlier ones. */
async function join(lab: Lab, node: string, options: TaskOptions, certificateKey?: string): Promise<void> {
  const token = (
    await kubeadm(lab.settings, INIT_NODE, ['token', 'create'], { signal: options.signal })
  ).trim();
  const config = joinConfig(lab, { apiUrl: lab.apiUrl, ca: lab.pki.read(SERVER_CA), token, certificateKey });
  await setUp(lab.settings, node, ['join'], config, options);
}

async function setUp(
  settings: LabSettings,
  node: string,
  args: readonly string[],
  config: string,
  { progress, signal }: TaskOptions,
): Promise<void> {
  await during(
    progress,
    `kubeadm ${args[0]} on ${node}`,
    async (step) => {
      step.update('importing container images');
      await waitUntil('images imported', () => imagesImported(settings, [node]), {
        withinMs: LONG_MS,
        signal,
      });
      // Only the phase: other lines contain the token and the certificate key.
      const onLine = (line: string) => {
        const phase = /^\[([a-z-]+)\]/.exec(line)?.[1];
        if (phase) step.update(phase);
      };
      await kubeadm(settings, node, args, { config, signal, onLine });
    },
    { usually: '20 s' },
  );
}

/**
 * Copies what the lab and its tests need to the host, under the names that the OpenShift-like labs use. The copies stay
 * valid when a fault replaces the certificates on the nodes.
 */
async function copyCredentials(settings: LabSettings, pki: string): Promise<void> {
  const read = async (path: string) => {
    const { code, stdout, stderr } = await inNode(settings, INIT_NODE, ['cat', path]);
    if (code !== 0) throw new Error(`Cannot read ${path} on ${INIT_NODE}: ${stderr.trim()}`);
    return stdout;
  };
  const admin = credentialIn(await read(SUPER_ADMIN_CONF));
  const ca = await read(`${pki}/ca.crt`);
  storePki(settings, {
    [SERVER_CA]: ca,
    'csr-signer.crt': ca,
    'admin.crt': admin.cert,
    'admin.key': admin.key,
    'etcd-signer.crt': await read(`${pki}/etcd/ca.crt`),
    'etcd-client.crt': await read(`${pki}/apiserver-etcd-client.crt`),
    'etcd-client.key': await read(`${pki}/apiserver-etcd-client.key`),
  });
}
