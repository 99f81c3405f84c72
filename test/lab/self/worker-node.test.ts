import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { remove } from '../../../lab/cluster/api/client.ts';
import { mirrorPods, notReady, readyNodes } from '../../../lab/cluster/api/health.ts';
import { CLIENT_SIGNER, listCsrs } from '../../../lab/cluster/api/signing-requests.ts';
import { BOOTSTRAPPER_USER } from '../../../lab/cluster/certificates/cluster-pki.ts';
import { faultNamed, faults } from '../../../lab/faults/index.ts';
import { readState, writeState } from '../../../lab/handle.ts';
import { labStatus, openLab } from '../../../lab/lab.ts';
import { destroyNode } from '../../../lab/node/node.ts';
import { WORKER } from '../../../lab/settings.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { exclusive, useLab } from '../support/use-lab.ts';

const CPR = join(import.meta.dirname, '../../../client/main.ts');
const options = { progress: silentProgress() };
const lab = await useLab(exclusive({ platform: 'none', worker: true }));

interface NodeObject {
  metadata: { labels: Record<string, string> };
}

test('the worker node has the worker role, serves its API, runs no pods, and accepts SSH by name and address', async () => {
  const { metadata } = await lab.api.get<NodeObject>(`/api/v1/nodes/${WORKER}`);
  const roles = Object.keys(metadata.labels).filter((label) => label.startsWith('node-role'));
  assert.deepEqual(roles, ['node-role.kubernetes.io/worker']);
  assert.equal(await lab.api.get(`/api/v1/nodes/${WORKER}/proxy/healthz`), 'ok');
  assert.deepEqual(
    (await mirrorPods(lab.api)).filter(({ node }) => node === WORKER),
    [],
  );
  for (const name of [WORKER, lab.address(WORKER)])
    assert.equal((await lab.ssh(name, ['hostname'])).stdout, `${WORKER}\n`, name);
});

for (const fault of faults.filter(({ onWorkers }) => onWorkers)) {
  test(`${fault.name} can be applied and reverted on the worker node`, async () => {
    try {
      await fault.break(lab, WORKER, options);
    } finally {
      await fault.healByForce(lab, WORKER, options);
    }
    assert.ok((await readyNodes(lab.api)).includes(WORKER));
  });
}

test('cluster-off-for-weeks: every kubelet submits a client CSR, and none is approved', async () => {
  const fault = faultNamed('cluster-off-for-weeks');
  const nodes = [...lab.masters, WORKER];
  try {
    await fault.break(lab, WORKER, { ...options, untilNodeNotReady: true });
    const waiting = (await listCsrs(lab.api)).filter(
      (csr) => csr.pending && csr.signerName === CLIENT_SIGNER,
    );
    assert.deepEqual(new Set(waiting.map(({ node }) => node)), new Set(nodes));
  } finally {
    await fault.healByForce(lab, WORKER, options);
  }
  assert.equal(await notReady(lab.api, nodes), true);
});

test('nodes-with-stale-requests: creates 2,000 kubelet CSRs, and reverting removes them all', async () => {
  const fault = faultNamed('nodes-with-stale-requests');
  const gone = async () => (await listCsrs(lab.api)).filter(({ node }) => node?.startsWith('gone-'));
  try {
    await fault.break(lab, WORKER, options);
    const left = await gone();
    assert.equal(left.length, 2000);
    assert.equal(new Set(left.map(({ node }) => node)).size, 200);
    assert.ok(left.every(({ pending, requester }) => pending && requester === BOOTSTRAPPER_USER));
  } finally {
    await fault.healByForce(lab, WORKER, options);
  }
  assert.deepEqual(await gone(), []);
  assert.equal(await notReady(lab.api, [WORKER]), true);
});

test('lab up --worker succeeds after an earlier attempt was killed with SIGKILL', async () => {
  await removeWorkerNode();
  const killed = up();
  await killed.untilOutput(/… worker-0 Ready/);
  killed.child.kill('SIGKILL');
  await killed.ended;
  assert.ok(!(await labStatus()).nodes.some(({ name }) => name === WORKER));
  assert.deepEqual((await openLab())?.workers, []);

  assert.equal(await up().ended, 0);
  assert.ok((await labStatus()).nodes.some(({ name, running }) => name === WORKER && running));
  assert.ok((await readyNodes(lab.api)).includes(WORKER));
});

test('Ctrl-C while adding a worker node removes it and keeps the masters', async () => {
  await removeWorkerNode();
  const interrupted = up();
  await interrupted.untilOutput(/… worker-0 Ready/);
  interrupted.child.kill('SIGINT');
  assert.equal(await interrupted.ended, 2);
  await assert.rejects(lab.sh(WORKER, ['true']), /not running/);
  assert.equal((await labStatus()).state, 'up');
  assert.equal(await up().ended, 0);
});

/** No command removes only the worker node. */
async function removeWorkerNode() {
  const { settings } = lab;
  await destroyNode(settings, WORKER);
  await remove(lab.api, `/api/v1/nodes/${WORKER}`);
  const state = readState(settings);
  assert.ok(state);
  writeState(settings, { ...state, worker: false });
}

function up() {
  const child = spawn(process.execPath, [CPR, 'lab', 'up', '--worker'], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const lines = createInterface({ input: child.stderr });
  const untilOutput = async (pattern: RegExp) => {
    for await (const line of lines) if (pattern.test(line)) return;
    assert.fail(`exited without printing ${pattern.source}`);
  };
  return { child, untilOutput, ended: once(child, 'exit').then(([code]) => code) };
}
