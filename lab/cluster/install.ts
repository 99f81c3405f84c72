import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { stringify } from 'yaml';
import { readManifests } from '../../activities/access/manifests.ts';
import { exampleNames } from '../../activities/access/own-names.ts';
import type { Progress } from '../../lib/progress.ts';
import { PermanentFailure } from '../../lib/wait.ts';
import type { Lab } from '../handle.ts';
import { showWaiting } from '../host/wait.ts';
import { inNode } from '../node/node.ts';
import { sshConfigPath } from '../node/ssh.ts';
import { addressOf, apiIntName, inventoryPath, type LabSettings, LOGIN_USER } from '../settings.ts';
import { mintToken } from './api/client.ts';
import {
  mirrorPods,
  missingMirrorPods,
  notReady,
  PODS_PER_MASTER,
  unreachableKubelets,
} from './api/health.ts';
import { approvePending } from './api/signing-requests.ts';
import { clusterObjects } from './initial-objects.ts';
import { hostKubeconfig } from './node-files/kubeconfig.ts';
import { ETCD_BOOTSTRAP_MARK } from './node-files/paths.ts';

const LONG_MS = 5 * 60_000;

/** The only identity that the runbooks use; its roles are in deploy/rbac. */
const CPR_NAMESPACE = 'control-plane-recovery';
const CPR_ACCOUNT = 'cpr';
export const CPR_USER = `system:serviceaccount:${CPR_NAMESPACE}:${CPR_ACCOUNT}`;

/** Installs a cluster on booted nodes. */
export async function install(lab: Lab, progress: Progress, signal: AbortSignal | undefined): Promise<void> {
  const wait = (text: string, probe: () => Promise<true | string>, usually: string) =>
    showWaiting(progress, text, probe, { withinMs: LONG_MS, signal, usually });
  // An API server that has just started may still reject requests, so retry until the work succeeds.
  const repeat = (text: string, work: () => Promise<void>) =>
    wait(text, () => work().then(() => true as const), '2 s');
  if (lab.runtime === 'containerd')
    await wait('container images imported', () => imagesImported(lab.settings, lab.masters), '10 s');
  await wait('etcd members healthy', () => etcdHealthy(lab), '10 s');
  await wait(`API ready behind ${apiIntName(lab.settings)}`, () => apiReady(lab), '15 s');
  await repeat('namespaces, roles and the bootstrap account', () => makeObjects(lab, signal));
  await wait('masters Ready', () => approving(lab, () => notReady(lab.api, lab.masters)), '15 s');
  await repeat('role labels set, etcd bootstrap disabled', () => finishBootstrap(lab));
  const mirrorPodsReady = restartingLateKubelets(lab, () =>
    missingMirrorPods(lab.api, lab.masters.length * PODS_PER_MASTER),
  );
  await wait('mirror pods Ready', () => approving(lab, mirrorPodsReady), '10 s');
  await wait(
    'kubelet serving certificates approved',
    () => approving(lab, () => unreachableKubelets(lab)),
    '5 s',
  );
  await repeat('cpr service account and inventory', () => makeIdentity(lab, signal));
}

/** Fails fast if the import failed, instead of waiting five minutes. The usual cause is a full disk. */
export async function imagesImported(
  settings: LabSettings,
  nodes: readonly string[],
): Promise<true | string> {
  const unit = 'lab-images.service';
  for (const node of nodes) {
    const state = (await inNode(settings, node, ['systemctl', 'is-active', unit])).stdout.trim();
    if (state === 'active') continue;
    if (state !== 'failed') return `${node} is importing`;
    const log = await inNode(settings, node, [
      'journalctl',
      '-u',
      unit,
      '-o',
      'cat',
      '-n',
      '5',
      '--no-pager',
    ]);
    throw new PermanentFailure(`${node} cannot import its container images:\n${log.stdout.trim()}`);
  }
  return true;
}

async function etcdHealthy(lab: Lab): Promise<true | string> {
  const endpoints = lab.masters.map((node) => `https://${addressOf(lab.settings, node)}:2379`).join(',');
  await lab.etcdctl(lab.masters[0] ?? '', [`--endpoints=${endpoints}`, 'endpoint', 'health']);
  return true;
}

async function apiReady(lab: Lab): Promise<true | string> {
  await lab.api.get('/readyz');
  return true;
}

