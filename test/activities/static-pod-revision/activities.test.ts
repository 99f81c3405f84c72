import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { MockActivityEnvironment } from '@temporalio/testing';
import { parseStaticPodOperator } from '../../../activities/cluster/platform/parse-operators.ts';
import type { NodeScriptCall } from '../../../activities/connections/node/transport.ts';
import { createRevisionActivities } from '../../../activities/static-pod-revision/activities.ts';
import { forceNewRevision } from '../../../activities/static-pod-revision/force-revision.ts';
import { verifyRollout } from '../../../activities/static-pod-revision/verify.ts';
import { redeploymentReason } from '../../../domain/diagnosis/revisions.ts';
import type { RevisionParameters } from '../../../domain/runbooks/static-pod-revision/parameters.ts';
import { fails } from '../support/failures.ts';
import { fakeApi, type FakeCall, type FakeResponse, refused } from '../support/fakes/api.ts';
import { clusterWith } from '../support/fakes/node.ts';
import { healthyMasters, masters, openshift } from '../support/fakes/openshift.ts';
import { stubTransport } from '../support/stub-transport.ts';

const path = '/apis/operator.openshift.io/v1/kubeschedulers/cluster';
const params: RevisionParameters = {
  runId: 'r1',
  scripts: { 'force-revision.sh': 'f'.repeat(64) },
  operator: 'kubescheduler',
  revision: 9,
  node: 'master-1',
  executor: 'master-0',
  masters,
};
const input = { cluster: 'fake', pins: params };

const readyMaster = {
  metadata: { uid: 'u1', labels: { 'node-role.kubernetes.io/master': '' } },
  status: { conditions: [{ type: 'Ready', status: 'True' }] },
};

/** The end of an installer's log, as the operator reports it. */
const log = `installer: cmd.go:302] Getting secrets ...
W0301 10:00:13.000000       1 recorder.go:217] Error creating event: i/o timeout
F0301 10:00:14.000000       1 cmd.go:106] failed to copy: timed out waiting for the condition
goroutine 1 [running]:`;

function statusWith(latest: number, currentRevision: number) {
  const failure = {
    targetRevision: latest,
    lastFailedRevision: latest,
    lastFailedCount: 4,
    lastFailedReason: 'InstallerFailed',
    lastFailedRevisionErrors: [log],
  };
  const nodeStatuses = masters.map((nodeName) => ({
    nodeName,
    currentRevision,
    ...(nodeName === 'master-1' && currentRevision < latest && failure),
  }));
  return { latestAvailableRevision: latest, nodeStatuses };
}

/** The scheduler's revision 9 is stuck on master-1. `interfere` may answer a call, or change the state before it. */
async function setUp(t: TestContext) {
  const state = {
    object: {
      metadata: { resourceVersion: '1' },
      spec: { managementState: 'Managed' } as object,
      status: statusWith(9, 8),
    },
    pods: { revision: '8', ready: '3/3' },
    interfere: (_call: FakeCall): FakeResponse | undefined => undefined,
    /** What another writer changes just before each run of the script. */
    races: [] as object[],
  };
  function pods(node: string): FakeResponse {
    const rows = ['etcd', 'openshift-kube-scheduler'].map((pod) => {
      const metadata = {
        name: `${pod}-${node}`,
        namespace: pod === 'etcd' ? 'openshift-etcd' : pod,
        labels: { revision: state.pods.revision },
        annotations: { 'kubernetes.io/config.mirror': 'abc' },
      };
      return {
        cells: [metadata.name, pod === 'etcd' ? '4/4' : state.pods.ready, 'Running'],
        object: { metadata },
      };
    });
    return {
      body: { kind: 'Table', columnDefinitions: ['Name', 'Ready', 'Status'].map((name) => ({ name })), rows },
    };
  }
  function answer(call: FakeCall): FakeResponse | undefined {
    const [, node] = /nodeName=([^,]+)/.exec(call.query.get('fieldSelector') ?? '') ?? [];
    if (node !== undefined) return pods(node);
    if (call.path.startsWith('/api/v1/nodes/')) return { body: readyMaster };
    if (call.path.includes('/kube-node-lease/leases/'))
      return { body: { spec: { renewTime: new Date().toISOString() } } };
    if (call.path !== path)
      return call.path.startsWith('/apis/operator.') ? { body: { spec: {} } } : undefined;
    return { body: state.object };
  }
  const api = await fakeApi(
    t,
    openshift((call) => state.interfere(call) ?? answer(call)),
  );
  const cluster = {
    ...clusterWith('master-0', api.kubeconfig),
    masters: Object.fromEntries(masters.map((name) => [name, { address: '192.0.2.1' }])),
  };
  const healthy = healthyMasters().transport;
  const scripts: NodeScriptCall[] = [];
  const write = (change: object) => {
    const resourceVersion = String(Number(state.object.metadata.resourceVersion) + 1);
    Object.assign(state.object, change, { metadata: { resourceVersion } });
  };
  const transport = stubTransport(async (call) => {
    if (call.script !== 'force-revision.sh') return await healthy.run(call);
    scripts.push(call);
    const race = state.races.shift();
    if (race) write(race);
    const [, , version, forceRedeploymentReason] = call.args ?? [];
    if (version !== state.object.metadata.resourceVersion) return { state: 'outdated', changed: 'no' };
    write({ spec: { ...state.object.spec, forceRedeploymentReason } });
    return { state: 'forced', changed: 'yes' };
  });
  const access = { cluster, transport, signal: new AbortController().signal };
  return { state, access, scripts, patches: () => api.calls.filter(({ method }) => method === 'PATCH') };
}

