import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { assertHealthyAndClean } from '../checks/end-state.ts';
import type { Breakpoint } from '../interrupt/ssh-shim.ts';
import type { KubeadmLab } from './kubeadm-lab.ts';

/** Replaces the broken member with one approval. */
export function replaceMember(
  t: TestContext,
  { fixture, propose, complete, losingNoWrite, sh }: KubeadmLab,
  node: string,
  ...breakpoints: Breakpoint[]
): Promise<void> {
  return losingNoWrite(t, async () => {
    assert.equal((await propose(t, 'EtcdRecovery')).gate?.votesNeeded, 1);
    await complete(t, ...breakpoints);
    assert.match(
      await sh(node, 'cat /etc/kubernetes/manifests/etcd.yaml'),
      /--initial-cluster-state=existing/,
    );
    await assertHealthyAndClean(fixture);
  });
}
