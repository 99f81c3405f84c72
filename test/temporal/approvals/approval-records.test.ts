import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Statement } from '../../../domain/approvals/signed-fields.ts';
import { renderDetails } from '../../../domain/pages/run-page.ts';
import type { Plan } from '../../../domain/run/plan.ts';
import { defaultPolicy, type Policy } from '../../../domain/run/policy/policy.ts';
import { guardWorkflowId } from '../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { poll } from '../../../lib/wait.ts';
import { approvalsNeeded } from '../../../worker/approvals/approvals-needed.ts';
import { authorize } from '../../../worker/approvals/authorize.ts';
import { updateReceipts } from '../../../worker/approvals/follow-runs.ts';
import { openReceipts } from '../../../worker/approvals/receipts.ts';
import { verifyApproval } from '../../../worker/approvals/verify-approval.ts';
import { brokenCluster, healthyCluster } from '../../activities/simulator/state.ts';
import { approvalsRequired, sendResponse } from '../support/approvals/commands.ts';
import { signedResponse } from '../support/approvals/signed-approvals.ts';
import { incidents } from '../support/incidents.ts';
import { startRecovery, untilApprovalRequest, untilBlocked, untilFinished } from '../support/recoveries.ts';
import { serveWithRogue, startRogue } from './support/rogue.ts';

const inMinutes = (minutes: number) => new Date(Date.now() + minutes * 60_000).toISOString();

/** A custom runbook's plan with one script. */
function customPlan(cluster: string) {
  const action = {
    step: 'prune',
    node: 'master-1',
    title: 'Prune',
    timeoutSeconds: 5,
    script: 'Prune/prune.sh',
    args: ['7'],
  };
  const shared = { runId: 'abc', scripts: { 'Prune/prune.sh': 'a'.repeat(64) }, version: '1', masters: 3 };
  const steps = [{ id: 'run-prune-master-1', risk: 'reversible' }];
  const plan = {
    runbook: 'Prune',
    cluster,
    steps,
    pins: { ...shared, actions: { 'prune-master-1': action } },
  };
  const change = { activity: 'runStepScript', input: { ...shared, runbook: 'Prune', action, mode: 'run' } };
  // The worker reads none of a plan's text, so this one has none.
  return { plan: plan as unknown as Plan, change };
}

