import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  checkNewOverride,
  type OverrideEnd,
  type OverrideState,
  parseOverrideRequest,
  renderOverride,
} from '../../../domain/overrides/state.ts';

const owner = { workflow: 'recovery/lab', run: 'run-1' };
const deadline = '2026-11-22T21:00:00.000Z';
const now = Date.parse('2026-11-22T20:50:00Z');
const state: OverrideState = {
  cluster: 'lab',
  target: 'etcd-unsafe-override',
  id: 'lease-1',
  owner,
  deadline,
  phase: 'watching',
};
const foreign: OverrideEnd = {
  outcome: 'foreign',
  changed: false,
  keyRemains: true,
  sentence: 'the key is still set',
  evidence: ['the key is "yes"', 'by | somebody'],
};

describe('The override page', () => {
  it('shows the setting, its owner, the deadline and how to revert it', () => {
    const page = renderOverride(state);
    for (const expected of ['useUnsupportedUnsafe', 'recovery/lab', deadline, '`released`'])
      assert.ok(page.includes(expected), expected);
  });

  it('shows the revert error until the revert succeeds', () => {
    const reverting: OverrideState = {
      ...state,
      phase: 'putting-back',
      because: 'deadline',
      lastError: 'forbidden',
    };
    assert.match(
      renderOverride(reverting),
      /reverting\*\* because its deadline passed[\s\S]*retried[\s\S]*forbidden/,
    );
    const end: OverrideEnd = {
      ...foreign,
      outcome: 'restored',
      keyRemains: false,
      sentence: 'the key was removed',
      evidence: [],
    };
    const done = renderOverride({ ...reverting, phase: 'over', end });
    assert.doesNotMatch(done, /forbidden/);
    assert.match(done, /the key was removed/);
  });

  it('requires manual action if someone else changed the setting, and escapes the evidence', () => {
    const page = renderOverride({ ...state, phase: 'over', because: 'released', end: foreign });
    assert.match(page, /manual action required/);
    assert.match(page, /by \\\| somebody/);
  });
});

describe('A watchdog request', () => {
  const request = { cluster: 'lab', target: 'etcd-unsafe-override', owner, deadline };
  it('is accepted without its unknown fields', () => {
    assert.deepEqual(parseOverrideRequest({ ...request, more: 1 }, 'override-lease/lab', now), request);
  });
  it('needs the cluster of its workflow ID, a known target, an owner and a deadline within an hour', () => {
    const invalid: [unknown, string][] = [
      [request, 'override-lease/other'],
      [{ ...request, target: 'toString' }, 'override-lease/lab'],
      [{ ...request, owner: 'ada' }, 'override-lease/lab'],
      [{ ...request, deadline: '2026-11-22T21:50:01Z' }, 'override-lease/lab'],
      [{ ...request, deadline: 1 }, 'override-lease/lab'],
      [new Uint8Array(3), 'override-lease/lab'],
      [undefined, 'override-lease/lab'],
    ];
    for (const [input, id] of invalid)
      assert.ok('wrong' in parseOverrideRequest(input, id, now), JSON.stringify(input));
  });
  it('cannot create an override on a retired target, but can revert one from an earlier release', () => {
    const retired = { ...request, target: 'lab-lease-proof' } as const;
    assert.match(checkNewOverride(retired) ?? '', /"lab-lease-proof" is retired/);
    assert.equal(checkNewOverride({ ...retired, because: 'deadline' }), undefined);
    assert.equal(checkNewOverride({ ...retired, target: 'etcd-unsafe-override' }), undefined);
  });
});