describe("parsing an operator's failures", () => {
  it("keeps only the fatal line of the installer's log", () => {
    const { nodeStatuses } = parseStaticPodOperator('kubescheduler', { status: statusWith(9, 8) });
    assert.partialDeepStrictEqual(nodeStatuses[1], {
      lastFailedCount: 4,
      lastFailedRevisionErrors: ['installer: failed to copy: timed out waiting for the condition'],
    });
  });

  it('drops the details of a revision that has since been installed', () => {
    const nodeStatuses = [{ ...statusWith(9, 8).nodeStatuses[1], currentRevision: 9, targetRevision: 0 }];
    assert.deepEqual(parseStaticPodOperator('kubescheduler', { status: { nodeStatuses } }).nodeStatuses, [
      { nodeName: 'master-1', currentRevision: 9, targetRevision: 0, lastFailedRevision: 9 },
    ]);
  });
});

describe('forcing a revision', () => {
  it("runs the approved script on the plan's master, and patches nothing with cpr's own token", async (t) => {
    const { access, scripts, patches } = await setUp(t);
    const activities = createRevisionActivities({
      inventory: () => access.cluster,
      transportOf: () => access.transport,
    });
    await new MockActivityEnvironment().run(activities.forceNewRevision, input);
    const args = ['master-0', 'kubescheduler', '1', redeploymentReason(params)];
    assert.partialDeepStrictEqual(scripts, [
      { node: 'master-0', runId: 'r1', args, approved: params.scripts },
    ]);
    assert.deepEqual(patches(), []);
  });

  it('sets the reason once, and succeeds again after the rollout has begun', async (t) => {
    const { state, access, scripts } = await setUp(t);
    assert.equal((await forceNewRevision(access, input, 1)).changed, true);
    state.object.status.latestAvailableRevision = 10;
    assert.equal((await forceNewRevision(access, input, 2)).changed, false);
    assert.equal(scripts.length, 1);
  });

  it('changes nothing if a pod is no longer ready, but vouches for that only in the first attempt', async (t) => {
    const { state, access, scripts } = await setUp(t);
    state.pods.ready = '2/3';
    for (const attempt of [1, 2])
      await assert.rejects(forceNewRevision(access, input, attempt), {
        type: 'PreconditionFailed',
        details: [{ unbegun: attempt === 1 }],
      });
    assert.deepEqual(scripts, []);
  });

  for (const [name, change] of Object.entries({
    'has a newer revision': { status: statusWith(10, 8) },
    'has installed the revision': { status: statusWith(9, 9) },
    'is Unmanaged': { spec: { managementState: 'Unmanaged' } },
    'has another reason': { spec: { managementState: 'Managed', forceRedeploymentReason: 'recovery-1' } },
  })) {
    it(`changes nothing if the operator ${name} just after the observation`, async (t) => {
      const { state, access, scripts } = await setUp(t);
      let reads = 0;
      state.interfere = (call) => {
        if (call.path === path && ++reads === 2) Object.assign(state.object, change);
      };
      await assert.rejects(forceNewRevision(access, input, 1), fails('PreconditionFailed'));
      assert.deepEqual([reads, scripts], [2, []]);
    });

    it(`does not try again if the operator ${name} when the script starts`, async (t) => {
      const { state, access, scripts } = await setUp(t);
      state.races = [change];
      await assert.rejects(forceNewRevision(access, input, 1), fails('PreconditionFailed'));
      assert.equal(scripts.length, 1);
    });
  }

  it('tries again with the new version after a harmless change', async (t) => {
    const { state, access, scripts } = await setUp(t);
    state.races = [{}];
    assert.equal((await forceNewRevision(access, input, 1)).changed, true);
    assert.deepEqual(
      scripts.map(({ args }) => args?.[2]),
      ['1', '2'],
    );
  });

  it('leaves it to the next attempt if the object keeps changing', async (t) => {
    const { state, access } = await setUp(t);
    state.races = Array.from({ length: 20 }, () => ({}));
    await assert.rejects(forceNewRevision(access, input, 1), fails('ApiUnreachable', /too many conflicts/));
  });
});

describe('verifying the rollout', () => {
  const once = { ...input, soakMs: 0, timeoutMs: 1 };

  for (const [type, when, status, pods] of [
    ['NotYetHealthy', 'no new revision exists', statusWith(9, 8), {}],
    [
      'NotYetHealthy',
      'a master is behind',
      { ...statusWith(9, 9), latestAvailableRevision: 10 },
      { revision: '10' },
    ],
    ['NotYetHealthy', 'the pods have another revision', statusWith(10, 10), {}],
    ['NotYetHealthy', 'the pods are not ready', statusWith(10, 10), { revision: '10', ready: '2/3' }],
    ['ForcedRevisionStuck', 'the new revision is stuck too', statusWith(10, 8), {}],
  ] as const)
    it(`fails with ${type} if ${when}`, async (t) => {
      const { state, access } = await setUp(t);
      state.object.status = status;
      Object.assign(state.pods, pods);
      await assert.rejects(verifyRollout(access, once), fails(type));
    });

  it('outlasts a failed read, and has a proof for the revision and for each master', async (t) => {
    const { state, access } = await setUp(t);
    state.object.status = statusWith(10, 10);
    state.pods.revision = '10';
    const failures = [refused(500, 'the server is shutting down')];
    state.interfere = (call) => (call.path === path ? failures.pop() : undefined);
    const { proofs } = await verifyRollout(access, { ...once, timeoutMs: 120_000 });
    assert.deepEqual([proofs?.length, failures], [4, []]);
  });
});
