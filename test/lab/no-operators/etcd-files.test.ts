import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseStatus } from '../../../activities/cluster/etcd/parse/etcdctl.ts';
import { inspectMaster } from '../../../activities/etcd-quorum-restore/inspect.ts';
import { transportTo } from '../../../activities/index.ts';
import { on } from '../../../lab/faults/shared/node-health.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { openLab } from '../../../lab/lab.ts';
import { loadInventory, realClusters } from '../../../worker/config/inventory.ts';
import { testPrepareRestore } from '../support/prepare-restore.ts';
import { labs, useLab } from '../support/use-lab.ts';

await useLab(labs['no-operators']);

const lab = (await openLab()) ?? assert.fail('no lab is running');
const node = 'master-0';
const snapshot = '/var/lib/inspected.db';

test('inspecting the files of a real etcd gives the same values that etcd reports', async (t) => {
  const cluster = realClusters(await loadInventory(lab.inventory))[lab.name]!;
  const readStatus = async () => parseStatus(await lab.etcdctl(node, ['endpoint', 'status', '-w', 'json']));
  t.after(() => on(lab, node, 'rm', '-f', snapshot));

  // The data is dated by the kubelets' Leases, and the nodes of a new lab are Ready before they have one.
  const hasLease = async () =>
    (await lab.kubectl(['get', 'leases', '-n', 'kube-node-lease', '-o', 'name'])).includes(node) ||
    'it has none';
  await waitUntil(`${node} has a Lease`, hasLease, { withinMs: 60_000 });

  const before = await readStatus();
  await lab.etcdctl(node, ['snapshot', 'save', snapshot]);
  const access = { cluster, transport: transportTo(cluster), signal: t.signal };
  const { directories, snapshots } = await inspectMaster(access, node, {
    scope: 'all',
    runId: 'observe',
    snapshot,
  });
  await lab.etcdctl(node, ['del', '/control-plane-recovery-test/none']);
  const after = await readStatus();

  const { log, until } = directories[0]!;
  assert.ok(log);
  assert.deepEqual({ clusterId: log.clusterId, memberId: log.memberId }, before.self);
  assert.ok(before.status.raftIndex <= log.index && log.index <= after.status.raftIndex, JSON.stringify(log));
  assert.ok(until && snapshots[0]?.until, 'both have a heartbeat');
  assert.ok(directories[0]?.database?.until, 'the newest leaves of the database have one too');
  assert.deepEqual(snapshots[0].contents, { requiredKeys: [], release: 'same' });
  const { revision } = JSON.parse(
    await on(lab, node, 'etcdutl', 'snapshot', 'status', snapshot, '-w', 'json'),
  );
  assert.deepEqual(
    [snapshots[0]?.revision, snapshots[0]?.whole, snapshots[0]?.hosts.length],
    [revision, 'yes', 3],
  );
});

testPrepareRestore(lab);
