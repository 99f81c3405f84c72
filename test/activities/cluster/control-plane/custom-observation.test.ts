import assert from 'node:assert/strict';
import { it } from 'node:test';
import { MockActivityEnvironment } from '@temporalio/testing';
import { createObserveActivities } from '../../../../activities/cluster/control-plane/activities.ts';
import type { Observation } from '../../../../domain/cluster/observation.ts';
import { valueOf } from '../../../../domain/cluster/reading.ts';
import { customReads, withGatheredFields } from '../../../../domain/run/scripted/observation.ts';
import { fakeApi } from '../../support/fakes/api.ts';
import { clusterWith } from '../../support/fakes/node.ts';
import { healthyMasters, openshift } from '../../support/fakes/openshift.ts';
import { stubTransport } from '../../support/stub-transport.ts';

const url = 'https://192.0.2.1:2379';
const header = { cluster_id: '1', member_id: '2', raft_term: '3' };
const member = {
  member: 'asked',
  'member.members.code': '200 exit 0',
  'member.members.body': JSON.stringify({
    header,
    members: [{ ID: '2', name: 'master-0', peerURLs: ['https://192.0.2.1:2380'], clientURLs: [url] }],
  }),
};

const objects: Record<string, object> = {
  '/api/v1/nodes/master-0': { metadata: { name: 'master-0' } },
  '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/master-0': {
    metadata: { name: 'master-0' },
    spec: { renewTime: '2026-11-22T20:31:00.000Z' },
  },
};

it('the observation of a custom runbook has the fields that only a diagnosis or a must-gather would have', async (t) => {
  const api = await fakeApi(
    t,
    openshift(({ path }) => objects[path] && { body: objects[path] }),
  );
  const { transport: standard } = healthyMasters(member);
  const reach = JSON.stringify([{ endpoint: url, health: true, took: '1ms' }]);
  const transport = stubTransport(async (call) =>
    call.script === 'observe-etcd.sh' ? { ...member, reach } : await standard.run(call),
  );
  const { observeControlPlane } = createObserveActivities({
    inventory: () => clusterWith('master-0', api.kubeconfig),
    transportOf: () => transport,
  });
  const observed: Observation = await new MockActivityEnvironment().run(observeControlPlane, {
    cluster: 'fake',
    ...customReads,
  });
  const { masters, functions } = withGatheredFields(observed);
  const { host, programs, podLogs, node, member: view } = masters[0]!;
  const fields = {
    host,
    programs,
    podLogs,
    heartbeatAt: valueOf(node)?.heartbeatAt,
    certificates: functions?.certificates,
  };
  assert.deepEqual(
    Object.entries(fields).filter(([, value]) => value === undefined),
    [],
  );
  assert.deepEqual(
    valueOf(view?.reach)?.map(({ healthy }) => healthy),
    [true],
  );
});
