import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { on } from '../../../../lab/faults/shared/node-health.ts';
import { powerOff, powerOn } from '../../../../lab/faults/shared/power.ts';
import { startRollout } from '../../../../lab/faults/shared/rollout.ts';
import { changeDelays, readDelays, resetDelays } from '../../../../lab/platform/delays.ts';
import { assertHealthyAndClean } from '../../support/checks/end-state.ts';
import { runCpr } from '../../support/cpr.ts';
import { enableEncryption, setEncryptionKey } from '../../support/encryption.ts';
import { requireHealthyEtcd } from '../../support/etcd/cases.ts';
import { assertEtcdHealthy } from '../../support/etcd/health.ts';
import { revisionOf, until, untilSettled, untilThreeVoters } from '../../support/etcd/operator.ts';
import { untilEtcdApprovalRequest } from '../../support/etcd/recoveries.ts';
import { assertDataLossMatchesPlan, openRestoreFixture } from '../../support/etcd/restore-fixture.ts';
import { removeRetained } from '../../support/leftovers.ts';
import { exclusive, labs } from '../../support/use-lab.ts';
import { startWriter } from '../../support/writer.ts';

const restore = await openRestoreFixture(exclusive(labs.openshift));
const { lab, fixture } = restore;
const backup = '/home/core/backup/snapshot_1.db';
const onAll = (script: string) =>
  Promise.all(lab.masters.map((node) => on(lab, node, 'bash', '-ec', script)));

await fixture.startWorker();
beforeEach(async () => {
  await requireHealthyEtcd(lab);
  await removeRetained(lab);
  await onAll('mkdir -p /home/core/backup');
});
afterEach(() => fixture.endRecovery());

/** The maximum number of members that were down at the same time before `end`. */
async function mostDownUntil(end: Promise<unknown>) {
  const ended = end.then(() => true);
  let most = 0;
  do
    most = Math.max(
      most,
      (await onAll("ss -Hltn 'sport = :2380'")).filter((line) => line.trim() === '').length,
    );
  while (!(await Promise.race([ended, sleep(1000, false)])));
  return most;
}

test('restores an encrypted backup taken under NOSPACE, one rollout before a power failure', async (t) => {
  await enableEncryption(lab);
  await lab.kubectl(['create', 'secret', 'generic', 'encrypted', '--from-literal=key=value']);
  const revision = await revisionOf(lab);
  await restore.break('etcd-full', 'master-0');
  await lab.etcdctl('master-0', ['snapshot', 'save', backup]);
  await restore.heal('etcd-full', 'master-0');
  await untilThreeVoters(lab, 'master-0');
  await startRollout(lab, 'after the backup');
  await untilSettled(lab, revision + 1);
  const quick = readDelays(lab.settings);
  t.after(() => changeDelays(lab.settings, quick));
  resetDelays(lab.settings, 'etcdWaitsForClosedConnections', 'operatorLeaseSeconds', 'operatorLagFactor');
  await restore.break('etcd-all-corrupt', 'master-0');
  await powerOff(lab, lab.masters);
  await powerOn(lab, lab.masters);

  await setEncryptionKey(lab, '2');
  await restore.recover('--runbook=EtcdQuorumRestore');
  const { state, outcome } = await restore.expectOutcome(t, 'EncryptionKeyMissing');
  assert.equal(state.gate, undefined, 'refused before approval');
  assert.match(outcome.sentence, /aescbc:1/);

  await setEncryptionKey(lab, '1');
  await restore.recover();
  const params = await restore.approve(t);
  assert.deepEqual(
    [params.restore?.source.path, params.alarms, params.restore?.unchecked],
    [backup, ['NOSPACE'], []],
  );
  await until('cpr status shows what the step is waiting for', 10, async () => {
    const { stdout } = await runCpr(fixture, ['status', lab.name]);
    if (!stdout.includes('Waiting for the etcd operator to acquire')) return stdout;
    t.diagnostic(stdout);
    return true;
  });
  const label = await on(
    lab,
    'master-0',
    'jq',
    '-r',
    '.metadata.labels.revision',
    '/etc/kubernetes/manifests/etcd-pod.yaml',
  );
  assert.equal(Number(label), revision);
  await untilThreeVoters(lab, 'master-0', 15);
  assert.equal(
    await mostDownUntil(restore.expectOutcome(t, 'healed')),
    1,
    'the rollout restarts one member at a time',
  );
  assert.equal(
    await lab.kubectl(['get', 'secret', 'encrypted', '-o', 'jsonpath={.data.key}']),
    btoa('value'),
  );
  await assertEtcdHealthy(lab);
  await assertHealthyAndClean(fixture);
});

test('every WAL is damaged: the newest database is restored, not the older backup', async (t) => {
  await lab.etcdctl('master-0', ['snapshot', 'save', backup]);
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  await lab.kubectl(['create', 'configmap', 'after-the-backup']);
  await sleep(15_000);
  await onAll('pkill -STOP -x etcd');
  await onAll('LC_ALL=C sed -i s/after-the-backup/AFTER-the-backup/ /var/lib/etcd/member/wal/*.wal');
  await onAll('pkill -KILL -x etcd');
  await until('etcd rejects its WAL', 6, async () => {
    const counts = await onAll(
      "cat /var/log/pods/openshift-etcd_etcd-master*/etcd/*.log | grep -c 'crc mismatch' || :",
    );
    return counts.every((count) => Number(count) > 0) || 'not yet';
  });
  await restore.recover();
  const params = await restore.approve(t);
  assert.equal(params.restore?.source.way, 'database');
  await restore.expectOutcome(t, 'healed');
  await lab.kubectl(['get', 'configmap', 'after-the-backup']);
  await assertDataLossMatchesPlan(t, writer, params);
  await assertEtcdHealthy(lab);
  await assertHealthyAndClean(fixture);
});

test('if the kubelet certificates have also expired, the other members join after NodeCertificates', async (t) => {
  await restore.break('all-masters-off-for-weeks', 'master-0');
  await restore.break('power-cut-two-disks', 'master-1');
  await restore.recover();
  await restore.approve(t);
  assert.equal((await restore.expectOutcome(t, 'owed')).outcome.nextRunbook, 'NodeCertificates');
  const { digest } = await untilEtcdApprovalRequest(await restore.recover());
  await restore.runAs('grace', 'approve', lab.name, `--digest=${digest}`);
  await restore.expectOutcome(t, 'healed');
  await untilThreeVoters(lab, 'master-1', 20);
  await assertHealthyAndClean(fixture);
});
