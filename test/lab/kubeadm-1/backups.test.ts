import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { s3Store } from '../../../activities/connections/storage/s3.ts';
import { exitCodes } from '../../../client/exit-codes.ts';
import { crashContainers } from '../../../lab/faults/kubeadm/control-plane.ts';
import { isApiServerReady } from '../../../lab/faults/shared/node-health.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { startS3Server } from '../../support/backups/s3-server.ts';
import {
  afterSnapshot,
  backUp,
  documented,
  identityOf,
  runCreate,
  storedRuns,
  temporaryDirectory,
  testBackups,
  unpackWithAge,
  untilNothingLeft,
} from '../support/backups/backup-lab.ts';
import {
  assertRestored,
  assertSecretReads,
  loseEverything,
  writeSecret,
} from '../support/backups/disaster.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { cpr, runCpr } from '../support/cpr.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { exclusive, labs } from '../support/use-lab.ts';

const s3 = await startS3Server();
after(() => s3[Symbol.asyncDispose]());
const backups = { every: '1m', s3: s3.bucket('etcd/') };
const kubeadm = await openKubeadmLab(
  exclusive(labs['kubeadm-1']),
  { votes: { quorumRestore: 1 } },
  {},
  { backups },
);
const { fixture, lab } = kubeadm;
const sh = (script: string) => kubeadm.sh('master-0', script);
const untilHooked = () =>
  waitUntil('the hook runs', () => sh('rm /tmp/hooked').then(() => true), { withinMs: 60_000 });
const waitInHook = 'touch /tmp/hooked; for _ in {1..600}; do [ ! -e /tmp/resume ] || break; sleep 0.1; done';
const staged = () => sh('ls -d /var/lib/etcd-recovery/staged-* 2>/dev/null || :');
const restore = ['snapshots', 'restore', lab.name, `--identity=${identityOf(lab)}`, '--by=ada'];
const revision = async () =>
  JSON.parse(await lab.etcdctl('master-0', ['endpoint', 'status', '-w', 'json']))[0].Status.header.revision;

testBackups(fixture);

for (const [when, isLater] of [
  ['before', false],
  ['after', true],
] as const)
  test(`a compaction to a revision ${when} the snapshot's still gives a tested backup`, async (t) => {
    await lab.etcdctl('master-0', ['put', '/control-plane-recovery-test/a', when]);
    const earlier = await revision();
    await lab.etcdctl('master-0', ['put', '/control-plane-recovery-test/a', 'again']);
    await afterSnapshot(t, lab, waitInHook);
    t.after(() => sh('rm -f /tmp/resume /tmp/hooked'));
    const backingUp = backUp(fixture);
    await untilHooked();
    await lab.etcdctl('master-0', ['put', '/control-plane-recovery-test/a', 'later']);
    await lab.etcdctl('master-0', ['compaction', String(isLater ? await revision() : earlier)]);
    await sh('touch /tmp/resume');
    assert.equal((await backingUp).record.backup?.test.result, 'passed');
  });

test('a pause stops a running backup, and the next one does not start', async (t) => {
  await afterSnapshot(t, lab, waitInHook);
  const before = await storedRuns(fixture);
  const running = runCreate(fixture);
  await untilHooked();
  await cpr(fixture, ['pause', lab.name, '--reason=maintenance']);
  t.after(() => cpr(fixture, ['resume', lab.name, '--reason=done']));
  assert.equal((await running).code, exitCodes.refused);
  await untilNothingLeft(lab);
  assert.match((await runCreate(fixture)).stdout, /No backup was taken.*paused/s);
  assert.deepEqual(await storedRuns(fixture), before);
});

test('a worker that is killed during a backup leaves nothing, and the next one finishes it', async () => {
  const before = await storedRuns(fixture);
  kubeadm.shim.killAt({ script: 'back-up-etcd', when: 'begun' });
  const backingUp = backUp(fixture);
  await kubeadm.worker().ended;
  await untilNothingLeft(lab);
  await kubeadm.restartWorker();
  const { record } = await backingUp;
  assert.deepEqual(await storedRuns(fixture), [record.run, ...before]);
  using store = s3Store(backups.s3);
  assert.equal((await store.list('')).size, 2 * (before.length + 1));
});

