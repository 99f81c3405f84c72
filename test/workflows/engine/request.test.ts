import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ApplicationFailure } from '@temporalio/common';
import { readRequest } from '../../../workflows/engine/request.ts';

const good = { cluster: 'prod-eu-1', requester: 'ada', origin: 'cli' };
const id = 'recovery/prod-eu-1';

describe('a recovery request', () => {
  it('is read without unknown fields', () => {
    const sent = { ...good, node: 'master-1', dryRun: true, force: true };
    assert.deepEqual(readRequest(sent, id), { ...good, node: 'master-1', dryRun: true });
  });

  it('defaults to the Web UI as its origin', () => {
    assert.equal(readRequest({ cluster: 'prod-eu-1', requester: 'ada' }, id).origin, 'web-ui');
  });

  it('needs only the cluster', () => {
    assert.deepEqual(readRequest({ cluster: 'prod-eu-1' }, id), {
      cluster: 'prod-eu-1',
      requester: 'web-ui',
      origin: 'web-ui',
    });
  });

  for (const [what, input] of [
    ['nothing', undefined],
    ['a string', 'prod-eu-1'],
    ['no cluster', { requester: 'ada' }],
    ['an empty requester', { cluster: 'prod-eu-1', requester: '' }],
    ['an empty node, which must never mean "all"', { ...good, node: '' }],
    ['null for a node', { ...good, node: null }],
    ['a dry run that is not a boolean', { ...good, dryRun: 'false' }],
    ['a cluster that is not a string', { ...good, cluster: ['prod-eu-1'] }],
  ] as const) {
    it(`is rejected with an example, given ${what}`, () => {
      assert.throws(() => readRequest(input, id), isBadRequest(/"cluster":"prod-eu-1"/));
    });
  }

  it('is rejected under any workflow ID other than the cluster lock', () => {
    for (const other of ['recovery/prod-eu-2', 'recovery/prod-eu-1/2', 'mine']) {
      assert.throws(
        () => readRequest(good, other),
        isBadRequest(/expected the workflow ID recovery\/prod-eu-1/),
      );
    }
  });
});

function isBadRequest(expected: RegExp) {
  return (error: unknown) =>
    error instanceof ApplicationFailure && error.type === 'BadRequest' && expected.test(error.message);
}
