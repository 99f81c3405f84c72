import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { exitCodes } from '../../../../client/exit-codes.ts';
import { etcdData } from '../../../../lab/faults/etcd/outage.ts';
import { untilAllHealthy } from '../../../../lab/faults/kubeadm/control-plane.ts';
import { LOST_KEY } from '../../../../lab/faults/kubeadm/stale-database.ts';
import { powerOff, powerOn } from '../../../../lab/faults/shared/power.ts';
import { mustRun } from '../../../../lib/process.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { poll } from '../../../../lib/wait.ts';
import { approve, openRescueLab } from './rescue-lab.ts';

/** Every master boots with files from which etcd cannot start, and there is no backup. */
export async function testPowerLoss(masters: 1 | 3): Promise<void> {
  const { lab, sh, host, admin, apply, expectRescued } = await openRescueLab({
    platform: 'kubeadm',
    masters,
  });
  const rescue = `cpr rescue ${host()} --confirmation-wait 10s`;

  /** `damage` runs in each member directory while the masters are off. */
  async function reboot(damage = ':'): Promise<void> {
    await powerOff(lab, lab.masters);
    for (const node of lab.masters)
      await mustRun(['env', '-C', `${etcdData(lab, node)}/member`, 'sh', '-ec', damage]);
    await powerOn(lab, lab.masters);
  }

  async function restoresDatabase(t: TestContext, fault: () => Promise<void>): Promise<string> {
    const kept = `kept-${crypto.randomUUID()}`;
    await lab.kubectl(['create', 'configmap', kept]);
    for (const node of lab.masters) {
      // What an earlier restore kept would be another source.
      await sh(node, 'rm -rf /var/lib/etcd{-,/}quarantine-* /var/lib/etcd-recovery/*/snapshot.db');
      await sh(node, `until grep -q ${kept} /var/lib/etcd/member/snap/db; do sleep 0.1; done`);
    }
    await fault();
    const ada = await admin();
    const terminal = ada.start(rescue);
    await approve(terminal, 'EtcdQuorumRestore');
    const screen = await expectRescued(t, ada, terminal);
    assert.match(screen, /from the database in \/var\/lib\/etcd\/member/);
    await lab.kubectl(['delete', 'configmap', kept]);
    return screen;
  }

  // First, because a restore resets the database's index, and a new WAL would soon catch up with it.
  test('a database without a WAL is restored', async (t) => {
    await restoresDatabase(t, () => reboot('rm wal/*'));
  });

  test('a stale database is restored, and the cluster is healthy after another reboot', async (t) => {
    const screen = await restoresDatabase(t, () => apply('power-cut-stale-database'));
    assert.match(screen, /Lost: any later write \(at least \d\d+ committed WAL entries\)/);
    await reboot();
    await untilAllHealthy(lab, new Date(), { progress: silentProgress() });
    const { header, kvs } = JSON.parse(await lab.etcdctl('master-0', ['get', LOST_KEY, '-w', 'json']));
    assert.deepEqual([header.revision > 1e9, kvs], [true, undefined]);
    const ada = await admin();
    const isHealthy = async () => (await ada.sh(`cpr diagnose ssh://${host()}`)).code === 0;
    assert.ok(await poll(isHealthy, { everyMs: 3000, maxTries: 20 }));
  });

  test('a torn database is refused, and an intact one with a torn WAL is restored', async (t) => {
    await restoresDatabase(t, async () => {
      await reboot('cp snap/db intact; dd if=/dev/zero of=snap/db bs=4k seek=20 count=40 conv=notrunc');
      const { code, text } = await (await admin()).sh(rescue);
      assert.equal(code, exitCodes.refused, text);
      assert.match(text, /no master has an intact database or snapshot.* Do not delete the damaged files/);
      await reboot('mv intact snap/db; yes | dd of=$(ls wal/*.wal) bs=4k seek=1 count=1 conv=notrunc');
    });
  });
}
