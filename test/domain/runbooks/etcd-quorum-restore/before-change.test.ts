import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  checkBeforeFence,
  checkBeforeStart,
} from '../../../../domain/runbooks/etcd-quorum-restore/preflight/before-change.ts';
import { inspected, on, quorumPlan } from '../../../support/etcd/quorum.ts';

test('the cluster must still match the approved plan just before each change', () => {
  const { pins: params } = quorumPlan(inspected('runs', 'lost', 'off'));
  const written = inspected('runs', 'lost', 'off');
  assert.equal(checkBeforeFence(written, params), undefined);
  on(written, 0).answer!.revision += 1;
  assert.match(checkBeforeFence(written, params)!, /80045.*80044/);
  assert.match(checkBeforeFence(inspected('runs', 'runs', 'off'), params)!, /has a leader/);
  assert.equal(checkBeforeStart(inspected('lost', 'lost', 'off'), params), undefined);
  assert.match(checkBeforeStart(inspected('lost', 'lost', 'stopped'), params)!, /master-2 is reachable/);
  assert.match(checkBeforeStart(inspected('lost', 'off', 'off'), params)!, /master-1 is unreachable/);
  assert.match(checkBeforeStart(inspected('lost', 'stopped', 'off'), params)!, /data.*on master-1/);
});

const changes: [RegExp, (seen: ReturnType<typeof inspected>) => unknown][] = [
  [/cannot be fenced/, (seen) => (on(seen, 0).peers[1]!.port = 'open')],
  [/master-2 is not powered off/, (seen) => (on(seen, 0).peers[2]!.port = 'refused')],
  [/master-1 is not powered off/, (seen) => Object.assign(seen.masters[1]!.seen, { reason: 'LoginDenied' })],
  [
    /master-1 may be running/,
    (seen) => Object.assign(seen.masters[1]!.seen, { reason: 'ConnectionUnclear' }),
  ],
  [/API can still/, (seen) => (seen.apiReads = true)],
  [/HTTP 403/, (seen) => (on(seen, 0).probeError = 'HTTP 403')],
  [/has data again/, (seen) => (on(seen, 0).listening = true)],
];

for (const [because, change] of changes)
  test(`the restored cluster is not started: ${because.source}`, () => {
    const { pins: params } = quorumPlan(inspected('runs', 'off', 'off'), { off: ['master-1', 'master-2'] });
    const fenced = inspected('lost', 'off', 'off');
    assert.equal(checkBeforeStart(fenced, params), undefined);
    change(fenced);
    assert.match(checkBeforeStart(fenced, params) ?? '', because);
  });
