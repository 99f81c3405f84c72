import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import {
  areAllVotersHealthy,
  checkEtcdMajority,
} from '../../../../domain/runbooks/node-certificates/quorum.ts';

const health = (healthy?: boolean) =>
  healthy === undefined ? unknown('timed out', '') : known({ healthy, detail: '' }, '');
const mastersWith = (...states: (boolean | undefined)[]) =>
  states.map((state, index) => ({ name: `m${index}`, etcd: health(state) }));
const viewOf = (voters: string[], reads = true) =>
  ({
    read: health(reads),
    members: known([...voters.map((name) => ({ name })), { name: 'm2', learner: true }], ''),
  }) as never;

describe('a kubelet on a master is changed', () => {
  it('only with a known majority of all masters', () => {
    assert.equal(checkEtcdMajority(mastersWith(true, true, false), []), undefined);
    assert.equal(checkEtcdMajority(mastersWith(true, false), [])?.reason, 'OtherMasterUnhealthy');
    assert.equal(checkEtcdMajority(mastersWith(true, undefined, false), [])?.reason, 'OtherMasterUnknown');
    assert.equal(checkEtcdMajority(mastersWith(true), ['m1', 'm2'])?.reason, 'OtherMasterUnknown');
  });

  it('or after a restore, if etcd serves reads and all its voters are healthy', () => {
    const masters = mastersWith(true, false, false);
    assert.ok(areAllVotersHealthy(viewOf(['m0']), masters));
    for (const view of [undefined, viewOf([]), viewOf(['m0'], false), viewOf(['m0', 'm1'])])
      assert.ok(!areAllVotersHealthy(view, masters));
    assert.ok(!areAllVotersHealthy(viewOf(['m0']), mastersWith(true)));
  });
});
