import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { stoppedManifest } from '../../../../domain/cluster/etcd/names.ts';
import type { QuorumPlan } from '../../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { backUpData, deleteDataBackup, restoreData } from '../../../../lab/faults/etcd/outage.ts';
import { restartContainers } from '../../../../lab/faults/kubeadm/control-plane.ts';
import { etcdContainer } from '../../../../lab/faults/shared/etcd-members.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';
import { ETCD_MANIFEST } from '../../../../lab/kubeadm/paths.ts';
import { assertHealthyAndClean } from '../checks/end-state.ts';
import { assertEtcdHealthy } from '../etcd/health.ts';
import { assertDataLossMatchesPlan } from '../etcd/restore-fixture.ts';
import { etcdClient, startWriter } from '../writer.ts';
import type { KubeadmLab } from './kubeadm-lab.ts';

const WAL = '/var/lib/etcd/member/wal';
const COPY = 'older';
const MARKER = '/control-plane-recovery-test/marker';

/**
 * Stops etcd everywhere and reverts two members to copies of different ages, so that only the files show which data is
 * newest. That member joined second: a ranking by join order fails in either direction.
 */
export async function restoreNewestData(
  t: TestContext,
  kubeadm: KubeadmLab,
  { rotatesWal }: { rotatesWal: boolean },
): Promise<void> {
  const { fixture, lab, propose, complete } = kubeadm;
  const [first, newest, last] = await inJoinOrder(kubeadm);
  assert.ok(first && newest && last);
  const reverted = [first, last];
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  for (const node of reverted) {
    if (rotatesWal) await rotateWal(kubeadm, node);
    await writeMarker(kubeadm, node);
    await copyData(kubeadm, node);
  }
  const marker = await writeMarker(kubeadm, newest);
  await Promise.all(reverted.map((node) => stopEtcd(kubeadm, node)));
  await stopEtcd(kubeadm, newest);
  for (const node of reverted) await restoreData(lab, COPY, node);

  const { pins: params } = (await propose(t, 'EtcdQuorumRestore', `--set-back=${reverted.join()}`))
    .plan as QuorumPlan;
  const { node, way, path } = params.restore?.source ?? {};
  assert.deepEqual({ node, way, path }, { node: newest, way: 'copy', path: '/var/lib/etcd/member' });
  await complete(t);
  assert.equal((await lab.etcdctl(first, ['get', MARKER, '--print-value-only'])).trim(), marker);
  await assertDataLossMatchesPlan(t, writer, params);
  await assertEtcdHealthy(lab);
  await assertHealthyAndClean(fixture);
}

/** Each recovery changes the order. A member creates its WAL directory when it joins. */
async function inJoinOrder({ lab, sh }: KubeadmLab): Promise<string[]> {
  const members = await Promise.all(
    lab.masters.map(async (node) => ({ node, joinedAt: Number(await sh(node, `stat -c %.3W ${WAL}`)) })),
  );
  assert.ok(
    members.every(({ joinedAt }) => joinedAt > 0),
    'the file system records creation times',
  );
  return members.toSorted((one, other) => one.joinedAt - other.joinedAt).map(({ node }) => node);
}

/** Returns a new value, which this member has applied. Retries, because a paused member may have caused an election. */
async function writeMarker({ lab }: KubeadmLab, node: string): Promise<string> {
  const value = crypto.randomUUID();
  await waitUntil('a write', () => lab.etcdctl(node, ['put', MARKER, value]).then(() => true), {
    withinMs: 60_000,
  });
  return value;
}

/** Like a snapshot of the disk: the member is paused meanwhile. */
async function copyData({ lab, sh }: KubeadmLab, node: string): Promise<void> {
  const { id } = (await etcdContainer(lab, node)) ?? assert.fail(`etcd is not running on ${node}`);
  deleteDataBackup(lab, COPY, node);
  await sh(node, `ctr -n k8s.io task kill --signal SIGSTOP ${id}`);
  try {
    await backUpData(lab, COPY, node);
  } finally {
    await sh(node, `ctr -n k8s.io task kill --signal SIGCONT ${id}`);
  }
}

/** Writes until the member starts a new WAL file. The unused branch of a transaction does not enlarge the database. */
async function rotateWal({ lab, sh }: KubeadmLab, node: string): Promise<void> {
  const post = await etcdClient(lab);
  const failure = [{ request_put: { key: btoa(MARKER), value: btoa('x'.repeat(1_400_000)) } }];
  const newestFile = () => sh(node, `ls ${WAL}/*.wal | tail -n1`);
  const before = await newestFile();
  const write = async () => {
    await post(node, '/v3/kv/txn', { failure });
    return (await newestFile()) !== before || `still writing to ${before}`;
  };
  await waitUntil(`${node}: WAL rotated`, write, { withinMs: 5 * 60_000, everyMs: 1 });
}

function stopEtcd({ lab, sh }: KubeadmLab, node: string): Promise<void> {
  const script = `mkdir -p "$(dirname ${stoppedManifest})"; mv ${ETCD_MANIFEST} ${stoppedManifest}`;
  return restartContainers(lab, node, ['etcd'], () => sh(node, script));
}
