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
const reported = {
  observedGeneration: 2,
  readyReplicas: 2,
  conditions: [{ type: 'Degraded', status: 'False' }],
};
const listing = (state: string, status: object = reported) => {
  const spec = { state, replicas: 3, strategy: { type: 'OnDelete' } };
  return `echo '${JSON.stringify({ items: [{ metadata: { uid: 'set', generation: 2 }, spec, status }] })}'`;
};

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

async function inspect(t: TestContext, definition: string, sets: string) {
  const node = fakeNode(t);
  node.write(
    'bin/kubectl',
    `#!/bin/sh\ncase "$*" in *customresourcedefinition*) ${definition} ;; *) ${sets} ;; esac\n`,
  );
  const access = { cluster: clusterWith('master-1'), transport: node.transport, signal: t.signal };
  return (await inspectProvisioning(access, 'master-2')).provision;
}

describe('the ControlPlaneMachineSet', () => {
  for (const [title, definition, sets, expected] of [
    ['without its definition', 'true', 'false', 'absent'],
    ['without an object', 'echo crd', `echo '{"items": []}'`, 'absent'],
    ['if it says so', 'echo crd', listing('Active'), 'Active'],
    ['even without a status', 'echo crd', listing('Inactive', {}), 'Inactive'],
    ['if it is active without a status', 'echo crd', listing('Active', {}), 'unknown'],
    ['if its definition is unreadable', 'false', listing('Inactive'), 'unknown'],
    ['if it is unreadable', 'echo crd', 'false', 'unknown'],
    ['after an empty response', 'echo crd', 'true', 'unknown'],
    ['in a new state', 'echo crd', listing('Paused'), 'unknown'],
  ] as const)
    it(`is ${expected} ${title}`, async (t) => {
      assert.equal(valueOf((await inspect(t, definition, sets)).machineSet) ?? 'unknown', expected);
    });

  it('has no updated Machine if the count is omitted', async (t) => {
    assert.deepEqual(valueOf((await inspect(t, 'echo crd', listing('Active'))).activeSet), {
      uid: 'set',
      strategy: 'OnDelete',
      replicas: 3,
      isDeleting: false,
      isObserved: true,
      readyReplicas: 2,
      updatedReplicas: 0,
    });
  });

  it('is degraded unless the condition is False', async (t) => {
    const conditions = [
      { type: 'Degraded', status: 'Unknown' },
      { type: 'Error', status: 'True' },
    ];
    const set = valueOf((await inspect(t, 'echo crd', listing('Active', { conditions }))).activeSet);
    assert.deepEqual([typeof set?.degraded, typeof set?.error, set?.isObserved], ['string', 'string', false]);
  });
});
