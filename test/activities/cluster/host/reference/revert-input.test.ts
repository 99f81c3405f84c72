import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { keepComparison } from '../../../../../activities/cluster/host/reference/recent-comparisons.ts';
import { inputFor, revertInput } from '../../../../../activities/cluster/host/reference/revert-input.ts';
import { clusterWith } from '../../../support/fakes/node.ts';
import { compareWith, healthyFiles } from './recorded-master.ts';

const path = '/etc/kubernetes/manifests/etcd.yaml';
const { items, compared } = await compareWith({
  [path]: healthyFiles.get(path)!.replace('--data-dir=', '--data-dri='),
});
const { sha256, id } = items.find(({ defect }) => defect)!;
const files = [path, sha256, id];
const readsMaster = { message: 'the master was read again' };
const run = () => Promise.reject(new Error(readsMaster.message));

/** Prepares the revert after a recheck that has compared master-0 of the cluster `fake`. */
function afterRecheck(t: TestContext) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  keepComparison('fake', 'master-0', compared);
  return ({ name = 'fake', node = 'master-0', approved = files } = {}) => {
    const cluster = { ...clusterWith(node), name, platform: 'kubeadm' as const };
    return revertInput({ cluster, transport: { run, stream: run }, signal: t.signal }, node, approved);
  };
}

it("a revert uses the recheck's comparison once, so that a retry reads the master", async (t) => {
  const prepare = afterRecheck(t);
  assert.equal(await prepare(), inputFor(compared, files));
  await assert.rejects(prepare(), readsMaster);
});

it('a revert does not use an old comparison, or that of another master or cluster', async (t) => {
  const prepare = afterRecheck(t);
  await assert.rejects(prepare({ node: 'master-1' }), readsMaster);
  await assert.rejects(prepare({ name: 'other' }), readsMaster);
  t.mock.timers.tick(15_000);
  await assert.rejects(prepare(), readsMaster);
});

it('a revert is refused if the comparison saw another file than the plan', async (t) => {
  const approved = [path, '0'.repeat(64), id];
  await assert.rejects(afterRecheck(t)({ approved }), { type: 'PreconditionFailed' });
});
