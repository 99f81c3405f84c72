import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type ApproveCsrInput,
  approveKubeletCsr,
} from '../../../../activities/cluster/kubelet/approve-csr.ts';
import { bootstrapRequester } from '../../../../domain/cluster/kubelet/names.ts';
import type { ActivityErrorType } from '../../../../domain/run/error-types.ts';
import { until } from '../../../temporal/support/processes.ts';
import { certificate } from '../../support/certificates.ts';
import { fails } from '../../support/failures.ts';
import { refused } from '../../support/fakes/api.ts';
import { fakeCluster, type FakeCluster, kubeletCsr } from '../../support/fakes/cluster.ts';
import { healthyOutput, stubTransport } from '../../support/stub-transport.ts';

const input: ApproveCsrInput = {
  cluster: 'fake',
  node: 'master-1',
  before: ['uid-old'],
  requester: bootstrapRequester,
  commonName: 'system:node:master-1',
  organizations: ['system:nodes'],
  usages: ['digital signature', 'client auth', 'key encipherment'],
};

const { signal } = new AbortController();
const options = { by: 'the test', settleMs: 20 };

/** The node has no certificate unless `output` overrides that. */
function approve(cluster: FakeCluster, output: Record<string, string> = {}) {
  const transport = stubTransport(async () => healthyOutput(output));
  return approveKubeletCsr({ cluster: cluster.connection, transport, signal }, input, options);
}

const lists = ({ api }: FakeCluster) =>
  api.calls.filter(({ path }) => path.endsWith('/certificatesigningrequests')).length;
const puts = ({ api }: FakeCluster) => api.calls.filter(({ method }) => method === 'PUT');

