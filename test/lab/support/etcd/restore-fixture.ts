import assert from 'node:assert/strict';
import { after, afterEach, before, beforeEach, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { recoveryWorkflowId } from '../../../../domain/run/run.ts';
import type { QuorumPlan } from '../../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import type { RecoveryResult } from '../../../../workflows/messages.ts';
import { keyRing } from '../../../support/approvals/signing-keys.ts';
import type { Recovery } from '../../../temporal/support/recoveries.ts';
import { cpr, runCpr } from '../cpr.ts';
import { waitForResult } from '../lab-fixture.ts';
import { type LabRequest, useLab } from '../use-lab.ts';
import { startWriter, type Writer } from '../writer.ts';
import { untilSettled, untilThreeVoters } from './operator.ts';
import { openEtcdFixture, stepTimes, untilEtcdApprovalRequest } from './recoveries.ts';

export type RestoreFixture = Awaited<ReturnType<typeof openRestoreFixture>>;

/** A lab with a fast operator, and two approvers with signing keys who use `cpr`. */
export async function openRestoreFixture(request: LabRequest, entry: object = {}) {
  const lab = await useLab(request);
  const keys = keyRing();
  const people = ['ada', 'grace'];
  for (const person of people) keys.make(person);
  const allowedSigners = keys.write(
    'allowed',
    people.map((person) => `${person} ${keys.publicKey(person)}\n`).join(''),
  );
  const fixture = await openEtcdFixture(
    { quorumAwayFor: '30s', seenFor: '0s' },
    { approvals: 'signed', approvers: { allowedSigners }, ...entry },
  );
  after(async () => {
    await fixture[Symbol.asyncDispose]();
    keys.remove();
  });
  const current = () => fixture.temporal.client.workflow.getHandle(recoveryWorkflowId(lab.name)) as Recovery;
  const runAs = (by: string, ...args: string[]) =>
    cpr(fixture, [...args, `--by=${by}`, `--key=${keys.path(by)}`, '--reason=as planned']);
  return {
    lab,
    fixture,
    current,
    runAs,
    break: (fault: string, node: string) =>
      faultNamed(fault).break(lab, node, { progress: silentProgress() }),
    heal: (fault: string, node: string) =>
      faultNamed(fault).healByForce(lab, node, { progress: silentProgress() }),
    /**
     * Right after the loss of quorum, the API servers' retries can keep the last member from responding in time. cpr
     * then plans to restore from a copy of its files instead.
     */
    async loseQuorumExceptOn(node: string) {
      await faultNamed('etcd-quorum-lost').break(lab, node, { progress: silentProgress() });
      const respondsPromptly = async () => {
        for (let count = 0; count < 10; count++)
          await lab.etcdctl(node, ['endpoint', 'status', '--command-timeout=500ms']);
        return true as const;
      };
      await waitUntil(`etcd on ${node} responds promptly`, respondsPromptly, { withinMs: 60_000 });
    },
    async recover(...flags: string[]) {
      const { stderr } = await runCpr(fixture, ['recover', lab.name, '--by=ada', '--timeout=1s', ...flags]);
      assert.doesNotMatch(stderr, /The diagnosis failed/);
      return current();
    },
    /** Approves as both approvers and returns the approved plan parameters. */
    async approve(t: TestContext) {
      const { digest, plan, gate } = await untilEtcdApprovalRequest(current());
      assert.equal(gate?.votesNeeded, 2);
      t.diagnostic(await cpr(fixture, ['recover', lab.name], 6));
      for (const by of people) await runAs(by, 'approve', lab.name, `--digest=${digest}`);
      return (plan as QuorumPlan).pins;
    },
    async expectOutcome(t: TestContext, status: string): Promise<RecoveryResult> {
      const result = await waitForResult(current(), 45 * 60_000);
      t.diagnostic(stepTimes(result.state) || result.outcome.sentence);
      const { outcome } = result;
      assert.ok([outcome.status, outcome.reason].includes(status), `${outcome.reason}: ${outcome.sentence}`);
      return result;
    },
  };
}

/**
 * Asserts that every write the plan guarantees, by revision or by time, survived. Later writes survive only if a WAL
 * contained them.
 */
export async function assertDataLossMatchesPlan(
  t: TestContext,
  writer: Writer,
  { restore }: QuorumPlan['pins'],
) {
  const { writes, lost } = await writer.finish();
  t.diagnostic(`${writes.length} writes were acknowledged, ${lost.length} are lost`);
  assert.ok(writes.length > 0);
  if (!restore) return assert.deepEqual(lost, []);
  const { way, revision, until } = restore.source;
  assert.ok(until);
  for (const write of writes) {
    const isGuaranteed: boolean =
      write.revision <= revision || write.at < Date.parse(until) || write.revision > restore.raisedTo;
    if (isGuaranteed || way !== 'copy')
      assert.equal(!lost.includes(write.key), isGuaranteed, JSON.stringify(write));
  }
}

/** Starts each test on a settled cluster under continuous writes. Returns a function that gives the test's writer. */
export function writeDuringEachTest(restore: RestoreFixture): () => Writer {
  const { lab, fixture } = restore;
  let writer: Writer;
  before(() => fixture.startWorker());
  beforeEach(async () => {
    await untilThreeVoters(lab, 'master-0', 1);
    await untilSettled(lab, 2, 15);
    writer = await startWriter(lab);
    await sleep(5000);
  });
  afterEach(async () => {
    writer.stop();
    await fixture.endRecovery();
  });

  return () => writer;
}
