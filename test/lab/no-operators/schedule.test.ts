import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { KubeletAuthRecovery } from '../../../workflows/kubelet-auth-recovery/workflow.ts';
import { recoveryWorkflowId } from '../../../workflows/messages.ts';
import { until } from '../../temporal/support/processes.ts';
import { untilState } from '../../temporal/support/recoveries.ts';
import { whileBroken } from '../faults/broken.ts';
import { writesByCpr } from '../support/checks/audit.ts';
import { cpr } from '../support/cpr.ts';
import { type LabFixture, openLabFixture } from '../support/lab-fixture.ts';
import { labs, useLab } from '../support/use-lab.ts';

await useLab(labs['no-operators']);

const node = 'master-1';
let fixture: LabFixture;
before(async () => {
  fixture = await openLabFixture();
  await fixture.startWorker();
});
after(async () => {
  await cpr(fixture, ['schedule', 'delete', fixture.lab.name]);
  await fixture[Symbol.asyncDispose]();
});

test('a health check every minute starts exactly one recovery, which waits for approval', async () => {
  const { lab } = fixture;
  const { client } = fixture.temporal;
  const since = new Date().toISOString();
  assert.match(await cpr(fixture, ['schedule', 'set', lab.name, '--every', '1m']), /every 1 ?min/);
  await whileBroken(lab, 'kubelet-anonymous', node, async () => {
    await until(async () => (await count(`WorkflowType="KubeletAuthRecovery"`)) > 0, 90);
    const recovery = client.workflow.getHandle<typeof KubeletAuthRecovery>(recoveryWorkflowId(lab.name));
    const waiting = await untilState(recovery, ({ phase }) => phase === 'waiting-for-approval');
    assert.equal(waiting.node, node);
    assert.equal(waiting.plan?.target, node);
    assert.deepEqual(
      waiting.plan?.steps.map(({ id }) => id),
      [
        'backup',
        'bootstrap',
        'restart',
        'approve-csr',
        'verify',
        'graduate',
        'verify-graduated',
        'follow-up',
      ],
    );

    const checks = await count('WorkflowType="HealthCheck" AND ExecutionStatus="Completed"');
    await cpr(fixture, ['schedule', 'trigger', lab.name]);
    await until(
      async () => (await count('WorkflowType="HealthCheck" AND ExecutionStatus="Completed"')) > checks,
    );
    assert.equal(
      await count('WorkflowType="KubeletAuthRecovery"'),
      1,
      'repeated health checks do not start another recovery',
    );
    assert.equal((await untilState(recovery, ({ gate }) => gate !== undefined)).gate?.id, 'plan-1');
    assert.deepEqual(await writesByCpr(lab, since), []);
    await recovery.terminate('the test is over');
  });
});

async function count(query: string): Promise<number> {
  return (await fixture.temporal.client.workflow.count(query)).count;
}
