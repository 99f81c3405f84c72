import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { expectNoKeys } from '../support/drills/drill-lab.ts';
import { openOpenShiftOutages } from '../support/rescue/openshift-outages.ts';
import { labs } from '../support/use-lab.ts';

const { lab, ada, apply, openSite } = await openOpenShiftOutages(labs['openshift-1']);
const { done, waiting } = exitCodes;

test('a single node with a corrupt database is restored from its backup', async (t) => {
  const site = await openSite(t, '--backup-every 6h --new-backup-key --backup-key prod.age-key');
  await lab.kubectl(['create', 'configmap', 'in-the-backup']);
  await site.run('cpr snapshots create prod', done);
  await lab.kubectl(['create', 'configmap', 'after-the-backup']);
  await apply('etcd-all-corrupt');
  await site.until('cpr diagnose prod -o json', /EtcdDataUnreadable/);

  await site.run('cpr snapshots restore prod --identity prod.age-key', waiting);
  await site.approve();
  await site.run('cpr watch prod', done);
  const configMaps = await lab.kubectl(['get', 'configmaps']);
  assert.match(configMaps, /in-the-backup/);
  assert.doesNotMatch(configMaps, /after-the-backup/);
  await site.run('cpr diagnose prod', done);
  await expectNoKeys(ada);
});
