import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { observeControlPlane } from '../../../../activities/cluster/control-plane/observe-control-plane.ts';
import { parseOperatorPods } from '../../../../activities/cluster/control-plane/parse/objects.ts';
import {
  parseClusterOperator,
  parseHosts,
  parseStaticPodOperator,
} from '../../../../activities/cluster/platform/parse-operators.ts';
import type { PodObject } from '../../../../activities/connections/objects/objects.ts';
import { fakeApi, type FakeCall, type FakeResponse, refused } from '../../support/fakes/api.ts';
import { clusterWith } from '../../support/fakes/node.ts';
import { healthyOutput, stubTransport } from '../../support/stub-transport.ts';

const { signal } = new AbortController();
const transport = stubTransport(async ({ node }) => healthyOutput({ nodeName: node }));

const openshift: Record<string, unknown> = {
  '/version': { gitVersion: 'v1.29.6' },
  '/apis/config.openshift.io/v1/clusteroperators': {
    items: [{ metadata: { name: 'etcd' }, status: { conditions: conditions('TFF') } }],
  },
  '/apis/machine.openshift.io/v1beta1/namespaces/openshift-machine-api/machinehealthchecks': {
    items: [{ metadata: { name: 'masters', namespace: 'openshift-machine-api' } }],
  },
  '/apis/apps/v1/namespaces/openshift-machine-api/deployments/metal3': {
    spec: { replicas: 1, selector: { matchLabels: { 'k8s-app': 'metal3' } } },
    status: {},
  },
  '/api/v1/namespaces/openshift-machine-api/pods': {
    items: [
      {
        metadata: { name: 'metal3-7', deletionTimestamp: '2026-11-22T12:00:00Z' },
        spec: { nodeName: 'master-1' },
        status: { phase: 'Running' },
      },
    ],
  },
  '/apis/authentication.k8s.io/v1/selfsubjectreviews': { status: { userInfo: { username: 'cpr' } } },
};

/** Available, Degraded, Progressing. */
function conditions(letters: string) {
  const statuses = { T: 'True', F: 'False', U: 'Unknown' } as Record<string, string>;
  return ['Available', 'Degraded', 'Progressing'].map((type, index) => ({
    type,
    status: statuses[letters[index] ?? ''] ?? '',
    message: `${type} because`,
  }));
}

async function observe(
  t: TestContext,
  change: (call: FakeCall) => FakeResponse | undefined = () => undefined,
) {
  const api = await fakeApi(t, (call) => {
    const changed = change(call);
    if (changed !== undefined) return changed;
    if (call.path.startsWith('/apis/operator.openshift.io/')) {
      return { body: { status: { latestAvailableRevision: 7 } } };
    }
    const body = openshift[call.path];
    return body === undefined ? refused(404, 'the server could not find the requested resource') : { body };
  });
  return { ...(await observeControlPlane(clusterWith('master-1', api.kubeconfig), transport, signal)), api };
}

describe('the OpenShift operator status', { concurrency: 4 }, () => {
  it('is read completely: four operators, every ClusterOperator, and metal3 with its pods', async (t) => {
    const { platform, powers } = await observe(t);
    const { operators, clusterOperators, metal3, remediators } = platform;
    assert.ok(operators.known && operators.value !== 'none');
    assert.deepEqual(
      operators.value.map(({ kind, latestAvailableRevision }) => [kind, latestAvailableRevision]),
      ['etcd', 'kubeapiserver', 'kubecontrollermanager', 'kubescheduler'].map((kind) => [kind, 7]),
    );
    assert.deepEqual(clusterOperators.known && clusterOperators.value, [
      { name: 'etcd', available: true, degraded: false, progressing: false, message: '' },
    ]);
    assert.deepEqual(metal3.known && metal3.value, {
      desired: 1,
      available: 0,
      pods: [{ name: 'metal3-7', node: 'master-1', phase: 'Running', terminating: true }],
    });
    // The NodeHealthCheck API group exists, but the kind does not.
    assert.deepEqual(remediators.known && remediators.value.map(({ name }) => name), ['masters']);
    assert.equal(powers.known, false, 'the fake serves no access reviews');
  });

  it('is absent on plain Kubernetes', async (t) => {
    const { platform } = await observe(t, ({ path }) => refusedUnlessPlain(path));
    const { remediators, ...others } = platform;
    for (const reading of Object.values(others)) assert.equal(reading.known && reading.value, 'none');
    assert.deepEqual(remediators.known && remediators.value, []);
  });

  it('is unknown, with the reason, when reading is forbidden', async (t) => {
    const { platform } = await observe(t, ({ path }) =>
      /openshift.io|metal3/.test(path) ? refused(403, 'is forbidden') : undefined,
    );
    for (const reading of Object.values(platform)) {
      assert.equal(reading.known, false);
      assert.match(reading.known ? '' : reading.why, /is forbidden/);
    }
  });

  it('is unknown, not absent, when the kind exists but the object does not', async (t) => {
    const gone = { kind: 'Status', reason: 'NotFound', details: { name: 'cluster' }, message: 'not found' };
    const { platform } = await observe(t, ({ path }) =>
      path.endsWith('/etcds/cluster') ? { status: 404, body: gone } : undefined,
    );
    assert.equal(platform.operators.known, false);
  });
});

function refusedUnlessPlain(path: string): FakeResponse | undefined {
  return path === '/version' ? undefined : refused(404, 'not found');
}

