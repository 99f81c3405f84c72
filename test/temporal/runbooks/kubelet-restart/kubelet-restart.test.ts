import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { knownValue } from '../../../../activities/simulator/observations/etcd.ts';
import type { KubeletsInspection } from '../../../../domain/runbooks/kubelet-restart/observation.ts';
import { nodeIn, type SimulatedNode } from '../../../activities/simulator/state.ts';
import { clusterWithWorkers } from '../../../support/kubelet/stalls.ts';
import { abort, approve, retry } from '../../support/approvals/commands.ts';
import { checkHealth, codesOf, latestRun } from '../../support/approvals/health-checks.ts';
import { recordHistory } from '../../support/record-history.ts';
import { untilApprovalRequest, untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const names = [
  'hung',
  'worker',
  'runtime',
  'gone',
  'refused',
  'again',
  'aborted',
  'alike',
  'by-hand',
  'known',
];

describe('KubeletRestart', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(names);

  function broken(name: string, node: string, faults: Partial<SimulatedNode>) {
    const cluster = clusterWithWorkers(name);
    Object.assign(nodeIn(cluster, node), faults);
    return recoveries.host(cluster);
  }
  const restart = (name: string) => recoveries.start({ name }, {}, 'KubeletRestart');

  it('recovers a hung kubelet, and the next health check finds nothing', async () => {
    const { cluster } = broken('hung', 'master-1', { hangs: 'kubelet' });
    const run = await restart('hung');
    const { verdict } = await untilApprovalRequest(run);
    assert.match(verdict?.evidence.map(({ fact }) => fact).join() ?? '', /kubelet journal/);
    assert.deepEqual(cluster.effects, [], 'nothing is changed before approval');
    await approve(run);
    const { outcome, report } = await untilFinished(run);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.match(report, /Node master-1 is Ready/, 'the report lists the verified postconditions');
    assert.deepEqual(cluster.effects, ['keep traces master-1', 'restart master-1']);
    assert.deepEqual(codesOf(await checkHealth(recoveries, 'hung')), []);
    await recordHistory(run, 'restart-healed');
  });

  it("hands each observation's hang to the next one, and to the restart", async () => {
    const simulator = broken('known', 'master-1', { hangs: 'kubelet' });
    simulator.intercept('examineKubelets', async (perform, call) => {
      const inspection = (await perform()) as KubeletsInspection;
      knownValue(inspection.nodes[1]!.kubelet).hang = `${call}:kubelet`;
      return inspection;
    });
    const run = await restart('known');
    await untilApprovalRequest(run);
    await approve(run);
    await untilFinished(run);
    const inputs = ((await run.fetchHistory()).events ?? []).flatMap((event) => {
      const data = event.activityTaskScheduledEventAttributes?.input?.payloads?.[0]?.data;
      const { hangs, hang } = JSON.parse(data ? Buffer.from(data).toString() : '{}') as Record<
        string,
        unknown
      >;
      return [hangs ?? hang].filter(Boolean);
    });
    assert.deepEqual(inputs, [{}, { 'master-1': '1:kubelet' }, '2:kubelet']);
  });

  it('is proposed by the health check for an unresponsive worker node', async () => {
    const { cluster } = broken('worker', 'worker-1', { kubeletActive: false });
    const found = await checkHealth(recoveries, 'worker');
    assert.deepEqual(codesOf(found), ['WorkersNotReady']);
    assert.equal(found.recovery?.started, true, found.notProposed);
    const run = latestRun(recoveries, 'worker');
    assert.equal((await untilApprovalRequest(run)).plan?.target, 'worker-1');
    await approve(run);
    const { outcome } = await untilFinished(run);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(cluster.effects, ['keep traces worker-1', 'restart worker-1']);
  });

  it('restarts a hung container runtime, but not the kubelet', async () => {
    const { cluster } = broken('runtime', 'master-2', { hangs: 'runtime' });
    const { recovery } = await checkHealth(recoveries, 'runtime');
    assert.match(recovery?.sentence ?? '', /^Started KubeletRestart for master-2/);
    await approve(latestRun(recoveries, 'runtime'));
    const { outcome } = await untilFinished(latestRun(recoveries, 'runtime'));
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(cluster.effects, ['keep traces master-2', 'restart runtime master-2']);
  });

  it('ends as resolved if the kubelet responds again before approval', async () => {
    const { cluster } = broken('gone', 'master-1', { hangs: 'kubelet' });
    const run = await restart('gone');
    await untilApprovalRequest(run);
    delete nodeIn(cluster, 'master-1').hangs;
    await approve(run);
    const { outcome } = await untilFinished(run);
    assert.equal(outcome.status, 'resolved', outcome.sentence);
    assert.deepEqual(cluster.effects, []);
  });

  it('continues to verification if the kubelet was just restarted manually', async () => {
    const simulator = broken('by-hand', 'master-1', { hangs: 'kubelet' });
    const { cluster } = simulator;
    simulator.before('restartStalledKubelet', 1, () => delete nodeIn(cluster, 'master-1').hangs);
    const run = await restart('by-hand');
    await approve(run);
    const { outcome, state } = await untilFinished(run);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(state.steps.find(({ id }) => id === 'restart')?.state, 'already-so');
    assert.deepEqual(cluster.effects, ['keep traces master-1']);
  });

  it('is refused if the kubelet’s certificate is missing, and suggests the next step', async () => {
    broken('refused', 'master-1', { kubeletActive: false, certificate: 'missing' });
    const run = await restart('refused');
    const { outcome } = await untilFinished(run);
    assert.deepEqual([outcome.status, outcome.reason], ['refused', 'CertificateUnusable']);
    assert.match(outcome.handOver ?? '', /`cpr recover` without options/);
    await recordHistory(run, 'restart-refused');
  });

  it('restarts the kubelet again, as a new attempt, if it hangs again before verification', async () => {
    const simulator = broken('again', 'master-1', { hangs: 'kubelet' });
    const { cluster } = simulator;
    simulator.before('proveKubeletServes', 1, () => (nodeIn(cluster, 'master-1').hangs = 'kubelet'));
    const attempts: unknown[] = [];
    const { restartStalledKubelet } = simulator.activities;
    simulator.activities.restartStalledKubelet = (input) => {
      attempts.push(input.attempt);
      return restartStalledKubelet(input);
    };
    const run = await restart('again');
    await approve(run);
    const { blocked } = await untilBlocked(run);
    assert.deepEqual([blocked.stepId, blocked.errorType], ['verify', 'NotYetHealthy']);
    await retry(run, 'verify');
    const { outcome } = await untilFinished(run);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(cluster.effects, ['keep traces master-1', 'restart master-1', 'restart master-1']);
    assert.equal(new Set(attempts).size, 2, attempts.join());
  });

  it('leaves nothing on the node that looks unfinished if it is aborted', async () => {
    const simulator = broken('aborted', 'worker-1', { hangs: 'kubelet' });
    simulator.fail('restartStalledKubelet', 'PreconditionFailed');
    const run = await restart('aborted');
    await approve(run);
    assert.equal((await untilBlocked(run)).blocked.stepId, 'restart');
    await abort(run);
    assert.equal((await untilFinished(run)).outcome.status, 'aborted');
    const left = Object.values(nodeIn(simulator.cluster, 'worker-1').concluded);
    assert.deepEqual(left, ['put back']);
  });

  it('starts nothing if a worker node itself reports that it is not Ready', async () => {
    const simulator = recoveries.host(clusterWithWorkers('alike'));
    simulator.intercept('observeControlPlane', async (perform) => {
      const seen = structuredClone(await perform()) as { workers: { value: { ready: string }[] } };
      seen.workers.value[0]!.ready = 'False';
      return seen;
    });
    const { findings, recovery } = await checkHealth(recoveries, 'alike');
    assert.deepEqual(
      findings.map(({ code, remedy }) => [code, 'page' in remedy]),
      [['WorkersNotReady', true]],
    );
    assert.equal(recovery, undefined);
  });
});
