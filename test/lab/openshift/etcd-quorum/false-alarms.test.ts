import assert from 'node:assert/strict';
import { afterEach, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { untilEtcdHealthy } from '../../../../lab/faults/shared/etcd-members.ts';
import { on } from '../../../../lab/faults/shared/node-health.ts';
import { powerOff, powerOn } from '../../../../lab/faults/shared/power.ts';
import { checkHealth } from '../../../temporal/support/approvals/health-checks.ts';
import { withFault } from '../../faults/broken.ts';
import { untilEtcdApprovalRequest } from '../../support/etcd/recoveries.ts';
import { openRestoreFixture } from '../../support/etcd/restore-fixture.ts';
import { retainedPaths } from '../../support/leftovers.ts';
import { labs } from '../../support/use-lab.ts';

const restore = await openRestoreFixture(labs.openshift);
const { lab, fixture } = restore;
await fixture.startWorker();
const kept = await retainedPaths(lab);
afterEach(async () => {
  await fixture.endRecovery();
  for (const node of lab.masters) await untilEtcdHealthy(lab, node);
  assert.deepEqual(await retainedPaths(lab), kept);
});

async function assertStartsNothing(t: TestContext, reason: string, ...flags: string[]): Promise<void> {
  assert.equal((await checkHealth(fixture, lab.name)).recovery, undefined);
  await restore.recover('--runbook=EtcdQuorumRestore', ...flags);
  await restore.expectOutcome(t, reason);
}

test('the health check proposes a restore, and the run resolves if quorum returns before approval', async (t) => {
  await withFault(lab, 'etcd-quorum-lost', 'master-1', async () => {
    await sleep(30_000);
    const { recovery, notProposed } = await checkHealth(fixture, lab.name);
    assert.equal(recovery?.started, true, notProposed);
    assert.equal((await untilEtcdApprovalRequest(restore.current())).runbook, 'EtcdQuorumRestore');
  });
  await restore.expectOutcome(t, 'resolved');
});

test('no restore starts if only one member is unresponsive', async (t) => {
  await on(lab, 'master-1', 'pkill', '-STOP', '-x', 'etcd');
  try {
    await assertStartsNothing(t, 'EtcdHasQuorum');
  } finally {
    await lab.sh('master-1', ['pkill', '-CONT', '-x', 'etcd']);
  }
});

/** Only master-1 stays reachable from the worker. */
async function partition(how: '-I' | '-D'): Promise<void> {
  for (const node of ['master-0', 'master-2']) {
    await on(lab, node, 'iptables', how, 'INPUT', '-s', lab.address('master-1'), '-j', 'DROP');
    await on(lab, 'master-1', 'iptables', how, 'INPUT', '-s', lab.address(node), '-j', 'DROP');
    await on(lab, node, 'iptables', how, 'INPUT', '-p', 'tcp', '--dport', '22', '-j', 'DROP');
  }
}

test('a restore is refused if two masters have quorum behind a partition, even with --off', async (t) => {
  await partition('-I');
  try {
    await sleep(45_000);
    await assertStartsNothing(t, 'QuorumElsewhere', '--off=master-0,master-2');
    await withFault(lab, 'api-endpoint-down', 'master-0', () => assertStartsNothing(t, 'MastersSilent'));
  } finally {
    await partition('-D');
  }
});

test('a restore is refused while all masters reboot, even if one is up before the others', async (t) => {
  await powerOff(lab, lab.masters);
  try {
    await assertStartsNothing(t, 'MastersSilent');
    await powerOn(lab, ['master-0']);
    await assertStartsNothing(t, 'MastersSilent');
  } finally {
    await powerOn(lab, lab.masters);
  }
});