describe('the permissions of the cpr credential', { concurrency: 4 }, () => {
  const review = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';
  it('are checked individually, and approving CSRs needs two', async (t) => {
    const reviewed: string[] = [];
    const { powers } = await observe(t, ({ path, body }) => {
      if (path !== review) return undefined;
      const { resourceAttributes: of } = (body as { spec: { resourceAttributes: Record<string, string> } })
        .spec;
      reviewed.push([of['verb'], of['resource'], of['subresource'], of['name']].filter(Boolean).join(' '));
      return { body: { status: { allowed: of['resource'] !== 'signers' } } };
    });
    assert.deepEqual(powers.known && powers.value, {
      username: 'cpr',
      mintBootstrapToken: true,
      fileRequests: true,
      approveRequests: false,
    });
    assert.deepEqual(reviewed.toSorted(), [
      'approve signers kubernetes.io/kube-apiserver-client-kubelet',
      'create certificatesigningrequests',
      'create serviceaccounts token node-bootstrapper',
      'update certificatesigningrequests approval',
    ]);
  });

  it('are denied unless the response allows them', async (t) => {
    const { powers } = await observe(t, ({ path }) =>
      path === review ? { body: { status: {} } } : undefined,
    );
    assert.ok(powers.known);
    assert.deepEqual(Object.values(powers.value), ['cpr', false, false, false]);
  });
});

describe('parsing OpenShift objects', () => {
  it('ClusterOperator: a missing condition counts as unhealthy', () => {
    assert.deepEqual(read('TFF'), [true, false, false, '']);
    assert.deepEqual(read('TTF'), [true, true, false, 'Degraded because']);
    assert.deepEqual(read('UFF'), [false, false, false, 'Available because']);
    assert.deepEqual(parseClusterOperator({}), {
      name: '',
      available: false,
      degraded: true,
      progressing: true,
      message: 'the condition Available is missing',
    });
  });

  it('BareMetalHost: only stuck hosts are kept, with their state', () => {
    const hosts = [
      host('a', 'externally provisioned'),
      host('b', 'inspecting'),
      host('c', 'provisioned', 'power is off'),
    ];
    assert.deepEqual(parseHosts(hosts), [
      { name: 'b', state: 'inspecting', error: '', since: '2026-11-22T11:00:00.000Z' },
      { name: 'c', state: 'provisioned', error: 'power is off', since: '2026-11-22T11:00:00.000Z' },
    ]);
    assert.deepEqual(parseHosts([{}]), [{ name: '', state: '', error: '' }]);
  });

  it('operator: only the conditions about nodes, guards and installers are kept', () => {
    const types = [
      'GuardControllerDegraded',
      'NodeControllerDegraded',
      'MissingStaticPodControllerDegraded',
      'InstallerPodPendingDegraded',
      'NodeInstallerDegraded',
      'StaticPodsDegraded',
      'InstallerControllerDegraded',
      'NodeInstallerProgressing',
      'ConfigObservationDegraded',
      'StaticPodsAvailable',
    ];
    const { conditions: kept } = parseStaticPodOperator('etcd', {
      status: { conditions: types.map((type) => ({ type, status: 'True' })) },
    });
    assert.deepEqual(
      kept.map(({ type }) => type),
      types.slice(0, 7),
    );
  });

  it('installer pod: a pod without startTime is unacknowledged', () => {
    const { guards, unacknowledged } = parseOperatorPods(
      [
        pod('installer-7-master-1', { phase: 'Pending' }),
        pod('installer-7-retry-2-master-1', { phase: 'Pending' }),
        pod('installer-8-master-1', { phase: 'Pending', startTime: '2026-11-22T12:00:01Z' }),
        pod('installer-9-master-1', { phase: 'Succeeded' }),
        pod('installer-9-master-1', { phase: 'Pending' }, { deletionTimestamp: '2026-11-22T12:00:01Z' }),
        pod('installer-7-other-master-1', { phase: 'Pending' }),
        pod('revision-pruner-7-master-1', { phase: 'Pending' }),
        pod('etcd-guard-master-1', { conditions: [{ type: 'Ready', status: 'True' }] }),
        pod('kube-apiserver-guard-master-1'),
        pod('etcd-guard-master-10'),
      ],
      'master-1',
    );
    assert.deepEqual(
      unacknowledged.map(({ name }) => name),
      ['installer-7-master-1', 'installer-7-retry-2-master-1'],
    );
    assert.equal(unacknowledged[0]?.createdAt, '2026-11-22T12:00:00.000Z');
    assert.deepEqual(
      guards.map(({ name, ready }) => [name, ready]),
      [
        ['etcd-guard-master-1', true],
        ['kube-apiserver-guard-master-1', false],
      ],
    );
  });
});

function read(letters: string) {
  const { available, degraded, progressing, message } = parseClusterOperator({
    metadata: { name: 'x' },
    status: { conditions: conditions(letters) },
  });
  return [available, degraded, progressing, message];
}

function pod(name: string, status: PodObject['status'] = {}, more: object = {}): PodObject {
  const metadata = { namespace: 'ns', name, creationTimestamp: '2026-11-22T12:00:00Z', ...more };
  return { metadata, status };
}

function host(name: string, state: string, errorMessage = '') {
  const operationHistory = {
    register: { start: '2026-11-22T10:00:00Z', end: '2026-11-22T10:05:00Z' },
    inspect: { start: '2026-11-22T11:00:00Z', end: null },
  };
  return { metadata: { name }, status: { errorMessage, provisioning: { state }, operationHistory } };
}
