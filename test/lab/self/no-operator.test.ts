import assert from 'node:assert/strict';
import { createPrivateKey } from 'node:crypto';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { ETCD } from '../../../lab/operator/own-status.ts';
import { auditEvents } from '../support/checks/audit-log.ts';
import { memberLines, secretOf } from '../support/etcd/operator.ts';
import { useLab } from '../support/use-lab.ts';
import { startWriter } from '../support/writer.ts';

/** A platform without the stand-in etcd operator, ready for a real one. */
const lab = await useLab({ platform: 'main', etcdOperator: 'none' });

/** Long enough for every platform controller to run several times. */
const QUIET_MS = 30_000;

test("nothing writes to the etcd operator's resources", async () => {
  const since = new Date().toISOString();
  await sleep(QUIET_MS);
  await lab.kubectl(['create', 'configmap', 'last-write', '-n', 'default']);
  const writes = await auditEvents(lab, { since });
  assert.ok(
    writes.some(({ requestURI }) => requestURI.includes('/namespaces/default/configmaps')),
    "the audit log has the test's write, so it would show others",
  );
  const own = writes.filter(
    ({ namespace, resource, name, user }) =>
      resource === 'etcds' ||
      (resource === 'clusteroperators' && name === 'etcd') ||
      // Kubelets write the status of their mirror pods.
      (/^openshift-etcd(-operator)?$/.test(namespace) && !user.startsWith('system:node:')),
  );
  assert.deepEqual(own, []);
});

test('the objects that a real operator expects from the installer exist', async () => {
  for (const name of ['etcd-signer', 'etcd-metric-signer']) {
    const { data, metadata } = await secretOf(lab, name);
    const key = createPrivateKey(Buffer.from(data['tls.key'] ?? '', 'base64'));
    assert.equal(key.asymmetricKeyType, 'rsa', name);
    const { annotations } = metadata;
    assert.ok(Date.parse(annotations['auth.openshift.io/certificate-not-after'] ?? '') > Date.now(), name);
  }
  const { spec } = await lab.api.get<{ spec: { managementState: string } }>(ETCD);
  assert.equal(spec.managementState, 'Managed');
  const { data } = await lab.api.get<{ data: { status: string } }>(
    '/api/v1/namespaces/kube-system/configmaps/bootstrap',
  );
  assert.equal(data.status, 'complete');
});

test("the API server drops a guard pod's user namespace setting, and the pod runs", async () => {
  const pods = '/api/v1/namespaces/openshift-etcd/pods';
  const { spec } = await lab.api.get<{ spec: { containers: { image: string }[] } }>(`${pods}/etcd-master-0`);
  const guard = await lab.api.send<{ spec: { hostUsers?: boolean } }>('POST', pods, {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'guard-of-a-real-operator' },
    spec: {
      hostUsers: false,
      automountServiceAccountToken: false,
      nodeName: 'master-0',
      restartPolicy: 'Never',
      containers: [{ name: 'guard', image: spec.containers[0]?.image, command: ['/bin/true'] }],
    },
  });
  assert.equal(guard.spec.hostUsers, undefined);
  await lab.kubectl([
    'wait',
    '-n=openshift-etcd',
    'pod/guard-of-a-real-operator',
    '--for=jsonpath={.status.phase}=Succeeded',
    '--timeout=15s',
  ]);
});

test('the etcd members are healthy and accept writes through their gateway', async () => {
  assert.equal((await memberLines(lab, 'master-0')).length, 3);
  const writer = await startWriter(lab);
  await sleep(2000);
  const { acknowledged, failed, lost } = await writer.finish();
  assert.ok(acknowledged > 0);
  assert.deepEqual([failed, lost], [[], []]);
});
