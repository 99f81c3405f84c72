import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { openOpenShiftOutages } from '../support/rescue/openshift-outages.ts';
import { labs } from '../support/use-lab.ts';
import { assertWritesKept, startWriter } from '../support/writer.ts';

const { lab, apply, expectRepaired, openSite } = await openOpenShiftOutages(labs.openshift);

test('a lost quorum is restored from the member that survived', async (t) => {
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  await apply('etcd-quorum-lost', 'master-1');
  await expectRepaired(t, 'EtcdQuorumRestore', '--confirmation-wait 20s');
  assertWritesKept(t, await writer.finish(), { mayLoseQuorum: true });
});

test('the restored cluster is set up, and gets a tested backup', async (t) => {
  const site = await openSite(t, '--backup-every 6h --new-backup-key');
  await site.run('cpr snapshots create prod', exitCodes.done);
  assert.match(await site.run('cpr snapshots list prod -o json', exitCodes.done), /"result": "passed"/);
});
