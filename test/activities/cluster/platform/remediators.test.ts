import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import {
  pauseRemediators as pauseUnlessOver,
  resumeRemediators,
} from '../../../../activities/cluster/platform/remediators.ts';
import { fails } from '../../support/failures.ts';
import { fakeObjects, type FakeObjects } from '../../support/fakes/objects.ts';
import { noTransport } from '../../support/stub-transport.ts';

const machines =
  '/apis/machine.openshift.io/v1beta1/namespaces/openshift-machine-api/machinehealthchecks/all';
const nodes = '/apis/remediation.medik8s.io/v1alpha1/nodehealthchecks/all';
const paused = 'cluster.x-k8s.io/paused';
const ours = 'control-plane-recovery run er-1';
const parameters = {
  runId: 'er-1',
  remediators: [
    { kind: 'MachineHealthCheck' as const, namespace: 'openshift-machine-api', name: 'all' },
    { kind: 'NodeHealthCheck' as const, namespace: '', name: 'all' },
  ],
};

const left = 'control-plane-recovery run 0123456789ab';
const isLeft = (run: string) => Promise.resolve(run === '0123456789ab');
const temporalDown = () => Promise.reject(new Error('Temporal is not responding'));
const stillRunning = () => Promise.resolve(false);
type Pausing = Parameters<typeof pauseUnlessOver>;
/** Other runs count as still running unless a test overrides `isOver`. */
const pauseRemediators = (access: Pausing[0], named: Pausing[1], isOver: Pausing[2] = stillRunning) =>
  pauseUnlessOver(access, named, isOver);

async function setUp(t: TestContext, theirs: { annotations?: object; requests?: string[] } = {}) {
  const api = await fakeObjects(t);
  api.put(machines, { metadata: { annotations: theirs.annotations }, spec: { maxUnhealthy: 1 } });
  api.put(nodes, { spec: theirs.requests ? { pauseRequests: theirs.requests } : {} });
  const access = { cluster: api.connection, transport: noTransport(), signal: new AbortController().signal };
  return { api, access };
}

function pauseState(api: FakeObjects) {
  // `setUp` created the object with this shape.
  const { spec } = api.objects.get(nodes) as unknown as { spec: { pauseRequests?: string[] } };
  return { annotations: api.objects.get(machines)?.metadata.annotations, requests: spec.pauseRequests };
}

