import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import { createNodeCertificateActivities } from '../../../activities/node-certificates/activities.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { listCsrs } from '../../../lab/cluster/api/signing-requests.ts';
import { faultNamed } from '../../../lab/faults/index.ts';
import { forEachConcurrently } from '../../../lib/for-each-concurrently.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { loadInventory, realClusters } from '../../../worker/config/inventory.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { startRecovery } from '../../temporal/support/recoveries.ts';
import { requireHealthy, withFault } from '../faults/broken.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { kubeletStarts } from '../support/checks/times.ts';
import { runCpr } from '../support/cpr.ts';
import { hollowKubelets } from '../support/hollow-kubelets.ts';
import { reached } from '../support/interrupt/reached.ts';
import { makeSshShim } from '../support/interrupt/ssh-shim.ts';
import { useFixture } from '../support/kubelet-lab.ts';
import { approve, waitForResult } from '../support/lab-fixture.ts';
import { exclusive, labs } from '../support/use-lab.ts';

const fixture = await useFixture(exclusive(labs['no-operators']));
const { lab } = fixture;
const shim = makeSshShim();
after(() => shim.remove());
const options = { progress: silentProgress() };

/** A lab started by an earlier release lacks this role. */
await lab.kubectl(['apply', '-f', '-'], {
  input: readFileSync(new URL('../../../deploy/rbac/21-node-certificates.yaml', import.meta.url), 'utf8'),
});

test('a cluster that was off for weeks is recovered with one approval, despite a rival CSR and two worker kills', async () => {
  await fixture.endRecovery();
  await requireHealthy(lab);
  const fault = faultNamed(lab.workers.length > 0 ? 'cluster-off-for-weeks' : 'all-masters-off-for-weeks');
  const worker = { path: shim.directory };
  try {
    // Starting a worker takes about as long as a Node takes to become Unknown, so do both in parallel.
    await Promise.all([
      fault.break(lab, 'master-0', { ...options, untilNodeNotReady: true }),
      ...[1, 2, 3].map(() => fixture.startWorker(worker)),
    ]);
    await withFault(lab, 'rival-csr', 'master-1', async () => {
      const waiting = (await listCsrs(lab.api)).filter(({ pending }) => pending).map(({ name }) => name);
      const { stdout } = await runCpr(fixture, ['diagnose', lab.name, '-o', 'json']);
      const [first] = (JSON.parse(stdout) as HealthCheckResult).findings;
      assert.equal(first?.code, 'ClusterWasOff');
      assert.deepEqual(first.remedy, { runbook: 'NodeCertificates', target: lab.name });
      shim.killAt({ script: 'restart-waiting-kubelet', when: 'ended', address: lab.address('master-1') });
      const recovery = await startRecovery(fixture.temporal, { cluster: lab.name }, 'NodeCertificates');
      const since = await approve(recovery);
      await reached(shim, recovery);
      shim.killAt({ script: 'await-certificate', when: 'begun', address: lab.address('master-2') });
      await reached(shim, recovery);
      const { outcome } = await waitForResult(recovery);
      assert.equal(outcome.status, 'healed', outcome.sentence);
      assert.equal((await kubeletStarts(lab, 'master-1', since)).length, 1);
      assert.equal((await kubeletStarts(lab, 'master-2', since)).length, 0);
      const master1Csrs = (await listCsrs(lab.api)).filter(
        ({ name, node }) => node === 'master-1' && waiting.includes(name),
      );
      assert.ok(master1Csrs.length >= 2);
      assert.ok(
        master1Csrs.every(({ pending }) => pending),
        'neither the rival CSR nor those indistinguishable from it are approved',
      );
    });
  } finally {
    await fault.healByForce(lab, 'master-0', options);
  }
  await assertHealthyAndClean(fixture);
});

test('200 nodes among 2,000 stale CSRs get their certificates', async (t) => {
  await withFault(lab, 'nodes-with-stale-requests', 'master-0', async () => {
    const kubelets = await hollowKubelets(lab);
    const nodes = Array.from({ length: 200 }, (_, index) => `gone-${String(index).padStart(3, '0')}`);
    // Every tenth kubelet started before the stale CSRs were created, so its own CSR is indistinguishable from them.
    await forEachConcurrently(nodes, 8, (node) =>
      node.endsWith('0') ? kubelets.start(node, 1, Date.now() - 3_600_000) : kubelets.start(node),
    );
    const baseline = await latencies(lab.api, (done) => setTimeout(done, 10_000));
    const clusters = realClusters(await loadInventory(lab.inventory));
    const activities = createNodeCertificateActivities({
      inventory: (name) => clusters[name],
      transportOf: () => kubelets.transport,
    });
    const input = {
      cluster: lab.name,
      runId: 'many-nodes',
      scripts: scriptHashes(),
      nodes,
      atOnce: 10,
      attempt: 1,
    };
    const startedAt = Date.now();
    let report: Awaited<ReturnType<typeof activities.approveNodes>> | undefined;
    const underLoad = await latencies(lab.api, (done) => {
      new MockActivityEnvironment({}, { logger: new DefaultLogger('ERROR') })
        .run(async () => (report = await activities.approveNodes(input)))
        .then(done, done);
    });
    const took = Math.round((Date.now() - startedAt) / 1000);
    t.diagnostic(
      `${took} s; another client's reads: median ${baseline.median} ms before, ${underLoad.median} ms during the run`,
    );
    t.diagnostic(`90th percentile: ${baseline.most} ms before, ${underLoad.most} ms during the run`);
    assert.deepEqual(report?.left, []);
    assert.equal(kubelets.restarts(), 20);
  });
});

/** Measures another client's API latency, in ms, until the callback signals completion. */
async function latencies(api: typeof lab.api, begin: (done: () => void) => void) {
  const end = new AbortController();
  begin(() => end.abort());
  const times: number[] = [];
  while (!end.signal.aborted) {
    const sentAt = performance.now();
    await api.get('/api/v1/namespaces/default');
    times.push(performance.now() - sentAt);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  times.sort((one, other) => one - other);
  const at = (share: number) => Math.round(times[Math.floor(times.length * share)] ?? 0);
  return { median: at(0.5), most: at(0.9) };
}
