import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { fileKubeletRequest } from '../../../../activities/kubelet/certificate/manual-csr.ts';
import { bootstrapRequester, manualCsrName } from '../../../../domain/cluster/kubelet/names.ts';
import type { ManualCsrInput } from '../../../../domain/runbooks/kubelet-auth-recovery/activities.ts';
import { fails } from '../../support/failures.ts';
import { fakeCluster, kubeletCsr } from '../../support/fakes/cluster.ts';
import { stubTransport } from '../../support/stub-transport.ts';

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
