import assert from 'node:assert/strict';
import { test } from 'node:test';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { hostOf, logError } from '../../support/hosts.ts';
import { healthyObservation } from '../../support/observations.ts';

function findingsFor(keys: (string[] | undefined)[], logged?: string, observation = healthyObservation()) {
  for (const [index, own] of keys.entries())
    if (own) hostOf(observation, `master-${index}`).serviceAccountKeys = own;
  if (logged) logError(observation, 'kube-apiserver', logged);
  return diagnose(observation, known({ runs: [], leaseWatched: false }, 'Temporal'));
}

function severityOf(keys: (string[] | undefined)[], logged?: string) {
  return findingsFor(keys, logged).find(({ code }) => code === 'ServiceAccountKeysDiffer')?.severity;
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

test("different keys explain the rejection of cpr's requests, but only if they are in use", () => {
  const observation = healthyObservation();
  observation.masters[0]!.mirrorPods = unknown('401 Unauthorized', 'GET pods', 'ApiForbidden', {
    reason: 'Unauthorized',
  });
  const causesWith = (logged?: string) =>
    findingsFor([['a'], ['a'], ['b']], logged, structuredClone(observation))
      .filter(({ cause }) => cause === undefined)
      .map(({ code }) => code);
  assert.deepEqual(causesWith(rejected), ['ServiceAccountKeysDiffer']);
  assert.deepEqual(causesWith(), ['ApiRequestsFailing', 'ServiceAccountKeysDiffer']);
});
