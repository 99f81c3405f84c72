import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fakeNode } from '../../support/fakes/node.ts';
import { withLibrariesOf } from '../../support/library.ts';
import { fakeCommand } from '../../support/refused-script.ts';

function container(name: string, podSandboxId = 'pod', state = 'CONTAINER_RUNNING') {
  return { id: `${podSandboxId}/${name}`, metadata: { name }, podSandboxId, state };
}

test('etcd is stopped gracefully, then its sidecars at once, and then its pod, even if a stop fails', async (t) => {
  const node = fakeNode(t);
  const containers = [
    container('etcdctl'),
    container('setup', 'pod', 'CONTAINER_EXITED'),
    container('etcd', 'other'),
    container('etcd'),
    container('etcd-metrics'),
  ];
  node.write('fake/containers.json', JSON.stringify({ containers }));
  const items = [{ id: 'pod', metadata: { namespace: 'openshift-etcd', name: 'etcd-master-1' } }];
  node.write('fake/pods.json', JSON.stringify({ items }));
  node.write('fake/crictl', node.read('bin/crictl'));
  fakeCommand(
    node,
    'crictl',
    `[ "$3" != stopp ] || { echo "crictl \${*:3}" >>"$CPR_ROOT/fake/calls"; rm "$CPR_ROOT/fake/pods.json"; }
    bash "$CPR_ROOT/fake/crictl" "$@" && [ "$3" != stop ]`,
  );
  await withLibrariesOf(node, 'quarantine-etcd.sh', 'etcd::stop_pod master-1 1');
  assert.deepEqual(node.calls(), [
    'crictl stop --timeout 30 pod/etcd',
    'crictl stop --timeout 0 pod/etcdctl',
    'crictl stop --timeout 0 pod/etcd-metrics',
    'crictl stopp pod',
  ]);
});
