import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deployFile } from '../../../../client/setup/host/files.ts';
import { withEntry, withoutEntry } from '../../../../client/setup/inventory/entry.ts';
import { parseInventory } from '../../../../worker/config/inventory.ts';

const file = '/etc/cpr/clusters.yaml';
const clustersIn = (bytes?: Buffer) => parseInventory(String(bytes), { file, baseDir: '/etc/cpr' }).clusters;

test("cpr setup adds the first cluster to the installer's inventory, with signed approvals", async () => {
  const entry = { api: { kubeconfig: './prod.kubeconfig' }, ssh: {}, masters: { 'master-0': '192.0.2.1' } };
  const added = withEntry(file, Buffer.from(await deployFile('systemd/clusters.yaml')), 'prod', entry);
  assert.match(String(added), /^clusters:\n {2}prod:\n/m);
  assert.equal(clustersIn(added)['prod']?.policy.approvals, 'signed');
  assert.deepEqual(Object.keys(clustersIn(withoutEntry(file, added, 'prod'))), []);
});
