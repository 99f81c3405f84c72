import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Candidate, chooseSources } from '../../../domain/backups/source.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';

const GiB = 1024 ** 3;
const members = ['a', 'b', 'c'].map((id) => ({
  id,
  name: id,
  peerUrls: [],
  clientUrls: [`https://${id}:2379`],
  learner: false,
}));

/** `a` leads. */
function master(id: string, change: Partial<Candidate> = {}, status: object = {}) {
  const candidate = {
    clusterId: '1',
    memberId: id,
    members,
    spareBytes: 10 * GiB,
    hasApiServer: true,
    status: { leader: 'a', dbSizeBytes: GiB, learner: false, errors: [], ...status },
    ...change,
  };
  return { node: id, seen: known(candidate as Candidate, 'ssh') };
}

const orderOf = (...masters: Parameters<typeof chooseSources>[0]) =>
  chooseSources(masters).sources.map(({ node, witness }) => `${node}/${witness?.node ?? '-'}`);

const under = (alarm: string) =>
  orderOf(master('a'), master('b', {}, { errors: [`memberID:1 alarm:${alarm}`] }));

describe('the source of a backup', () => {
  it('is the follower with the most space, compared with the other follower', () => {
    const masters = [
      master('a', { spareBytes: 99 * GiB }),
      master('b'),
      master('c', { spareBytes: 20 * GiB }),
    ];
    assert.deepEqual(orderOf(...masters), ['c/b', 'b/c', 'a/c']);
  });

  it('is the leader if no follower qualifies, and is compared with itself if it is alone', () => {
    assert.deepEqual(
      orderOf(master('a'), master('b', { hasApiServer: false }), master('c', {}, { learner: true })),
      ['a/b'],
    );
    assert.deepEqual(orderOf(master('a')), ['a/-']);
  });

  it('is missing with a reason for each master', () => {
    assert.deepEqual(
      chooseSources([master('a', { spareBytes: GiB }), { node: 'b', seen: unknown('no quorum', 'ssh') }]),
      {
        sources: [],
        unfit: ['a: a snapshot needs 1.2 GiB of disk space, and 1.0 GiB can be spared', 'b: no quorum'],
      },
    );
  });

  it('is missing for good only if every master refuses', () => {
    for (const [cause, expected] of [
      ['PreconditionFailed', true],
      ['WrongPlatform', true],
      ['NodeScriptFailed', true],
      ['NodeUnreachable', undefined],
      [undefined, undefined],
    ] as const) {
      const masters = ['PreconditionFailed', cause].map((one) => ({
        node: 'a',
        seen: unknown('no', 'ssh', one),
      }));
      assert.equal(chooseSources(masters).isPermanent, expected, cause);
    }
  });

  it('is no member at all under the CORRUPT alarm, but any under NOSPACE', () => {
    assert.deepEqual([under('CORRUPT'), under('NOSPACE')], [[], ['b/a', 'a/b']]);
  });
});
