import assert from 'node:assert/strict';
import { it } from 'node:test';
import { withEntry } from '../../../client/setup/inventory/entry.ts';
import { parseInventory } from '../../../worker/config/inventory.ts';

it('the manager that setup records reaches the policies of all runbooks', () => {
  const file = '/etc/cpr/clusters.yaml';
  const entry = { managedBy: 'cluster-api', api: { kubeconfig: 'k' }, ssh: {}, masters: { m: '10.0.0.1' } };
  const text = String(withEntry(file, undefined, 'prod', entry));
  const { policy, etcd } = parseInventory(text, { file, baseDir: '/etc/cpr' }).clusters['prod']!;
  assert.deepEqual([policy.managedBy, etcd.managedBy], ['cluster-api', 'cluster-api']);
});
