import assert from 'node:assert/strict';
import { test } from 'node:test';
import { known } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { hostOf, logError } from '../../support/hosts.ts';
import { healthyObservation } from '../../support/observations.ts';

function severityOf(keys: (string[] | undefined)[], logged?: string) {
  const observation = healthyObservation();
  for (const [index, own] of keys.entries())
    if (own) hostOf(observation, `master-${index}`).serviceAccountKeys = own;
  if (logged) logError(observation, 'kube-apiserver', logged);
  const findings = diagnose(observation, known({ runs: [], leaseWatched: false }, 'Temporal'));
  return findings.find(({ code }) => code === 'ServiceAccountKeysDiffer')?.severity;
}

const rejected = 'Unable to authenticate the request: [invalid bearer token, square/go-jose: error]';

test('a rotation, an unread key and a stale token are not reported', () => {
  assert.equal(severityOf([['a'], ['a', 'b'], ['a', 'b']]), undefined);
  assert.equal(severityOf([['a'], undefined, ['a']]), undefined);
  assert.equal(severityOf([['a'], ['a'], ['a']], rejected), undefined);
});

test('different keys are a warning until an API server rejects a token', () => {
  assert.equal(severityOf([['a'], ['b'], undefined]), 'warning');
  assert.equal(severityOf([['a'], ['a', 'b'], ['b']]), 'warning');
  assert.equal(severityOf([['a'], ['b'], ['a']], rejected), 'critical');
});
