import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { faultNamed } from '../../../lab/faults/index.ts';
import { silentProgress } from '../../../lib/progress.ts';
import type { HealthCheck } from '../../../workflows/health-check/workflow.ts';
import { recoveryWorkflowId, runbookQueue } from '../../../workflows/messages.ts';
import { useFixture } from '../support/kubelet-lab.ts';

/** Faults that simulate routine activity in a healthy cluster. */
const ORDINARY = ['worker-cordoned', 'etcd-rolling-out'];
const NODE = 'master-1';
const EVERY_MS = 5_000;
const FOR_MS = 10 * 60_000;

const fixture = await useFixture({ platform: 'main' });
const { lab, temporal } = fixture;
await fixture.startWorker();

test('for ten minutes, a rollout and a cordoned worker node cause no warning and start no recovery', async (t) => {
  const options = { progress: silentProgress() };
  const { workflow } = temporal.client;
  const noted = new Set<string>();
  const recoveries = () => workflow.count(`WorkflowId="${recoveryWorkflowId(lab.name)}"`);
  const { count: before } = await recoveries();
  let checks = 0;
  const inconclusive: unknown[] = [];
  try {
    for (const name of ORDINARY) await faultNamed(name).break(lab, NODE, options);
    for (const end = Date.now() + FOR_MS; Date.now() < end; await sleep(EVERY_MS)) {
      const result = await workflow.execute<typeof HealthCheck>('HealthCheck', {
        workflowId: `calm-${Date.now()}`,
        taskQueue: runbookQueue,
        args: [{ cluster: lab.name, propose: true }],
      });
      const { findings, healthy, recovery, notProposed } = result;
      const alarms = findings.filter(({ severity }) => severity !== 'info');
      assert.deepEqual(alarms, [], `health check ${checks}`);
      assert.deepEqual([recovery, notProposed], [undefined, undefined]);
      if (!healthy) inconclusive.push(result.checks?.filter(({ status }) => status !== 'pass'));
      for (const { code } of findings) noted.add(code);
      checks += 1;
    }
    assert.equal((await recoveries()).count, before, 'no recovery was started');
    // A check may miss the rollout if it coincides with the moment when a member stops or returns.
    assert.ok(inconclusive.length <= 2 * lab.masters.length, JSON.stringify(inconclusive));
    assert.ok(noted.has('EtcdRollOut'));
    t.diagnostic(
      `${checks} health checks, ${inconclusive.length} inconclusive; notes: ${[...noted].join(', ')}`,
    );
  } finally {
    for (const name of ORDINARY) await faultNamed(name).healByForce(lab, NODE, options);
  }
});