async function makeObjects(lab: Lab, signal: AbortSignal | undefined): Promise<void> {
  await lab.kubectl(['apply', '-f', '-'], { input: clusterObjects(), signal });
  // The kubelets were rejected until now and may back off for up to 32 s before they retry.
  for (const node of lab.masters) await lab.sh(node, ['systemctl', 'restart', '--no-block', 'kubelet']);
}

async function finishBootstrap(lab: Lab): Promise<void> {
  const roles = { 'node-role.kubernetes.io/master': '', 'node-role.kubernetes.io/control-plane': '' };
  for (const node of lab.masters) {
    await lab.api.send('PATCH', `/api/v1/nodes/${node}`, { metadata: { labels: roles } });
    await lab.sh(node, ['rm', '-f', ETCD_BOOTSTRAP_MARK]);
  }
}

/** After this many probes, which take five seconds, a kubelet has normally created its mirror pods. */
const PATIENT_PROBES = 10;

/**
 * A kubelet closes its connections when it gets its certificate. If it was creating a mirror pod, it tries again only
 * after a minute or more. A new kubelet does so at once.
 */
function restartingLateKubelets(lab: Lab, probe: () => Promise<true | string>): () => Promise<true | string> {
  let probes = 0;
  return async () => {
    if (++probes === PATIENT_PROBES) {
      const pods = await mirrorPods(lab.api);
      const late = lab.masters.filter(
        (master) => pods.filter(({ node }) => node === master).length < PODS_PER_MASTER,
      );
      for (const node of late) await lab.sh(node, ['systemctl', 'restart', '--no-block', 'kubelet']);
    }
    return probe();
  };
}

/** Masters may bootstrap only during installation. */
async function approving(lab: Lab, probe: () => Promise<true | string>): Promise<true | string> {
  await approvePending(lab.api, { clientsOf: lab.masters });
  return probe();
}

/** Creates cpr's service account and roles, and writes its kubeconfig and inventory for the lab. */
export async function makeIdentity(lab: Lab, signal?: AbortSignal): Promise<void> {
  const { settings, api } = lab;
  mkdirSync(settings.dir, { recursive: true });
  const roles = join(settings.dir, 'rbac.yaml');
  const names = { ...exampleNames, masters: [...lab.masters] };
  const platformName = lab.platform === 'kubeadm' ? 'kubeadm' : 'openshift';
  const manifests = [...readManifests(names, { pods: false, platformName }).values()].flat();
  writeFileSync(roles, manifests.map((manifest) => stringify(manifest)).join('---\n'));
  // Validation downloads the API's schema, which takes minutes under emulation.
  await lab.kubectl(['apply', '--validate=false', '-f', roles], { signal });
  const token = await mintToken(api, CPR_NAMESPACE, CPR_ACCOUNT);
  const kubeconfig = hostKubeconfig(lab, CPR_ACCOUNT, { token });
  writeFileSync(join(settings.dir, 'cpr.kubeconfig'), kubeconfig, { mode: 0o600 });
  writeFileSync(inventoryPath(settings), inventory(lab, await snapshotRecipient(settings)));
}

/** The lab's `clusters.yaml`, with short timeouts. */
function inventory(lab: Lab, recipient: string): string {
  const { settings, platform } = lab;
  const masters = lab.masters.map((node) => [node, { address: addressOf(settings, node) }] as const);
  return stringify(
    {
      clusters: {
        [settings.name]: {
          ...(platform === 'kubeadm' && { platform }),
          api: { kubeconfig: join(settings.dir, 'cpr.kubeconfig') },
          ssh: { user: LOGIN_USER, config: sshConfigPath(settings) },
          masters: Object.fromEntries(masters),
          approvals: 'open',
          snapshots: { directory: join(settings.dir, 'snapshots'), recipient, keep: 5 },
          policy: { gateDeadline: '1h', reobserveEvery: '30s', soak: '5s' },
        },
      },
    },
    { lineWidth: 0 },
  );
}

/**
 * The public key for the lab's encrypted snapshot copies, generated on first use. The private key is stored next to
 * them, which is unsafe in production, and is deleted with the lab.
 */
async function snapshotRecipient(settings: LabSettings): Promise<string> {
  const file = join(settings.dir, 'snapshots.identity');
  if (!existsSync(file)) writeFileSync(file, `${await generateX25519Identity()}\n`, { mode: 0o600 });
  return identityToRecipient(readFileSync(file, 'utf8').trim());
}
