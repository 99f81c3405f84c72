import { existsSync } from 'node:fs';
import { requireSpace } from '../lib/install/disk.ts';
import { hasOperators } from '../lib/lab-variants.ts';
import { during, type TaskOptions } from '../lib/progress.ts';
import { create } from './cluster/api/client.ts';
import { notReady } from './cluster/api/health.ts';
import { approvePending } from './cluster/api/signing-requests.ts';
import { filesOf } from './cluster/node-files/node-files.ts';
import { type Lab, labOf, type LabState, readState, writeState } from './handle.ts';
import { showWaiting } from './host/wait.ts';
import { kubeadmFiles } from './kubeadm/files.ts';
import { joinWorker } from './kubeadm/install.ts';
import { createNode, destroyNode, startNode } from './node/node.ts';
import { makeSshFiles, waitForSsh } from './node/ssh.ts';
import { annotateNode } from './platform/install.ts';
import { workerMachine } from './platform/objects/machines.ts';
import { nodeDir, WORKER } from './settings.ts';

/** Space for the worker node's container images. */
const DISK_BYTES = 1e9;
const JOIN_TIMEOUT_MS = 3 * 60_000;

/**
 * Adds a worker node to the lab if it has none. On interruption, removes the node again and leaves the masters
 * unchanged. Leftovers from a killed command are removed first.
 */
export async function withWorker(lab: Lab, { progress, signal }: TaskOptions): Promise<Lab> {
  const { settings } = lab;
  const state = readState(settings);
  if (!state || state.worker) return lab;
  if (existsSync(nodeDir(settings, WORKER))) await destroyNode(settings, WORKER);
  await requireSpace('the worker node', settings.dir, DISK_BYTES);
  try {
    await addWorker(lab, state, { progress, signal });
  } catch (error) {
    if (signal?.aborted) await during(progress, `${WORKER} removed`, () => destroyNode(settings, WORKER));
    throw error;
  }
  const complete = { ...state, worker: true };
  writeState(settings, complete);
  return labOf(settings, complete);
}

async function addWorker(lab: Lab, state: LabState, { progress, signal }: TaskOptions): Promise<void> {
  const { settings } = lab;
  await during(progress, `${WORKER} booted, SSH reachable`, async () => {
    await makeSshFiles(settings);
    const { foundations, platform } = state;
    const input = { settings, images: foundations, platform };
    const files = platform === 'kubeadm' ? kubeadmFiles(settings, WORKER) : filesOf(input, lab.pki, WORKER);
    createNode(settings, WORKER, foundations, files);
    await startNode(settings, WORKER);
    await waitForSsh(settings, WORKER, signal);
  });
  if (lab.platform === 'kubeadm') await joinWorker(lab, { progress, signal });
  const options = { withinMs: JOIN_TIMEOUT_MS, signal, usually: '20 s' };
  await showWaiting(progress, `${WORKER} Ready and serving`, () => joined(lab), options);
}

/** As for masters during installation, the node's CSRs are approved only while it joins. */
async function joined(lab: Lab): Promise<true | string> {
  const { api, settings } = lab;
  await approvePending(api, { clientsOf: [WORKER] });
  const ready = await notReady(api, [WORKER]);
  if (ready !== true) return ready;
  await api.get(`/api/v1/nodes/${WORKER}/proxy/healthz`);
  const labels = { 'node-role.kubernetes.io/worker': '' };
  const { metadata } = await api.send<{ metadata: { uid: string } }>('PATCH', `/api/v1/nodes/${WORKER}`, {
    metadata: { labels },
  });
  if (!hasOperators(lab.platform)) return true;
  const { path, body } = workerMachine(settings, metadata.uid);
  await create(api, path, body);
  await api.send('PATCH', `${path}/${body.metadata.name}/status`, { status: body.status });
  await annotateNode(lab, WORKER, 'worker');
  return true;
}
