import { after, test } from 'node:test';
import { eraseData } from '../../../lab/faults/etcd/outage.ts';
import { powerOff, powerOn } from '../../../lab/faults/shared/power.ts';
import { startS3Server } from '../../support/backups/s3-server.ts';
import { testBackups } from '../support/backups/backup-lab.ts';
import { assertRestored, loseEverything } from '../support/backups/disaster.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { assertEtcdHealthy } from '../support/etcd/health.ts';
import { openRestoreFixture } from '../support/etcd/restore-fixture.ts';
import { exclusive, labs } from '../support/use-lab.ts';

const s3 = await startS3Server();
after(() => s3[Symbol.asyncDispose]());
const restore = await openRestoreFixture(exclusive(labs.openshift), {
  backups: { every: '1m', s3: s3.bucket('etcd/') },
});
const { lab, fixture } = restore;
await fixture.startWorker();

testBackups(fixture);

test('after all data is lost, one command and two approvals restore a scheduled backup from S3', async (t) => {
  await loseEverything(t, fixture, async () => {
    await powerOff(lab, lab.masters);
    for (const node of lab.masters) await eraseData(lab, node);
    await powerOn(lab, lab.masters);
  });
  await restore.approve(t);
  await restore.expectOutcome(t, 'healed');
  await assertRestored(fixture);
  await assertEtcdHealthy(lab);
  await assertHealthyAndClean(fixture);
});
