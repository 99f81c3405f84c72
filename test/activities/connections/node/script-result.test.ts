import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { classifyScriptError } from '../../../../activities/connections/node/script-result.ts';
import { releasedHashes } from '../../../support/released.ts';
import { classifiedAs } from '../../support/failures.ts';
import { fakeNode } from '../../support/fakes/node.ts';

const call = { node: 'master-1', script: 'back-up-kubelet.sh', runId: 'run', args: ['master-1'] } as const;

it("a script's reason counts, and not its message", () => {
  assert.deepEqual(classifyScriptError({ error: 'line 1: no', reason: 'WrongNodeName', found: 'a' }), {
    reason: 'WrongNodeName',
    found: 'a',
  });
  assert.deepEqual(classifyScriptError({ error: 'no', reason: 'NoResponse' }), {});
});

for (const [version, approved] of [
  ['the current script', undefined],
  ['the script of an open run from 0.4.0', releasedHashes('0.4.0')],
] as const) {
  describe(`${version} says`, { concurrency: true }, () => {
    const own = { ...call, args: [...call.args], ...(approved && { approved }) };

    it('which name the machine has', async (t) => {
      const node = fakeNode(t);
      node.unit({ Environment: 'KUBELET_NODE_NAME=master-2' });
      await assert.rejects(
        node.transport.run(own),
        classifiedAs({ reason: 'WrongNodeName', found: 'master-2' }),
      );
    });

    it('which platform the machine has', async (t) => {
      const node = fakeNode(t);
      node.write('var/lib/kubelet/kubeadm-flags.env', '');
      await assert.rejects(
        node.transport.run(own),
        classifiedAs({ reason: 'OtherPlatform', found: 'kubeadm' }),
      );
    });
  });
}
