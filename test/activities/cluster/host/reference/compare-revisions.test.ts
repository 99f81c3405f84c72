import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { copyPath, managedMaster, manifestOf, manifestPath } from '../../../support/fakes/managed-master.ts';

const api = 'kube-apiserver';
const stopped = `/home/core/assets/manifests-stopped/${api}-pod.yaml`;

type Change = (node: ReturnType<typeof managedMaster>) => unknown;

const remove: Change = (node) => node.remove(manifestPath(api));
const replace =
  (text: string, component = api): Change =>
  (node) =>
    node.write(manifestPath(component), text);
const moveTo =
  (path: string, writtenAt: number): Change =>
  (node) => {
    remove(node);
    node.write(path, manifestOf(api, 10, '--edited'));
    node.touch(path, writtenAt);
  };

/** `on request`: only if the user chooses to. */
const cases: [when: string, Change, revision?: number, restored?: 'yes' | 'on request' | 'no'][] = [
  ['it is missing', remove, 10, 'yes'],
  ['it is empty', replace(''), 10, 'yes'],
  ['it is truncated', replace(manifestOf(api, 10).slice(0, 90)), 10, 'yes'],
  ['it is edited', replace(manifestOf(api, 10, '--typo')), 10, 'yes'],
  ['it is an edited older revision', replace(manifestOf(api, 9, '--typo')), 9, 'yes'],
  ['it is exactly an older revision', replace(manifestOf(api, 9))],
  [
    'cpr has lowered its revision label',
    replace(manifestOf('etcd', 10).replace('"revision"', '"revision":"0","cpr-installed-revision"'), 'etcd'),
  ],
  [
    'it is that of a restore',
    replace(manifestOf('etcd', 10, '--force-new-cluster'), 'etcd'),
    10,
    'on request',
  ],
  ['it is a fallback', replace(manifestOf(api, 9, 'fallback-for-revision')), 9, 'on request'],
  ["OpenShift's restore script has moved it", moveTo(stopped, 10_000), 10, 'on request'],
  ['a restore moved an earlier revision', moveTo(stopped, 9000), 10, 'yes'],
  ['an edited copy is in the parent directory', moveTo(`/etc/kubernetes/${api}-pod.yaml`, 10_000), 10, 'yes'],
  [
    'a lower revision was written last',
    (node) => [remove(node), node.touch(copyPath(api, 9), 11_000)],
    9,
    'on request',
  ],
  ["it is etcd's, and missing", (node) => node.remove(manifestPath('etcd')), 10, 'yes'],
  [
    "it is etcd's, and the data is gone",
    (node) => [node.remove(manifestPath('etcd')), node.remove('/var/lib/etcd/member')],
    10,
    'no',
  ],
];

describe('comparing a manifest with its revisions', { concurrency: 2 }, () => {
  for (const [when, change, revision, restored] of cases)
    it(`${revision ? `uses revision ${revision} (restored: ${restored})` : 'finds nothing'} if ${when}`, async (t) => {
      const node = managedMaster(t);
      change(node);
      const { items } = await node.compare();
      assert.deepEqual(
        items.map((one) => [one.revision, one.correction ? (one.consequence ? 'on request' : 'yes') : 'no']),
        revision ? [[revision, restored]] : [],
      );
    });

  it('shows the edited lines, but not the values of variables', async (t) => {
    const node = managedMaster(t);
    node.write(manifestPath(api), manifestOf(api, 10, '--v=9').replace('hunter2', 'hunter3'));
    const { readBy, found, expected } = (await node.compare()).byPath[manifestPath(api)]!;
    assert.deepEqual([readBy, found[0]?.trim(), expected[0]?.trim()], [[api], '- --v=9', '- --v=2']);
    assert.doesNotMatch([...found, ...expected].join(), /hunter/);
  });

  it('removes a second manifest of a component, but no other pod', async (t) => {
    const node = managedMaster(t);
    const copy = `${manifestPath('kube-scheduler')}.bak`;
    node.write(copy, manifestOf('kube-scheduler', 9));
    node.write(manifestPath('monitor'), manifestOf(api, 10).replace(`"${api}"`, `"${api}-startup-monitor"`));
    node.write('/etc/kubernetes/manifests/notes', '{ not a pod');
    const { items, compared } = await node.compare();
    assert.deepEqual(
      items.map(({ id, path, readBy }) => [path, readBy, compared.comparisons.get(id)?.instruction]),
      [[copy, ['kube-scheduler'], 'remove']],
    );
  });
});