describe('approveKubeletCsr', { concurrency: 4 }, () => {
  it('approves the only new CSR, and records the approver', async (t) => {
    const cluster = await fakeCluster(t);
    cluster.csrs = [await kubeletCsr('old'), await kubeletCsr('new')];
    const done = await approve(cluster);
    assert.deepEqual([done.changed, done.name, done.uid], [true, 'new', 'uid-new']);
    const [condition] = cluster.csrs[1]?.status?.conditions ?? [];
    assert.equal(condition?.type, 'Approved');
    assert.match(condition?.message ?? '', /by the test/);
    assert.equal(cluster.csrs[0]?.status?.conditions, undefined);
  });

  const certificates = {
    'its own certificate': { subject: 'O=system:nodes, CN=system:node:master-1', enough: true },
    'the certificate of another node': { subject: 'O=system:nodes, CN=system:node:master-2', enough: false },
    'an expired certificate': {
      subject: 'O=system:nodes, CN=system:node:master-1',
      notAfter: new Date(Date.now() - 60_000),
      enough: false,
    },
  };
  for (const [what, { subject, enough, ...validity }] of Object.entries(certificates)) {
    it(`${enough ? 'approves nothing' : 'approves the CSR'} when the node has ${what}`, async (t) => {
      const cluster = await fakeCluster(t);
      cluster.csrs = [await kubeletCsr('new')];
      const { pem } = await certificate(subject, validity);
      const nodeTime = new Date().toISOString();
      const output = { nodeTime, certState: 'present', certLink: 'kubelet-client-1.pem', certPem: pem };
      assert.equal((await approve(cluster, output)).changed, !enough);
      assert.equal(puts(cluster).length, enough ? 0 : 1);
    });
  }

  it('checks the node during the settle time, and approves nothing until the node responds', async (t) => {
    const cluster = await fakeCluster(t);
    cluster.csrs = [await kubeletCsr('new')];
    const response = Promise.withResolvers<Record<string, string>>();
    const transport = stubTransport(() => response.promise);
    const done = approveKubeletCsr({ cluster: cluster.connection, transport, signal }, input, options);
    await until(() => lists(cluster) === 2);
    await sleep(100);
    assert.equal(puts(cluster).length, 0);
    response.resolve(healthyOutput());
    assert.equal((await done).changed, true);
  });

  it('approves nothing if the node has its own certificate, however many CSRs exist', async (t) => {
    const cluster = await fakeCluster(t);
    cluster.csrs = [await kubeletCsr('one'), await kubeletCsr('two')];
    const { pem } = await certificate('O=system:nodes, CN=system:node:master-1');
    const nodeTime = new Date().toISOString();
    const output = { nodeTime, certState: 'present', certLink: 'kubelet-client-1.pem', certPem: pem };
    assert.equal((await approve(cluster, output)).changed, false);
    assert.equal(puts(cluster).length, 0);
  });

  it('continues when the node cannot be checked', async (t) => {
    const cluster = await fakeCluster(t);
    cluster.csrs = [await kubeletCsr('new')];
    assert.equal((await approve(cluster, { certState: 'nonsense' })).changed, true);
  });

  it('sends nothing the second time', async (t) => {
    const cluster = await fakeCluster(t);
    cluster.csrs = [await kubeletCsr('new')];
    await approve(cluster);
    assert.equal((await approve(cluster)).changed, false);
    assert.equal(puts(cluster).length, 1);
  });

  it('rereads the CSR after a conflict', async (t) => {
    const cluster = await fakeCluster(t);
    cluster.csrs = [await kubeletCsr('new')];
    let conflicts = 0;
    cluster.interfere = ({ method }) =>
      method === 'PUT' && conflicts++ < 2 ? refused(409, 'modified') : undefined;
    assert.equal((await approve(cluster)).changed, true);
    assert.equal(puts(cluster).length, 3);
  });

  it('reads back and does not approve twice if the response was lost after the approval', async (t) => {
    const cluster = await fakeCluster(t);
    cluster.csrs = [await kubeletCsr('new')];
    cluster.interfere = ({ method }) => (method === 'PUT' ? 'after' : undefined);
    assert.equal((await approve(cluster)).changed, true);
    assert.equal(puts(cluster).length, 1);
  });

  it('leaves the approval to the next attempt if the request was lost', async (t) => {
    const cluster = await fakeCluster(t);
    cluster.csrs = [await kubeletCsr('new')];
    cluster.interfere = ({ method }) => (method === 'PUT' ? 'cut' : undefined);
    await assert.rejects(approve(cluster), fails('ApiUnreachable'));
    cluster.interfere = () => undefined;
    assert.equal((await approve(cluster)).changed, true);
  });

  it('waits for a late CSR', async (t) => {
    const cluster = await fakeCluster(t);
    const late = await kubeletCsr('new');
    let polls = 0;
    cluster.interfere = () => {
      if (++polls === 2) cluster.csrs = [late];
      return undefined;
    };
    assert.equal((await approve(cluster)).name, 'new');
  });

  it('approves nothing if a second CSR appears during the settle time', async (t) => {
    const cluster = await fakeCluster(t);
    cluster.csrs = [await kubeletCsr('first')];
    const second = await kubeletCsr('second');
    let polls = 0;
    cluster.interfere = ({ path }) => {
      if (path.endsWith('/certificatesigningrequests') && ++polls === 2) cluster.csrs.push(second);
      return undefined;
    };
    await assert.rejects(approve(cluster), fails('TwoMatchingCsrs'));
    assert.equal(puts(cluster).length, 0);
  });

  it('waits for a late certificate', async (t) => {
    const cluster = await fakeCluster(t);
    cluster.csrs = [await kubeletCsr('new')];
    cluster.signs = false;
    let polls = 0;
    cluster.interfere = ({ method }) => {
      const [csr] = cluster.csrs;
      if (method === 'GET' && csr?.status?.conditions && ++polls === 2) csr.status.certificate = 'c2lnbmVk';
      return undefined;
    };
    assert.equal((await approve(cluster)).changed, true);
  });

  const refusals: { name: string; requests: () => Promise<FakeCluster['csrs']>; type: ActivityErrorType }[] =
    [
      {
        name: 'two CSRs match',
        requests: async () => [await kubeletCsr('one'), await kubeletCsr('two')],
        type: 'TwoMatchingCsrs',
      },
      {
        name: 'the CSR was denied',
        requests: async () => [
          { ...(await kubeletCsr('new')), status: { conditions: [{ type: 'Denied' }] } },
        ],
        type: 'CsrDenied',
      },
      {
        name: 'the CSR was approved and then failed',
        requests: async () => [
          {
            ...(await kubeletCsr('new')),
            status: { conditions: [{ type: 'Approved' }, { type: 'Failed' }] },
          },
        ],
        type: 'CsrDenied',
      },
    ];
  for (const { name, requests, type } of refusals) {
    it(`approves nothing if ${name}`, async (t) => {
      const cluster = await fakeCluster(t);
      cluster.csrs = await requests();
      await assert.rejects(approve(cluster), fails(type));
      assert.equal(puts(cluster).length, 0);
    });
  }

  const mismatches = {
    'another node': { subject: 'O=system:nodes, CN=system:node:master-2' },
    'cluster-admin': { subject: 'O=system:masters, CN=system:node:master-1' },
    'two organizations': { subject: 'O=system:nodes, O=system:masters, CN=system:node:master-1' },
    'a name with a trailing space': { subject: 'O=system:nodes, CN=system:node:master-1\\20' },
    'subject alternative names': { dnsName: 'master-1' },
    'another requester': { username: 'system:admin' },
  };
  for (const [name, change] of Object.entries(mismatches)) {
    it(`ignores a CSR with ${name}`, async (t) => {
      const cluster = await fakeCluster(t);
      cluster.csrs = [await kubeletCsr('strange', change), await kubeletCsr('new')];
      assert.equal((await approve(cluster)).name, 'new');
      assert.equal(cluster.csrs[0]?.status?.conditions, undefined);
    });
  }

  it('ignores a CSR that cannot be parsed', async (t) => {
    const cluster = await fakeCluster(t);
    const broken = await kubeletCsr('broken');
    broken.spec = {
      ...broken.spec,
      request: Buffer.from('-----BEGIN CERTIFICATE REQUEST-----').toString('base64'),
    };
    cluster.csrs = [broken, await kubeletCsr('new')];
    assert.equal((await approve(cluster)).name, 'new');
  });

  it('fails without permission to approve', async (t) => {
    const cluster = await fakeCluster(t);
    cluster.csrs = [await kubeletCsr('new')];
    cluster.interfere = ({ method }) => (method === 'PUT' ? refused(403, 'forbidden') : undefined);
    await assert.rejects(approve(cluster), fails('ApiForbidden'));
  });

  it('fails if the CSR was replaced by another with the same name', async (t) => {
    const cluster = await fakeCluster(t);
    cluster.csrs = [await kubeletCsr('new')];
    const other = {
      ...(await kubeletCsr('new')),
      metadata: { name: 'new', uid: 'uid-of-another', resourceVersion: '9' },
    };
    cluster.interfere = ({ method, path }) =>
      method === 'GET' && path.endsWith('/new') ? { body: other } : undefined;
    await assert.rejects(approve(cluster), /replaced by another/);
    assert.equal(puts(cluster).length, 0);
  });
});
