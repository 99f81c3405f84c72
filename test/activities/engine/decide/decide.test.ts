import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createDecideActivities } from '../../../../activities/engine/decide/index.ts';
import { known } from '../../../../domain/cluster/reading.ts';
import { digestOf } from '../../../../lib/digest.ts';
import { decisionOn } from '../../../support/decisions.ts';
import { incidentOn } from '../../../support/observations.ts';

const decisions = createDecideActivities();

test('the digest is the SHA-256 of canonical JSON, so anyone can verify it', () => {
  // printf '{"a":[1,true,null],"b":"é"}' | sha256sum
  const expected = '6eab153701ef60c995351765c772011bca6739878254f313acc3f11e1fef476b';
  assert.equal(digestOf({ b: 'é', a: [1, true, null] }), expected);
});

test('the digest ignores key order but not step order', () => {
  assert.equal(digestOf({ a: 1, b: { c: 2, d: 3 } }), digestOf({ b: { d: 3, c: 2 }, a: 1 }));
  assert.notEqual(digestOf(['backup', 'restart']), digestOf(['restart', 'backup']));
});

test('a verdict and its findings survive JSON serialization', async () => {
  const observation = incidentOn('master-1');
  const verdict = await decisions.decideKubeletAuthRecovery(decisionOn(observation) as never);
  assert.ok(verdict.kind === 'proceed', verdict.because);
  const restored = JSON.parse(JSON.stringify(verdict)) as typeof verdict;
  assert.deepEqual(restored, verdict);
  assert.equal(digestOf(restored.plan), verdict.digest);
  const findings = await decisions.diagnoseObservation({
    observation,
    open: known({ runs: [], leaseWatched: false }, 'Temporal'),
  });
  assert.deepEqual(JSON.parse(JSON.stringify(findings)), findings);
});
