import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import {
  type VerifyInput,
  verifyKubeletRecovery,
} from '../../../../activities/cluster/kubelet/verify-recovery.ts';
import { clientCertificatePath } from '../../../../domain/cluster/kubelet/names.ts';
import { certificate } from '../../support/certificates.ts';
import { fails } from '../../support/failures.ts';
import { fakeApi, type FakeCall, type FakeResponse } from '../../support/fakes/api.ts';
import { clusterWith, nodeServer } from '../../support/fakes/node.ts';
import { healthyOutput, stubTransport } from '../../support/stub-transport.ts';

const { signal } = new AbortController();
const input: VerifyInput = {
  cluster: 'fake',
  node: 'master-1',
  runId: 'run-1',
  server: nodeServer,
  since: '2026-11-22T20:00:00Z',
  soakMs: 0,
  timeoutMs: 400,
  stage: 'recovered',
};

const mirrorPod = {
  metadata: {
    name: 'etcd-master-1',
    namespace: 'openshift-etcd',
    annotations: { 'kubernetes.io/config.mirror': 'abc' },
    managedFields: [{ manager: 'kubelet', subresource: 'status', time: '2026-11-22T20:00:05Z' }],
  },
  status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
};
const staticPod = {
  'manifest.0.file': 'etcd-pod.yaml',
  'manifest.0.sha256': 'c'.repeat(64),
  'manifest.0.changed': '1763800000',
  'manifest.0.body': 'metadata: {name: etcd, namespace: openshift-etcd}',
  pods: JSON.stringify([
    { namespace: 'openshift-etcd', name: 'etcd-master-1', state: 'SANDBOX_READY', hash: 'abc' },
  ]),
};

function api({ path }: FakeCall): FakeResponse {
  if (path.startsWith('/api/v1/nodes/')) {
    return { body: { status: { conditions: [{ type: 'Ready', status: 'True' }] } } };
  }
  return { body: { items: [mirrorPod] } };
}

/** A recovered node that counts how often it is observed. */
async function node(t: TestContext, change: (count: number) => Record<string, string> = () => ({})) {
  const own = await certificate('O=system:nodes, CN=system:node:master-1', {
    notAfter: new Date(Date.now() + 30 * 86_400_000),
  });
  const observations = { count: 0 };
  const now = new Date().toISOString();
  const transport = stubTransport(async () => {
    observations.count += 1;
    return healthyOutput({
      nodeTime: now,
      'identity.accepted': 'yes',
      'identity.detail': 'yes',
      'identity.username': 'system:node:master-1',
      certState: 'present',
      certLink: 'kubelet-client-1.pem',
      certPem: own.pem,
      ...staticPod,
      'kubeconfig.state': 'present',
      'kubeconfig.sha256': 'a'.repeat(64),
      'kubeconfig.server': nodeServer,
      'kubeconfig.caSha256': 'b'.repeat(64),
      'kubeconfig.certificatePath': clientCertificatePath,
      'kubeconfig.keyPath': clientCertificatePath,
      ...change(observations.count),
    });
  });
  const renewed = { body: { spec: { renewTime: now } } };
  const fake = await fakeApi(t, (call) => (call.path.includes('/leases/') ? renewed : api(call)));
  const verify = (more: Partial<VerifyInput> = {}) =>
    verifyKubeletRecovery(clusterWith('master-1', fake.kubeconfig), transport, { ...input, ...more }, signal);
  return { verify, observations };
}

describe('verifyKubeletRecovery', { concurrency: 4 }, () => {
  it('returns every success criterion and the evidence', async (t) => {
    const { verify } = await node(t);
    const { proofs, evidence } = await verify({ timeoutMs: 20_000 });
    assert.ok(proofs.some((proof) => proof.includes('CN=system:node:master-1')));
    assert.equal(evidence.nodeName, 'master-1');
  });

  it('reports what is missing on timeout, with a distinct error for a missing identity', async (t) => {
    const { verify } = await node(t, () => ({ certState: 'missing' }));
    await assert.rejects(
      verify(),
      fails('IdentityMissing', /master-1 failed verification after 0.4 s: .*it is missing/),
    );
  });

  it('retries after a failed observation', async (t) => {
    const { verify, observations } = await node(t, (count) => (count === 1 ? { nodeTime: 'nonsense' } : {}));
    await verify({ timeoutMs: 20_000 });
    assert.equal(observations.count, 2);
  });

  it('restarts the soak time when a criterion fails', async (t) => {
    const { verify, observations } = await node(t, (count) => (count === 2 ? { certState: 'missing' } : {}));
    await verify({ soakMs: 10, timeoutMs: 20_000 });
    assert.equal(observations.count, 4);
  });

  it('also checks the bootstrap kubeconfig after credentials are finalized', async (t) => {
    const { verify } = await node(t);
    await assert.rejects(verify({ stage: 'graduated' }), fails('NotYetHealthy', /bootstrap kubeconfig/));
  });
});
