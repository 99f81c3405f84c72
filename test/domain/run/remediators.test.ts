import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decidePause, decideResume, pausesIn } from '../../../domain/run/remediators.ts';

const metadata = { name: 'control-plane', resourceVersion: '7' };
const ours = 'control-plane-recovery run r1';

function check(pauseRequests?: string[]): object {
  return { metadata, spec: { minHealthy: '51%', ...(pauseRequests && { pauseRequests }) } };
}

/** Returns the patch without its resourceVersion test. */
function patchOf(decision: ReturnType<typeof decidePause>): unknown[] {
  assert.equal(decision.is, 'open');
  const [version, ...rest] = decision.is === 'open' ? decision.patch : [];
  assert.deepEqual(version, { op: 'test', path: '/metadata/resourceVersion', value: '7' });
  return rest;
}

test('resuming a NodeHealthCheck that had no pause requests removes the list again', () => {
  assert.deepEqual(patchOf(decidePause('NodeHealthCheck', check(), 'r1')), [
    { op: 'add', path: '/spec/pauseRequests', value: [ours] },
  ]);
  assert.deepEqual(patchOf(decideResume('NodeHealthCheck', check([ours]), 'r1')), [
    { op: 'test', path: '/spec/pauseRequests', value: [ours] },
    { op: 'remove', path: '/spec/pauseRequests' },
  ]);
});

test('only this run’s entry is removed from a shared list', () => {
  assert.deepEqual(patchOf(decideResume('NodeHealthCheck', check(['theirs', ours]), 'r1')), [
    { op: 'test', path: '/spec/pauseRequests/1', value: ours },
    { op: 'remove', path: '/spec/pauseRequests/1' },
  ]);
  assert.deepEqual(decideResume('NodeHealthCheck', check(['theirs']), 'r1'), { is: 'so' });
});

/** The status as the node-healthcheck-operator writes it. */
const remediating = (change: object = {}) => ({
  ...check(),
  status: {
    phase: 'Remediating',
    unhealthyNodes: [
      {
        name: 'master-1',
        remediations: [
          {
            resource: { kind: 'SelfNodeRemediation', name: 'master-1' },
            started: '2026-11-22T12:05:00Z',
          },
        ],
        ...change,
      },
    ],
  },
});
const older = { ...check(), status: { inFlightRemediations: { 'master-1': '2026-11-22T12:05:00Z' } } };

test('the nodes that a NodeHealthCheck is remediating are detected', () => {
  for (const object of [remediating(), older])
    assert.deepEqual(pausesIn('NodeHealthCheck', object).remediates, ['master-1']);
  for (const object of [
    check(),
    remediating({ remediations: undefined }),
    remediating({ conditionsHealthyTimestamp: '2026-11-22T12:09:00Z' }),
    remediating({ name: 'no node\n' }),
    { ...check(), status: { unhealthyNodes: [null, 'x'] } },
  ])
    assert.equal(pausesIn('NodeHealthCheck', object).remediates, undefined);
});
