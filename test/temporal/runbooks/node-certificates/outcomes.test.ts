import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { newCsr } from '../../../../activities/simulator/kubelet/actions.ts';
import { nodeIn } from '../../../activities/simulator/state.ts';
import { afterLongShutdown } from '../../../support/certificates.ts';
import { kubeletCsr } from '../../../support/observations.ts';
import { approve, retry, sendResponse, unsignedResponse } from '../../support/approvals/commands.ts';
import { checkHealth, latestRun } from '../../support/approvals/health-checks.ts';
import { recordHistory } from '../../support/record-history.ts';
import { untilApprovalRequest, untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const names = ['all-off', 'one-left', 'late', 'by-hand', 'nobody-reached', 'proposed', 'strangers'];

describe('NodeCertificates', { concurrency: 4, timeout: 300_000 }, () => {
  const recoveries = serveClusters(names);
  const start = (cluster: { name: string }) => recoveries.start(cluster, {}, 'NodeCertificates');

  it('approves CSRs for masters first, then for worker nodes, and verifies that the nodes are serving', async () => {
    const { cluster } = recoveries.host(afterLongShutdown('all-off'));
    const recovery = await start(cluster);
    await approve(recovery);
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(outcome.owed, undefined);
    assert.deepEqual(
      cluster.effects,
      ['master-0', 'master-1', 'master-2', 'worker-0', 'worker-1'].flatMap((node) => [
        `approve client ${node}`,
        `approve serving ${node}`,
      ]),
    );
    await recordHistory(recovery, 'node-certificates');
  });

  it('recovers the reachable nodes, and requires manual follow-up for an unreachable one', async () => {
    const { cluster } = recoveries.host(afterLongShutdown('one-left'));
    nodeIn(cluster, 'master-1').sshReachable = false;
    // A second CSR competes with the kubelet's own, so the kubelet is restarted and submits a new one.
    cluster.csrs.push(newCsr(cluster, 'worker-0'));
    const recovery = await start(cluster);
    await approve(recovery);
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.match(outcome.owed?.what ?? '', /master-1: .*Connection refused$/);
    assert.equal(state.kept?.length, 1);
    assert.deepEqual(
      cluster.effects.filter((effect) => /master-1|restart/.test(effect)),
      ['restart worker-0'],
    );
    assert.equal(nodeIn(cluster, 'worker-1').certificate, 'present');
    await recordHistory(recovery, 'node-certificates-one-left');
  });

  it('recovers a worker node that starts while the others are being recovered', async () => {
    const simulator = recoveries.host(afterLongShutdown('late'));
    const { cluster } = simulator;
    const late = cluster.csrs.findIndex(({ commonName }) => commonName === 'system:node:worker-1');
    const [request] = cluster.csrs.splice(late, 1);
    // The first calls handle one master each; the next handles the worker nodes.
    simulator.before('approveNodes', 4, () => cluster.csrs.push(request!));
    const recovery = await start(cluster);
    await approve(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    assert.ok(cluster.effects.includes('approve client worker-1'));
    assert.equal(simulator.calls.filter((name) => name === 'approveNodes').length, 5);
  });

  it('ends as resolved if all CSRs are approved manually before the plan is approved', async () => {
    const { cluster } = recoveries.host(afterLongShutdown('by-hand'));
    const recovery = await start(cluster);
    const { gate } = await untilApprovalRequest(recovery);
    for (const node of Object.values({ ...cluster.nodes, ...cluster.workers })) node.certificate = 'present';
    for (const csr of cluster.csrs) Object.assign(csr, { state: 'Approved', issued: true });
    await sendResponse(recovery, unsignedResponse(gate!, 'grace'));
    const { outcome } = await recovery.result();
    assert.equal(outcome.status, 'resolved', outcome.sentence);
    assert.deepEqual(cluster.effects, []);
  });

  it('blocks if it can recover no node, and a retry starts again with the CSR approvals', async () => {
    const { cluster } = recoveries.host(afterLongShutdown('nobody-reached'));
    for (const name of ['master-0', 'master-1', 'master-2', 'worker-0'])
      nodeIn(cluster, name).certificate = 'present';
    nodeIn(cluster, 'worker-1').sshReachable = false;
    const recovery = await start(cluster);
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    assert.equal(blocked.stepId, 'verify');
    assert.match(blocked.error, /worker-1: .*Connection refused/);
    nodeIn(cluster, 'worker-1').sshReachable = true;
    await retry(recovery, 'verify');
    const { outcome } = await recovery.result();
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(outcome.owed, undefined);
    assert.deepEqual(cluster.effects, ['approve client worker-1', 'approve serving worker-1']);
  });

  it('is proposed by the health check', async () => {
    const { cluster } = recoveries.host(afterLongShutdown('proposed'));
    const { findings, recovery, notProposed } = await checkHealth(recoveries, 'proposed', true);
    assert.equal(recovery?.started, true, notProposed);
    assert.ok(findings.some(({ remedy }) => 'runbook' in remedy && remedy.runbook === 'NodeCertificates'));
    const run = latestRun(recoveries, 'proposed');
    const state = await untilApprovalRequest(run);
    assert.equal(state.runbook, 'NodeCertificates');
    assert.deepEqual(cluster.effects, []);
    await sendResponse(run, unsignedResponse(state.gate!, 'grace', 'reject'));
  });

  it('is not proposed for CSRs of nodes that do not exist', async () => {
    const { cluster } = recoveries.host(afterLongShutdown('strangers'));
    for (const node of Object.values({ ...cluster.nodes, ...cluster.workers })) node.certificate = 'present';
    const createdAt = new Date(Date.now() - 300_000).toISOString();
    cluster.csrs = [kubeletCsr('worker-9', { createdAt })];
    const { findings, recovery } = await checkHealth(recoveries, 'strangers', true);
    assert.deepEqual(
      findings.map(({ code }) => code),
      ['CertificateRequestsWaiting'],
    );
    assert.equal(recovery, undefined);
    assert.ok('page' in findings[0]!.remedy);
  });
});
