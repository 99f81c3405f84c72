import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { verifyQuorumServes } from '../../../activities/etcd-quorum-restore/verify.ts';
import { transportTo } from '../../../activities/index.ts';
import { peerUrlOf, untilEtcdHealthy } from '../../../lab/faults/shared/etcd-members.ts';
import { on } from '../../../lab/faults/shared/node-health.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { loadInventory, realClusters } from '../../../worker/config/inventory.ts';
import { exclusive, labs, useLab } from '../support/use-lab.ts';

const lab = await useLab(exclusive(labs['no-operators']));
const cluster = realClusters(await loadInventory(lab.inventory))[lab.name]!;
const hosts = Object.fromEntries(lab.masters.map((node) => [node, lab.address(node)]));
/** No expected revision is set, so verification must detect the problem from the API servers alone. */
const params = {
  runId: 'false',
  hosts,
  first: 'master-0',
  silent: [],
  fenced: [],
  off: [],
  intact: [],
  scripts: {},
  lastSeen: { revision: 0 },
  asTheyAre: lab.masters.map((node) => ({ node, path: '' })),
};
const verify = (timeoutMs: number) =>
  verifyQuorumServes(
    { cluster, transport: transportTo(cluster), signal: new AbortController().signal, pins: params },
    { soakMs: 0, timeoutMs },
  );
const onAll = (script: string) => Promise.all(lab.masters.map((node) => on(lab, node, 'sh', '-ec', script)));

/** Quickly creates this many revisions. */
async function write(times: number): Promise<void> {
  const pair = '/etc/kubernetes/static-pod-resources/etcd-certs/secrets/etcd-all-certs/etcd-peer-master-0';
  const url = `https://localhost:2379/v3/kv/put?[1-${times}]`;
  await on(
    lab,
    'master-0',
    'curl',
    '-sfk',
    '--cert',
    `${pair}.crt`,
    '--key',
    `${pair}.key`,
    '-d',
    '{"key":"dGVzdA=="}',
    url,
  );
}

test('verification fails on a cluster that was restored without a revision bump', async () => {
  await lab.etcdctl('master-0', ['snapshot', 'save', '/var/lib/by-hand.db']);
  const input = await on(lab, 'master-0', 'base64', '/var/lib/by-hand.db');
  const members = lab.masters.map((node) => `${node}=${peerUrlOf(lab.address(node))}`).join();
  for (const node of lab.masters) {
    await lab.sh(node, ['sh', '-c', 'base64 -d >/var/lib/by-hand.db'], { input });
    const own = `--name ${node} --initial-cluster ${members} --initial-advertise-peer-urls ${peerUrlOf(lab.address(node))}`;
    await on(
      lab,
      node,
      'sh',
      '-c',
      `etcdutl snapshot restore /var/lib/by-hand.db --data-dir /var/lib/etcd/new ${own}`,
    );
  }
  await write(2000);
  await lab.kubectl(['create', 'configmap', 'phantom']);
  await sleep(2000);
  await onAll('pkill -STOP -x etcd');
  await onAll(
    'cd /var/lib/etcd; rm -rf member revision.json; mv new/member .; rmdir new; pkill -KILL -x etcd',
  );
  for (const node of lab.masters) await untilEtcdHealthy(lab, node);
  await waitUntil('the API server reports ready', () => lab.api.get('/readyz').then(() => true), {
    withinMs: 180_000,
  });

  await assert.rejects(verify(0), /the revision was not bumped/);
});

test('verification fails on an object that exists only in the API server caches, even if the revisions match', async () => {
  await write(3000);
  await assert.rejects(verify(0), /phantom configmaps\/default\/phantom/);
});

test('verification passes after the API servers and controllers are restarted', async () => {
  await onAll("crictl --timeout=60s ps -q --name '^kube-' | xargs crictl --timeout=60s stop");
  assert.equal((await verify(10 * 60_000)).proofs.length, 6);
});
