import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planRunbook, simulateCluster, unmetConditions } from 'control-plane-recovery/testing';

const module = new URL('./runbook.ts', import.meta.url);
const cluster = simulateCluster('kubeadm');
const parameters = { keyName: 'key2' };
const scripts = { 'check-configuration.sh': true, 'check-key.sh': true, 'check-storage.sh': true } as const;

test('finishes each phase on all masters before it begins the next', () => {
  const verdict = planRunbook(module, cluster, { parameters, scripts });
  assert.equal(verdict.kind, 'proceed', verdict.because);
  const scriptSteps = verdict.plan.steps.filter(({ script }) => script);
  assert.deepEqual(
    scriptSteps.map(({ id }) => id.replace(/^run-(.*)-master-/, '$1 ')).join(', '),
    'generate 0, add 0, copy 1, add 1, copy 2, add 2, promote 0, promote 1, promote 2, rewrite 0, remove 0, remove 1, remove 2',
  );
});

test('refuses if one master cannot take the key', () => {
  const verdict = planRunbook(module, cluster, {
    parameters,
    scripts: {
      'check-configuration.sh': ({ node }) => node !== 'master-2' || 'already has a key named key2',
    },
  });
  assert.equal(verdict.kind, 'refuse');
  assert.equal(verdict.reason, 'PreflightCheckFailed');
});

test('refuses if a master is missing from the inventory', () => {
  const value = [{ name: 'master-3', ready: 'True', cordoned: false, isMaster: true } as const];
  const larger = { ...cluster, workers: { known: true, value, source: 'test' } as const };
  const verdict = planRunbook(module, larger, { parameters, scripts });
  assert.equal(verdict.kind, 'refuse');
  assert.equal(verdict.reason, 'PreflightCheckFailed');
});

test('lets no master write with the new key, or drop the old one, while another lacks the new key', () => {
  const unmet = unmetConditions(
    module,
    { before: cluster, after: cluster },
    {
      parameters,
      scripts: {
        ...scripts,
        'check-stage.sh': ({ node, args }) =>
          node !== 'master-2' || args.includes('original') || 'no new key',
      },
    },
  );
  assert.deepEqual(
    [...new Set(unmet.map(({ step }) => step).filter((step) => step.startsWith('run-')))],
    [
      'run-promote-master-0',
      'run-promote-master-1',
      'run-rewrite-master-0',
      'run-remove-master-0',
      'run-remove-master-1',
    ],
  );
});
