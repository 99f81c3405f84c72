import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { runScript } from '../../../activities/cluster/etcd/run-script.ts';
import { redeploymentReason } from '../../../domain/diagnosis/revisions.ts';
import { fails } from '../support/failures.ts';
import { fakeNode } from '../support/fakes/node.ts';

const ownReason = redeploymentReason({ runId: 'r1', revision: 9 });

function operator(resourceVersion: string, forceRedeploymentReason?: string): string {
  const spec = { managementState: 'Managed', forceRedeploymentReason };
  return JSON.stringify({ metadata: { resourceVersion }, spec });
}

/** The worker has checked version 7 of the operator's object. */
function setUp(t: TestContext, object = operator('7')) {
  const node = fakeNode(t);
  node.write('fake/operator', object);
  const access = { transport: node.transport, signal: t.signal };
  async function force({ kind = 'kubeapiserver', version = '7', reason = ownReason } = {}) {
    const values = await runScript(
      access,
      'master-1',
      ['force-revision.sh', kind, version, reason],
      30_000,
      'r1',
    );
    return [values['state'], values['changed']];
  }
  const calls = () => (node.has('fake/arguments') ? node.read('fake/arguments').split('\n') : []);
  return {
    node,
    force,
    stored: () => node.read('fake/operator').trim(),
    patches: () => calls().filter((line) => line.includes(' patch ')),
  };
}

describe('force-revision.sh', () => {
  for (const kind of ['kubeapiserver', 'kubecontrollermanager', 'kubescheduler'])
    it(`sets only the reason of ${kind}s/cluster, with the admin kubeconfig`, async (t) => {
      const { force, stored, patches } = setUp(t);
      assert.deepEqual(await force({ kind }), ['forced', 'yes']);
      assert.equal(stored(), operator('8', ownReason));
      assert.match(
        patches().join('\n'),
        new RegExp(`/localhost-recovery.kubeconfig .* patch ${kind}s.operator.openshift.io cluster `),
      );
    });

  it('replaces an earlier reason, and repeats nothing', async (t) => {
    const { force, stored, patches } = setUp(t, operator('7', 'recovery-1'));
    assert.deepEqual(await force(), ['forced', 'yes']);
    assert.deepEqual(await force(), ['forced', 'no']);
    assert.deepEqual([stored(), patches().length], [operator('8', ownReason), 1]);
  });

  it('sends no patch if the object has changed since the worker checked it', async (t) => {
    const { force, patches } = setUp(t, operator('8'));
    assert.deepEqual([await force(), patches()], [['outdated', 'no'], []]);
  });

  it('keeps a reason that is set between its read and its patch', async (t) => {
    const { node, force, stored } = setUp(t);
    node.write('fake/operator-before-patch', operator('8', 'recovery-1'));
    assert.deepEqual([await force(), stored()], [['outdated', 'no'], operator('8', 'recovery-1')]);
  });

  it('reads the object back if the response is lost', async (t) => {
    const { node, force, patches } = setUp(t);
    node.write('fake/drops-patch-response', 'once\n');
    assert.deepEqual([await force(), patches().length], [['forced', 'yes'], 1]);
  });

  for (const [request, message] of [
    ['get', /could not read kubeapiservers\/cluster: .*connection reset/],
    ['patch', /could not patch kubeapiservers\/cluster: .*connection reset/],
  ] as const)
    it(`can be retried if its ${request} request fails`, async (t) => {
      const { node, force, stored } = setUp(t);
      node.write(`fake/drops-${request}`, 'once\n');
      await assert.rejects(force(), fails('OutcomeUnknown', message));
      assert.equal(stored(), operator('7'));
    });

  it('refuses another kind, a malformed version, a foreign reason and another machine', async (t) => {
    const { node, force, patches } = setUp(t);
    for (const wrong of [{ kind: 'etcd' }, { version: '' }, { reason: 'recovery-1' }])
      await assert.rejects(force(wrong), fails('PreconditionFailed'));
    node.unit({ Environment: 'KUBELET_NODE_NAME=master-2' });
    node.write('proc/sys/kernel/hostname', 'master-2\n');
    await assert.rejects(force(), fails('PreconditionFailed', /is named 'master-2'/));
    assert.deepEqual(patches(), []);
  });
});