test('without memory for the restore test, the backup is kept as untested', async (t) => {
  await sh(
    'sed "s/^MemAvailable:.*/MemAvailable: 1024 kB/" /proc/meminfo >/run/meminfo; mount --bind /run/meminfo /proc/meminfo',
  );
  t.after(() => sh('umount /proc/meminfo'));
  const { record } = await backUp(fixture, exitCodes.findings);
  assert.match(JSON.stringify(record.backup?.test), /untested.*MiB of memory on master-0/);
});

test("another cluster's backup is not sent to the master", async (t) => {
  const from = temporaryDirectory();
  await cpr(fixture, ['snapshots', 'fetch', lab.name, `--out=${from}`]);
  const ca = '/etc/kubernetes/pki/etcd/ca.crt';
  await sh(`cp ${ca} /tmp/ca; cp /etc/kubernetes/pki/ca.crt ${ca}`);
  t.after(() => sh(`cp /tmp/ca ${ca}`));
  const { code, stderr } = await runCpr(fixture, [
    'snapshots',
    'restore',
    lab.name,
    `--identity=${identityOf(lab)}`,
    `--from=${from}`,
  ]);
  assert.deepEqual([code, /another\s+cluster/.test(stderr)], [exitCodes.refused, true], stderr);
  assert.equal(await staged(), '');
});

test('nothing is sent to a healthy cluster', async (t) => {
  await backUp(fixture);
  const { code, stdout, stderr } = await runCpr(fixture, restore);
  t.diagnostic(stderr + stdout);
  assert.equal(code, exitCodes.refused);
  assert.match(stdout.replaceAll(/\s+/g, ' '), /single objects from a backup is out of scope/);
  assert.doesNotMatch(await sh('journalctl -t control-plane-recovery'), /stored a snapshot/);
  assert.equal(await staged(), '');
});

test('after all data is lost, one command and an approval restore a scheduled backup from S3', async (t) => {
  await loseEverything(t, fixture, async () => {
    await crashContainers(lab, lab.masters, ['etcd', 'kube-apiserver'], () => sh('rm -rf /var/lib/etcd/*'));
    // The init node's manifest starts an empty cluster, whose backups would displace the good ones.
    await waitUntil('an empty cluster', () => isApiServerReady(lab, 'master-0'), { withinMs: 180_000 });
    assert.match((await runCreate(fixture)).stderr.replaceAll(/\s+/g, ' '), /has lost its data/);
  });
  const superseded = await staged();
  assert.match(superseded, /staged-/);
  await cpr(fixture, [...restore, '--supersede', '--reason=again'], exitCodes.waiting);
  assert.ok(!(await staged()).includes(superseded));
  await kubeadm.complete(t);
  assert.equal(await staged(), '');
  await assertRestored(fixture);
  await assertHealthyAndClean(fixture);
});

test('the documented restore without cpr works, also after /etc/kubernetes is lost', async () => {
  await writeSecret(lab, 'manual');
  await backUp(fixture);
  await fixture.temporal.client.schedule
    .getHandle(`backup/${lab.name}`)
    .delete()
    .catch(() => {});
  const unpacked = await unpackWithAge(fixture);
  await sh(
    'systemctl stop kubelet; crictl --timeout 60s rmp -af; rm -rf /etc/kubernetes/* /var/lib/etcd; mkdir -p /root/backup',
  );
  for (const name of readdirSync(unpacked))
    await lab.ssh('master-0', ['sudo', 'dd', `of=/root/backup/${name}`], {
      input: readFileSync(join(unpacked, name)),
    });
  await sh(documented('kubeadm'));
  await waitUntil('the Secret reads', () => assertSecretReads(lab, 'manual').then(() => true), {
    withinMs: 180_000,
  });
});
