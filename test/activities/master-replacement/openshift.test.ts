import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { deleteUnusedSecrets } from '../../../activities/master-replacement/openshift/activities.ts';
import { inspectProvisioning } from '../../../activities/master-replacement/openshift/inspect.ts';
import { certificateSecrets } from '../../../domain/cluster/etcd/names.ts';
import { valueOf } from '../../../domain/cluster/reading.ts';
import { clusterWith, fakeNode } from '../support/fakes/node.ts';
import { fakeObjects } from '../support/fakes/objects.ts';
import { noTransport } from '../support/stub-transport.ts';

const pathsOf = (node: string) =>
  certificateSecrets(node).map((name) => `/api/v1/namespaces/openshift-etcd/secrets/${name}`);
const listing = (...states: string[]) =>
  `echo '${JSON.stringify({ items: states.map((state) => ({ spec: { state } })) })}'`;

async function withSecrets(t: TestContext) {
  const api = await fakeObjects(t);
  for (const path of ['master-0', 'master-2'].flatMap(pathsOf)) api.put(path, {});
  const access = { cluster: api.connection, transport: noTransport(), signal: t.signal };
  return { api, run: () => deleteUnusedSecrets(access, 'master-2') };
}

describe("the old member's Secrets", () => {
  it('are deleted once, and no others', async (t) => {
    const { api, run } = await withSecrets(t);
    assert.deepEqual([(await run()).changed, (await run()).changed], [true, false]);
    assert.deepEqual([...api.objects.keys()], pathsOf('master-0'));
  });

  it('stay if a new Node has the name', async (t) => {
    const { api, run } = await withSecrets(t);
    api.put('/api/v1/nodes/master-2', {});
    await run();
    assert.deepEqual(api.writes(), []);
  });
});

describe('the ControlPlaneMachineSet', () => {
  for (const [title, definition, sets, expected] of [
    ['without its definition', 'true', 'false', 'absent'],
    ['without an object', 'echo crd', listing(), 'absent'],
    ['if it says so', 'echo crd', listing('Active'), 'Active'],
    ['if its definition is unreadable', 'false', listing(), 'unknown'],
    ['if it is unreadable', 'echo crd', 'false', 'unknown'],
    ['after an empty response', 'echo crd', 'true', 'unknown'],
    ['in a new state', 'echo crd', listing('Paused'), 'unknown'],
  ])
    it(`is ${expected} ${title}`, async (t) => {
      const node = fakeNode(t);
      node.write(
        'bin/kubectl',
        `#!/bin/sh\ncase "$*" in *customresourcedefinition*) ${definition} ;; *) ${sets} ;; esac\n`,
      );
      const access = { cluster: clusterWith('master-1'), transport: node.transport, signal: t.signal };
      const { provision } = await inspectProvisioning(access, 'master-2');
      assert.equal(valueOf(provision.machineSet) ?? 'unknown', expected);
    });
});
