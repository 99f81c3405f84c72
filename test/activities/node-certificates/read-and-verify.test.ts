import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { readAlternativeNames } from '../../../activities/cluster/control-plane/parse/certificates.ts';
import { failure } from '../../../activities/common/failure.ts';
import { retryWithBackoff } from '../../../activities/node-certificates/query-node.ts';
import { certificateRequest } from '../support/certificates.ts';
import { fails } from '../support/failures.ts';
import { refused } from '../support/fakes/api.ts';
import { shortenPauses } from '../support/short-pauses.ts';
import { waitingCluster } from './kubelets.ts';

const verifyInput = { cluster: 'fake', nodes: ['worker-0'], soakMs: 0, timeoutMs: 0 };

describe('readAwaitedCertificates', { concurrency: 4 }, () => {
  it('summarizes hundreds of CSRs without blocking the event loop', async (t) => {
    const on = await waitingCluster(t, ['worker-0']);
    const [own] = on.cluster.csrs;
    for (let index = 0; index < 600; index++)
      on.cluster.csrs.push({
        ...own,
        metadata: { ...own!.metadata, name: `more-${index}`, uid: `more-${index}` },
      });
    let turns = 0;
    const other = setInterval(() => (turns += 1), 1);
    const observation = await on.run(({ readAwaitedCertificates }) =>
      readAwaitedCertificates({ cluster: 'fake' }),
    );
    clearInterval(other);
    assert.ok(turns > 5, `${turns} event loop turns`);
    assert.ok(observation.nodes.known);
    const waiting = observation.nodes.value.filter(({ pending }) => pending.client > 0);
    assert.deepEqual(
      waiting.map(({ name, pending }) => [name, pending.client]),
      [['worker-0', 601]],
    );
    assert.ok(JSON.stringify(observation).length < 2000);
  });

  it('reports which CSRs the cpr service account may approve', async (t) => {
    const on = await waitingCluster(t, []);
    const { powers } = await on.run(({ readAwaitedCertificates }) =>
      readAwaitedCertificates({ cluster: 'fake' }),
    );
    assert.deepEqual(powers.known && powers.value, { approveClient: true, approveServing: false });
  });

  it('reports unknown, not an empty list, when listing CSRs is forbidden', async (t) => {
    const on = await waitingCluster(t, ['worker-0']);
    const usual = on.cluster.interfere;
    on.cluster.interfere = (call) =>
      call.path.endsWith('/certificatesigningrequests') ? refused(403, 'forbidden') : usual(call);
    const { nodes } = await on.run(({ readAwaitedCertificates }) =>
      readAwaitedCertificates({ cluster: 'fake' }),
    );
    assert.ok(!nodes.known);
    assert.match(nodes.why, /403 forbidden/);
  });
});

describe('retryWithBackoff', () => {
  const { signal } = new AbortController();

  it('does not retry after the deadline', async () => {
    let calls = 0;
    const request = async () => {
      calls += 1;
      throw failure('ApiUnreachable', 'connection refused');
    };
    await assert.rejects(retryWithBackoff(signal, request, Date.now()), fails('ApiUnreachable', /refused/));
    assert.equal(calls, 1);
  });
});

describe('the subject alternative names of a CSR', () => {
  it('are grouped by type, and count as other names if unreadable', async () => {
    const named = await certificateRequest('CN=system:node:worker-0', 'worker-0');
    assert.deepEqual(readAlternativeNames(named), { dnsNames: ['worker-0'], addresses: [], others: 0 });
    for (const garbage of ['', 'bm9uc2Vuc2U=', '\u0000'])
      assert.deepEqual(readAlternativeNames(garbage), { dnsNames: [], addresses: [], others: 1 });
  });
});

describe('verifying node certificates', { concurrency: 4 }, () => {
  shortenPauses();

  it('reports what is missing, and passes once the certificates are issued', async (t) => {
    const on = await waitingCluster(t, ['worker-0']);
    const verify = () => on.run((activities) => activities.proveNodesServe(verifyInput));
    await assert.rejects(verify(), fails('NotYetHealthy', /worker-0 is not Ready/));
    await on.approve(['worker-0']);
    const { proofs } = await verify();
    assert.equal(proofs.length, 2);
  });

  it('fails while a Ready node has no serving certificate', async (t) => {
    const on = await waitingCluster(t, ['worker-0']);
    await on.approve(['worker-0']);
    on.kubelets['worker-0']!.serving = 'another';
    const verifying = on.run((activities) => activities.proveNodesServe(verifyInput));
    await assert.rejects(verifying, fails('NotYetHealthy', /worker-0 has no serving certificate/));
  });
});