describe('other remediators', { concurrency: 4 }, () => {
  it('are paused in the name of the run, once, and resumed', async (t) => {
    const { api, access } = await setUp(t);
    const first = await pauseRemediators(access, parameters);
    assert.equal(first.changed, true);
    assert.match(
      first.sentence,
      /MachineHealthCheck openshift-machine-api\/all is paused; NodeHealthCheck all is paused/,
    );
    assert.deepEqual(pauseState(api), { annotations: { [paused]: ours }, requests: [ours] });
    assert.equal((await pauseRemediators(access, parameters)).changed, false);
    assert.equal(api.writes().length, 2);
    assert.equal((await resumeRemediators(access, parameters)).changed, true);
    assert.deepEqual(pauseState(api), { annotations: {}, requests: undefined });
    assert.equal((await resumeRemediators(access, parameters)).changed, false);
  });

  it('stay paused, on pause and on resume, if someone else paused them', async (t) => {
    const { api, access } = await setUp(t, {
      annotations: { [paused]: 'maintenance of Anna', other: 'x' },
      requests: ['maintenance of Anna'],
    });
    await pauseRemediators(access, parameters);
    assert.deepEqual(pauseState(api), {
      annotations: { [paused]: 'maintenance of Anna', other: 'x' },
      requests: ['maintenance of Anna', ours],
    });
    const { sentence } = await resumeRemediators(access, parameters);
    assert.match(sentence, /\(maintenance of Anna\).* unchanged/);
    assert.deepEqual(pauseState(api), {
      annotations: { [paused]: 'maintenance of Anna', other: 'x' },
      requests: ['maintenance of Anna'],
    });
  });

  it('also count as paused with an empty annotation', async (t) => {
    const { api, access } = await setUp(t, { annotations: { [paused]: '' } });
    await pauseRemediators(access, parameters);
    await resumeRemediators(access, parameters);
    assert.deepEqual(pauseState(api).annotations, { [paused]: '' });
  });

  it('are not resumed by a different run', async (t) => {
    const { api, access } = await setUp(t);
    await pauseRemediators(access, parameters);
    assert.equal((await resumeRemediators(access, { ...parameters, runId: 'er-10' })).changed, false);
    assert.deepEqual(pauseState(api).requests, [ours]);
  });

  it('are taken over and resumed if a finished run left them paused', async (t) => {
    const { api, access } = await setUp(t, {
      annotations: { [paused]: left },
      requests: [left, 'maintenance of Anna'],
    });
    assert.equal((await pauseRemediators(access, parameters, isLeft)).changed, true);
    assert.deepEqual(pauseState(api), {
      annotations: { [paused]: ours },
      requests: ['maintenance of Anna', ours],
    });
    assert.equal((await pauseRemediators(access, parameters, isLeft)).changed, false);
    await resumeRemediators(access, parameters);
    assert.deepEqual(pauseState(api), { annotations: {}, requests: ['maintenance of Anna'] });
  });

  it('are left to another run that paused them and is still running', async (t) => {
    const { api, access } = await setUp(t, { annotations: { [paused]: left }, requests: [left] });
    const { sentence } = await pauseRemediators(access, parameters);
    assert.match(sentence, /paused by someone else \(control-plane-recovery run 0123456789ab\)/);
    assert.deepEqual(pauseState(api), { annotations: { [paused]: left }, requests: [left, ours] });
    await resumeRemediators(access, parameters);
    assert.deepEqual(pauseState(api), { annotations: { [paused]: left }, requests: [left] });
  });

  it('are left alone when it is unknown whether the other run has ended', async (t) => {
    const { api, access } = await setUp(t, { annotations: { [paused]: left }, requests: [left] });
    await assert.rejects(pauseRemediators(access, parameters, temporalDown), /is not responding/);
    assert.equal(api.writes().length, 0);
  });

  it('stay active while remediating a master, because only then can they cancel the remediation', async (t) => {
    const { api, access } = await setUp(t);
    const busyWith = (name: string) =>
      api.put(nodes, { spec: {}, status: { unhealthyNodes: [{ name, remediations: [{}] }] } });
    const cluster = { ...access.cluster, masters: { 'master-1': { address: '10.78.0.12' } } };
    busyWith('master-1');
    const { sentence } = await pauseRemediators({ ...access, cluster }, parameters);
    assert.match(sentence, /NodeHealthCheck all .*active: .*remediating master-1/);
    assert.equal(pauseState(api).requests, undefined);
    busyWith('worker-1');
    await pauseRemediators({ ...access, cluster }, parameters);
    assert.deepEqual(pauseState(api).requests, [ours]);
  });

  it('are skipped if deleted', async (t) => {
    const { api, access } = await setUp(t);
    api.objects.delete(machines);
    const { sentence } = await pauseRemediators(access, parameters);
    assert.match(sentence, /openshift-machine-api\/all is gone; NodeHealthCheck all is paused/);
  });

  it('are reread after a conflict', async (t) => {
    const { api, access } = await setUp(t);
    let raced = false;
    api.interfere = ({ method, path }) => {
      if (method !== 'PATCH' || path !== nodes || raced) return undefined;
      raced = true;
      api.put(nodes, { spec: { pauseRequests: ['just now'] } });
      return undefined;
    };
    await pauseRemediators(access, parameters);
    assert.deepEqual(pauseState(api).requests, ['just now', ours]);
  });

  it('are paused only once when the response is lost', async (t) => {
    const { api, access } = await setUp(t);
    let lost = 0;
    api.interfere = ({ method }) => (method === 'PATCH' && lost++ === 0 ? 'after' : undefined);
    assert.equal((await pauseRemediators(access, parameters)).changed, true);
    assert.deepEqual(pauseState(api), { annotations: { [paused]: ours }, requests: [ours] });
  });

  it('cause an error if patching is forbidden', async (t) => {
    const { api, access } = await setUp(t);
    api.interfere = ({ method }) =>
      method === 'PATCH' ? { status: 403, body: { message: 'forbidden' } } : undefined;
    await assert.rejects(pauseRemediators(access, parameters), fails('ApiForbidden'));
  });
});
