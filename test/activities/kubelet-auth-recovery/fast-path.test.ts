import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { observeNode } from '../../../activities/cluster/kubelet/observe-kubelet.ts';
import { approvedOnly } from '../../../activities/connections/node/transport.ts';
import { bootstrapRequester } from '../../../domain/cluster/kubelet/names.ts';
import { releasedHashes } from '../../support/released.ts';
import { certificate, token } from '../support/certificates.ts';
import {
  accept,
  admins,
  adminSubject,
  giveCertificate,
  nodeSubject,
  pemOf,
  pki,
  put,
  withAdminKubeconfigs,
} from '../support/credentials.ts';
import { bootstrapFile, fakeNode, type FakeNode, kubeconfigText, nodeServer } from '../support/fakes/node.ts';

/** The first release ran a separate process for every check. */
const thorough = releasedHashes('070bd17');

const durable = token({ sub: bootstrapRequester });
const old = { notAfter: new Date(Date.now() - 86_400_000) };

async function makeHealthy(node: FakeNode): Promise<void> {
  await giveCertificate(node);
  node.setIdentity('kubeconfig', 'system:node:master-1', 'system:nodes', 'system:authenticated');
  node.write('etc/kubernetes/kubeconfig', bootstrapFile(durable));
  node.acceptTokens(durable);
  node.write('fake/http-6443', 'ok');
  node.write('fake/http-9980', 'ok');
}

/** Each state differs from a healthy node in one respect. */
const states: Record<string, (node: FakeNode) => Promise<void> | void> = {
  'the node is healthy': () => {},
  'expired certificates remain': async (node) => {
    const expired = await certificate(nodeSubject, old);
    for (let month = 1; month <= 4; month += 1)
      put(node, `kubelet-client-2025-${month}.pem`, pemOf(expired), 1000 - month);
  },
  'an older certificate is still valid': async (node) => {
    const older = await certificate(nodeSubject);
    put(node, 'kubelet-client-2026-10-20.pem', pemOf(older), 50);
    accept(node, older);
  },
  'the API server rejects the kubelet': (node) => node.remove('fake/who/kubeconfig'),
  'the bootstrap token is rejected': (node) => node.acceptTokens('another'),
  'the kubelet has lost its certificate': async (node) => {
    await withAdminKubeconfigs(node);
    node.remove(`${pki}/kubelet-client-current.pem`);
    node.remove(`${pki}/kubelet-client-2026-11-20.pem`);
  },
  'the link is dangling': (node) => node.remove(`${pki}/kubelet-client-2026-11-20.pem`),
  'the certificate has expired': async (node) =>
    put(node, 'kubelet-client-2026-11-20.pem', pemOf(await certificate(nodeSubject, old))),
  'the certificate has no key': async (node) =>
    put(node, 'kubelet-client-2026-11-20.pem', (await certificate(nodeSubject)).pem),
  'the kubelet is cluster-admin': async (node) => {
    await withAdminKubeconfigs(node);
    node.write('var/lib/kubelet/kubeconfig', node.read(`${admins}/lb-int.kubeconfig`));
  },
  'a single-line admin kubeconfig remains': async (node) => {
    const [harmless, admin] = [await certificate(nodeSubject), await certificate(adminSubject)];
    const users = [harmless, admin].map(({ pem }) => ({
      user: { 'client-certificate-data': Buffer.from(pem).toString('base64') },
    }));
    node.write('var/lib/kubelet/old.json', JSON.stringify({ users }));
  },
  'a certificate cannot be read': (node) =>
    put(node, 'broken.pem', '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n'),
  'an expiring token remains': (node) => {
    const exp = Math.floor(Date.now() / 1000) + 3600;
    node.write('etc/kubernetes/kubeconfig.old', bootstrapFile(token({ sub: bootstrapRequester, exp })));
  },
  'the bootstrap kubeconfig contains a certificate': async (node) => {
    const { pem } = await certificate(nodeSubject);
    const user = { 'client-certificate-data': Buffer.from(pem).toString('base64') };
    node.write('etc/kubernetes/kubeconfig', kubeconfigText(nodeServer, user));
  },
  'the bootstrap kubeconfig contains a certificate and key': async (node) => {
    const { pem, key } = await certificate('O=system:serviceaccounts, CN=node-bootstrapper');
    const user = {
      'client-certificate-data': Buffer.from(pem).toString('base64'),
      'client-key-data': Buffer.from(key).toString('base64'),
    };
    node.write('etc/kubernetes/kubeconfig', kubeconfigText(nodeServer, user));
    node.acceptTokens('client-certificate-data');
  },
  'a kubeconfig was edited manually': (node) =>
    node.write('etc/kubernetes/kubeconfig', `# mine\n${bootstrapFile(durable)}`),
  'there is no bootstrap kubeconfig': (node) => node.remove('etc/kubernetes/kubeconfig'),
  'anonymous access is disabled': (node) => node.write('fake/anonymous-off', ''),
  'the API is down': (node) => {
    node.remove('fake/http-6443');
    node.write('fake/api-down', 'Unable to connect to the server: dial tcp: connection refused');
  },
  'runs have left their backups': (node) => {
    node.write('var/lib/kubelet-recovery/run-1/concluded', 'healed\n');
    node.write('var/lib/kubelet-recovery/run-1/bootstrap-kubeconfig', bootstrapFile(durable));
    node.write('var/lib/kubelet-recovery/run-2/restart-1', 'x');
  },
};

