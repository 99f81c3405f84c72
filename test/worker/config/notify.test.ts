import assert from 'node:assert/strict';
import { it } from 'node:test';
import { parseInventory } from '../../../worker/config/inventory.ts';

it('a practice cluster pages only if it names the PagerDuty target', () => {
  const text = JSON.stringify({
    notify: { oncall: { pagerduty: './oncall' }, ops: { slack: './ops' } },
    clusters: {
      real: { api: { kubeconfig: './real' }, masters: { 'master-0': { address: '192.0.2.1' } } },
      'simulated-quiet': { simulated: './quiet.db' },
      'simulated-drill': { simulated: './drill.db', notify: ['oncall'] },
    },
  });
  const { clusters } = parseInventory(text, { file: 'clusters.yaml', baseDir: '/etc/cpr' });
  assert.deepEqual(
    Object.values(clusters).map(({ policy }) => policy.notify),
    [['oncall', 'ops'], ['ops'], ['oncall']],
  );
});
