import type { Progress } from '../../lib/progress.ts';
import { PermanentFailure } from '../../lib/wait.ts';
import type { Lab } from '../handle.ts';
import { showWaiting } from '../host/wait.ts';
import { inNode } from '../node/node.ts';
import { addressOf, apiIntName, type LabSettings } from '../settings.ts';
import { missingMirrorPods, notReady, unreachableKubelets } from './api/health.ts';
import { approvePending } from './api/signing-requests.ts';
import { makeIdentity } from './cpr-identity.ts';
import { clusterObjects } from './initial-objects.ts';
import { ETCD_BOOTSTRAP_MARK } from './node-files/paths.ts';

const LONG_MS = 5 * 60_000;

/** Installs a cluster on booted nodes. */
export async function install(lab: Lab, progress: Progress, signal: AbortSignal | undefined): Promise<void> {
  const wait = (text: string, probe: () => Promise<true | string>, usually: string) =>
    showWaiting(progress, text, probe, { withinMs: LONG_MS, signal, usually });
  // An API server that has just started may still reject requests, so retry until the work succeeds.
  const repeat = (text: string, work: () => Promise<void>) =>
    wait(text, () => work().then(() => true as const), '2 s');
  await wait(
    'container images imported on three masters',
    () => imagesImported(lab.settings, lab.masters),
    '10 s',
  );
  await wait('etcd: three healthy members', () => etcdHealthy(lab), '10 s');
  await wait(`API ready behind ${apiIntName(lab.settings)}`, () => apiReady(lab), '15 s');
  await repeat('namespaces, roles and the bootstrap account', () => makeObjects(lab, signal));
  await wait('three nodes Ready', () => approving(lab, () => notReady(lab.api, lab.masters)), '15 s');
  await repeat('role labels set, etcd bootstrap disabled', () => finishBootstrap(lab));
  await wait('twelve mirror pods Ready', () => approving(lab, () => missingMirrorPods(lab.api, 12)), '10 s');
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

/** Masters may bootstrap only during installation. */
async function approving(lab: Lab, probe: () => Promise<true | string>): Promise<true | string> {
  await approvePending(lab.api, { clientsOf: lab.masters });
  return probe();
}