/** Messages of the first release, with their current wording. */
const reworded = {
  'no private key in it': 'no private key in the file',
  'it holds cluster-admin, and no look asks with that':
    'it contains cluster-admin, which is never used for checks',
  'there is no file to ask with': 'the file does not exist',
};

async function seenBy(node: FakeNode, approved?: Record<string, string>) {
  const observation = await observeNode(approvedOnly(node.transport, approved), 'master-1', {});
  const { disk, ...kubelet } = observation.kubelet;
  for (const field of ['nodeTime', 'healthz', 'apiFaults', 'servingCertificate'] as const)
    delete kubelet[field];
  const { etcd, apiServer } = observation;
  // The fast path does not run kubectl, so it has no exit code to report.
  kubelet.identity.detail = kubelet.identity.detail.replace('exit code 1: error: ', '');
  let text = JSON.stringify({ kubelet, writable: disk.writable, etcd, apiServer });
  if (approved) for (const [before, now] of Object.entries(reworded)) text = text.replaceAll(before, now);
  return JSON.parse(text) as unknown;
}

describe('the fast path of observe-kubelet.sh', { concurrency: 4 }, () => {
  for (const [state, change] of Object.entries(states)) {
    it(`matches the result of the first release when ${state}`, async (t) => {
      const node = fakeNode(t);
      await makeHealthy(node);
      await change(node);
      assert.deepEqual(await seenBy(node), await seenBy(node, thorough));
      assert.doesNotMatch(
        node.read('fake/arguments'),
        /eyJ/,
        'process arguments are visible to all users on a node',
      );
    });
  }

  const unusual: Record<string, (text: string) => string> = {
    'an over-indented line': (text) => text.replace('    certificate-', '      certificate-'),
    'an object instead of a string': (text) => text.replace(/token: .*/, 'token: {}'),
    'keys nested under an empty object': (text) => text.replace('user:\n', 'user: {}\n'),
    'a comment': (text) => `# mine\n${text}`,
  };
  for (const [description, change] of Object.entries(unusual)) {
    it(`parses a kubeconfig with kubectl if it has ${description}`, async (t) => {
      const node = fakeNode(t);
      await makeHealthy(node);
      const text = change(bootstrapFile(durable));
      assert.notEqual(text, bootstrapFile(durable));
      node.write('etc/kubernetes/kubeconfig', text);
      await seenBy(node);
      assert.match(
        node.read('fake/arguments'),
        /^kubectl --kubeconfig=\S+etc\/kubernetes\/kubeconfig config view/m,
      );
    });
  }

  it('makes all requests in one curl call on a healthy node', async (t) => {
    const node = fakeNode(t);
    await makeHealthy(node);
    await seenBy(node);
    assert.match(node.read('fake/arguments'), /^curl -q -Z -K \S+\n$/);
  });
});
