import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { approveCsr, waitUntilIssued } from '../../../activities/cluster/kubelet/approve-csr.ts';
import { type ClusterAccess, withApi } from '../../../activities/connections/api/cluster-api.ts';
import {
  approveOwnRequest,
  fileKubeletRequest,
  installKubeletCertificate,
  makeKubeletKey,
  type ManualCsrInput,
  signKubeletCertificate,
} from '../../../activities/kubelet-auth-recovery/manual-csr.ts';
import { bootstrapRequester, manualCsrName } from '../../../domain/cluster/kubelet/names.ts';
import { fails } from '../support/failures.ts';
import { fakeCluster, kubeletCsr } from '../support/fakes/cluster.ts';
import { stubTransport } from '../support/stub-transport.ts';

const input: ManualCsrInput = {
  cluster: 'fake',
  node: 'master-1',
  runId: '0b1c2d3e-4f50',
  scripts: {},
  publicKeySha256: 'ee'.repeat(32),
  csr: {
    requester: bootstrapRequester,
    commonName: 'system:node:master-1',
    organizations: ['system:nodes'],
    usages: ['digital signature', 'client auth'],
  },
};

describe('fileKubeletRequest', () => {
  for (const state of ['Denied', 'Failed']) {
    it(`fails if its CSR exists and is ${state}, because that CSR must be deleted first`, async (t) => {
      const cluster = await fakeCluster(t);
      const closed = await kubeletCsr(manualCsrName(input.runId, input.node));
      cluster.csrs = [{ ...closed, status: { conditions: [{ type: state, status: 'True' }] } }];
      const transport = stubTransport(async () => ({
        publicKeySha256: input.publicKeySha256,
        changed: 'no',
      }));
      const { signal } = new AbortController();
      const filing = fileKubeletRequest({ cluster: cluster.connection, transport, signal }, input);
      await assert.rejects(filing, fails('CsrDenied', new RegExp(`already exists and is ${state}`)));
    });
  }
});

describe('the rechecks of a manual CSR', () => {
  const name = manualCsrName(input.runId, input.node);
  const own = { ...input, name, uid: `uid-${name}` };
  const replaced = { ...own, uid: 'earlier' };
  const cases: [RegExp, (access: ClusterAccess) => Promise<unknown>, key?: string][] = [
    [/no public key hash/, (access) => makeKubeletKey(access, own), ''],
    [/the key differs/, (access) => fileKubeletRequest(access, own), 'other'],
    [/created: a different public key/, (access) => fileKubeletRequest(access, own)],
    [
      /created: .+, a different public key/,
      (access) => approveOwnRequest(access, { ...own, csr: { ...own.csr, requester: 'other' } }, 'me'),
    ],
    [/no longer exists/, (access) => installKubeletCertificate(access, { ...own, runId: 'other' })],
    [/was replaced/, (access) => installKubeletCertificate(access, replaced)],
    [/has no certificate/, (access) => installKubeletCertificate(access, own)],
    [/no longer matches/, (access) => withApi(access, (api) => approveCsr(api, own, () => false, 'me'))],
    [
      /gone no longer exists/,
      (access) => withApi(access, (api) => approveCsr(api, { ...own, name: 'gone' }, () => true, 'me')),
    ],
    [
      /deleted or replaced/,
      (access) => withApi(access, (api) => waitUntilIssued(api, replaced, access.signal)),
    ],
    [
      /did not report when/,
      (access) =>
        signKubeletCertificate(access, { ...own, issuer: { path: '', sha256: '' }, kubeconfigSha256: '' }),
    ],
  ];
  for (const [message, act, publicKeySha256 = input.publicKeySha256] of cases)
    it(message.source, async (t) => {
      const cluster = await fakeCluster(t);
      cluster.csrs = [await kubeletCsr(name)];
      const transport = stubTransport(async ({ script }) => {
        assert.notEqual(script, 'install-certificate.sh');
        return { publicKeySha256 };
      });
      await assert.rejects(act({ cluster: cluster.connection, transport, signal: t.signal }), { message });
      assert.ok(cluster.api.calls.every(({ method }) => method === 'GET'));
    });
});
