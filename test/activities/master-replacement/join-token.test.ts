import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fakeNode } from '../support/fakes/node.ts';
import { assertRefused, fakeCommand } from '../support/refused-script.ts';

for (const id of ['abc', 'ABCDEF', '../abc'])
  test(`no Secret is changed for the token ID ${id}`, async (t) => {
    const on = fakeNode(t, 'master-1', { platformName: 'kubeadm' });
    fakeCommand(on, 'kubectl', 'touch "$CPR_ROOT/fake/called"');
    await assertRefused(on, `join-token create ${id}`, /not a token ID/);
    assert.ok(!on.has('fake/called'));
  });