describe("a worker's record of approvals", { concurrency: 6 }, () => {
  const site = serveWithRogue();
  const activities = { runStepScript: async () => ({}), lendAdmin: async () => ({}) };

  async function withRogue(name: string, policy: Partial<Policy> = {}) {
    site.host(healthyCluster(name, policy));
    const worker = await site.startWorker(name, { activities });
    const { plan, change } = customPlan(name);
    const rogue = await startRogue(site, name);
    const resultWith = async (...responses: Statement[]) => {
      await rogue.claim(plan, responses);
      return (await rogue.attempt([change]))[0]!;
    };
    return { worker, rogue, plan, change, resultWith };
  }

  async function verifierOf(name: string, disk: string, now = Date.now) {
    return {
      inventory: site.inventoryOf(name),
      receipts: await openReceipts(site.diskOf(name, disk), assert.fail),
      now,
    };
  }

  it("allows only the script, the arguments and the node of a custom runbook's plan", async () => {
    const { rogue, plan, change, resultWith } = await withRogue('custom');
    assert.equal(await resultWith(rogue.sign(plan, 'anna')), 'ran');
    const { action } = change.input;
    const others = [
      { action: { ...action, args: ['0'] } },
      { action: { ...action, node: 'master-0' } },
      { scripts: undefined },
    ];
    for (const other of others)
      assert.match(
        (await rogue.attempt([{ ...change, input: { ...change.input, ...other } }]))[0]!,
        /^ActivityNotAllowed/,
      );
    const elsewhere = await startRogue(site, 'custom', 'anything');
    assert.match((await elsewhere.attempt([change]))[0]!, /^ActivityNotAllowed/);
    const watchdog = await startRogue(site, 'custom', guardWorkflowId('custom', plan.pins.runId));
    assert.match((await watchdog.attempt([change]))[0]!, /^ApprovalRequired/);
  });

  it("counts signatures by the worker's own policy", async () => {
    const { rogue, plan, resultWith } = await withRogue('counted', { votes: approvalsRequired(2) });
    const by = (nonce: string, name: string, fields = {}, key = name) =>
      rogue.sign(plan, name, { nonce, ...fields }, key);
    assert.match(await resultWith(by('a', 'anna')), /1 of the 2/);
    assert.match(await resultWith(by('b', 'ben'), by('b', 'benjamin', {}, 'ben')), /1 of the 2/);
    assert.match(await resultWith(by('c', 'anna'), by('c', 'mallory')), /not in the allowed-signers file/);
    assert.match(await resultWith(by('d', 'anna'), by('d', 'eve')), /revoked/);
    assert.match(
      await resultWith(by('e', 'anna'), { ...by('e', 'ben', { decision: 'reject' }), decision: 'approve' }),
      /does not match/,
    );
    const withdrawn = by('f', 'ben');
    assert.match(
      await resultWith(
        by('f', 'anna'),
        withdrawn,
        by('f', 'ben', { decision: 'withdraw', issued: inMinutes(1) }),
      ),
      /1 of the 2/,
    );
    assert.match(await resultWith(by('g', 'anna'), by('g', 'ben', { expires: inMinutes(-3) })), /expired/);
    assert.equal(await resultWith(by('h', 'anna'), by('h', 'ben')), 'ran');
  });

  it('does not believe a plan that understates its risk', () => {
    const params = { runId: 'abc', scripts: {}, admin: { path: '/admin', sha256: '' } };
    const steps = [{ id: 'admin-bootstrap', risk: 'reversible' }];
    assert.equal(
      approvalsNeeded({ runbook: 'KubeletAuthRecovery', steps, pins: params } as never, defaultPolicy),
      2,
    );
    const restore = {
      runbook: 'EtcdQuorumRestore',
      steps: [],
      votesAtLeast: 1,
      pins: { ...params, fenced: [], silent: [] },
    };
    assert.equal(approvalsNeeded(restore as never, defaultPolicy), 2);
  });

  it('refuses an approval whose first change comes too late', async () => {
    const { rogue, plan } = await withRogue('late', { gateDeadlineMs: 3_600_000 });
    await rogue.claim(plan, [rogue.sign(plan, 'anna')]);
    const request = { cluster: 'late', run: rogue.handle.firstExecutionRunId, caller: 'run' } as const;
    const after = async (minutes: number) =>
      verifyApproval(
        await verifierOf('late', 'first', () => Date.now() + minutes * 60_000),
        site.temporal.client,
        request,
      );
    assert.deepEqual(await after(80), { refused: 'the approval by "anna" expired before the first change' });
    assert.ok('receipt' in (await after(60)));
    assert.ok('receipt' in (await after(24 * 60)), 'once it has been used, it lasts as long as the run');
  });

  it('spends an approval when its run ends, whatever Temporal claims afterwards', async () => {
    const { rogue, plan, change, resultWith } = await withRogue('spent');
    assert.equal(await resultWith(rogue.sign(plan, 'anna')), 'ran');
    const verifier = await verifierOf('spent', 'first');
    const execution = { workflowId: rogue.handle.workflowId, runId: rogue.handle.firstExecutionRunId };
    const request = {
      cluster: 'spent',
      execution,
      activity: change.activity,
      input: { ...change.input, cluster: 'spent' },
    };
    const { client } = site.temporal;
    await updateReceipts(verifier, client, ['spent']);
    assert.equal(await authorize(verifier, client, request), undefined);
    await rogue.handle.terminate();
    await updateReceipts(verifier, client, ['spent']);
    assert.deepEqual(await authorize(verifier, client, request), {
      type: 'ApprovalRequired',
      message: 'the approval has already been used',
    });
  });

  it('refuses the approval of a reset run, also on a worker that has never seen it', async () => {
    const { worker, rogue, plan, change, resultWith } = await withRogue('reset');
    await verifierOf('reset', 'second');
    assert.equal(await resultWith(rogue.sign(plan, 'anna')), 'ran');
    const { client } = site.temporal;
    const { events } = await rogue.handle.fetchHistory();
    await client.workflowService.resetWorkflowExecution({
      namespace: 'default',
      workflowExecution: { workflowId: rogue.handle.workflowId },
      workflowTaskFinishEventId: events!.findLast((event) => event.workflowTaskCompletedEventAttributes)!
        .eventId!,
      requestId: 'reset',
    });
    assert.match((await rogue.attempt([change]))[0]!, /already been used/);
    await worker.stop();
    await site.startWorker('reset', { disk: 'second', activities });
    assert.match((await rogue.attempt([change]))[0]!, /was reset after the approval/);
  });

  it('lets two workers that share nothing execute one run', async () => {
    site.host(brokenCluster('two'));
    for (const disk of ['first', 'second']) await site.startWorker('two', { disk });
    const recovery = await startRecovery(site.temporal, { cluster: 'two' });
    await site.approve(recovery);
    const { outcome, state } = await untilFinished(recovery);
    assert.deepEqual([outcome.status, state.gate?.id], ['healed', 'plan-1']);
  });

  /** A run that is blocked at `activity`, and whose worker has been replaced by one with this disk. */
  async function afterRestart(
    name: string,
    activity: 'backUpKubelet' | 'approveKubeletCsr' | 'recordCsrs',
    disk: string,
  ) {
    const simulator = site.host(brokenCluster(name));
    simulator.fail(activity, 'PreconditionFailed');
    const worker = await site.startWorker(name);
    const recovery = await startRecovery(site.temporal, { cluster: name });
    const { responses } = await site.approve(recovery);
    const blocked = await untilBlocked(recovery);
    await worker.stop();
    // The record starts at a whole second, which must be later than the approval.
    await poll(() => Date.now() > Date.parse(responses[0]!.issued!) + 1000, {
      everyMs: 50,
      timeoutMs: 60_000,
    });
    await site.startWorker(name, { disk });
    return { simulator, recovery, blocked };
  }

  it('continues after a restart without a new approval', async () => {
    const { recovery, blocked } = await afterRestart('restarted', 'approveKubeletCsr', 'first');
    await site.resolve(recovery, blocked, 'retry');
    assert.equal((await untilFinished(recovery)).state.gate?.id, 'plan-1');
  });

  it('asks for a new approval after its disk was lost, and then continues past the point of no return', async () => {
    const { simulator, recovery, blocked } = await afterRestart('lost', 'approveKubeletCsr', 'second');
    await site.resolve(recovery, blocked, 'retry');
    const waiting = await untilApprovalRequest(recovery, 'plan-2');
    assert.match(waiting.gate!.askedAgainBecause!, /older than this worker's record/);
    assert.doesNotMatch(renderDetails(waiting), /nothing has been changed|nothing is changed/);

    await sendResponse(recovery, signedResponse(waiting, { keys: site.keys, by: 'ben' }, 'reject'));
    const again = await untilBlocked(recovery);
    assert.equal(again.blocked.errorType, 'ApprovalRequired');
    await site.resolve(recovery, again, 'retry');
    await site.approve(recovery);
    const { outcome, state } = await untilFinished(recovery);
    assert.deepEqual([outcome.status, state.gate?.id], ['healed', 'plan-3']);
    assert.equal(simulator.calls.filter((call) => call === 'restartKubelet').length, 1);
  });

  it('asks for a new approval of a rollback, too', async () => {
    const { recovery, blocked } = await afterRestart('rollback', 'recordCsrs', 'second');
    await site.resolve(recovery, blocked, 'abort');
    await site.approve(recovery);
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, 'aborted');
    assert.equal(state.steps.find(({ id }) => id === 'bootstrap')?.state, 'undone');
  });

  it('lets a watchdog act after the disk was lost', async () => {
    const incident = incidents['EtcdQuorumRestore']!['a master returns later']!;
    const simulator = site.host(incident.cluster('watched'));
    const worker = await site.startWorker('watched');
    const recovery = await startRecovery(site.temporal, { cluster: 'watched' }, 'EtcdQuorumRestore');
    await site.approve(recovery);
    const { state } = await untilFinished(recovery);
    await worker.stop();
    await site.startWorker('watched', { disk: 'second' });
    await incident.afterwards!(simulator.cluster, state.plan!, site.temporal.client);
    assert.ok(simulator.calls.includes('fenceOldMember'));
  });
});
