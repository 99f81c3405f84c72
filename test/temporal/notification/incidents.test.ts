import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { failStep, healCluster, injectFault } from '../../../activities/simulator/practice.ts';
import { nodeRunId } from '../../../domain/run/run.ts';
import { approve, retry, sendResponse, unsignedResponse } from '../support/approvals/commands.ts';
import { pause } from '../support/approvals/pauses.ts';
import { lastTask, reset } from '../support/approvals/resets.ts';
import { until } from '../support/processes.ts';
import { recordHistory, recordLast } from '../support/record-history.ts';
import {
  type Recovery,
  startRecovery,
  untilApprovalRequest,
  untilBlocked,
  untilFinished,
  untilState,
} from '../support/recoveries.ts';
import { practiceSite } from './support/site.ts';

describe('No incident goes unreported', { timeout: 540_000 }, () => {
  const site = practiceSite({
    restarted: {},
    quiet: {},
    unapproved: { approvals: undefined },
    covered: { policy: { soak: '1s', votes: { reversible: 2, irreversible: 2 } } },
    refused: {},
    expired: { policy: { soak: '1s', gateDeadline: '10s' } },
    terminated: {},
    reset: {},
    diagnosed: {},
    lasting: {},
    rejected: { policy: { etcd: { seenFor: '0s', quorumAwayFor: '0s' } } },
    warned: {},
  });
  const handle = (workflowId: string) => site.temporal.client.workflow.getHandle(workflowId) as Recovery;

  it('a dead master is reported once and cleared once, across alerts, schedules and a worker restart', async () => {
    const cluster = site.cluster('restarted');
    await injectFault(cluster.file, 'node-off');
    const first = await cluster.alert();
    await cluster.expectEvents('finding NodeUnreachable');
    assert.match(String(cluster.messages()[0]?.['sentence']), /has a critical fault: master-1 is down/);
    await cluster.scheduledCheck();
    await recordHistory(handle(`incident/${cluster.name}`), 'incident-open');
    await recordLast(site.temporal.client, 'HealthCheck', 'health-check');
    await site.restartWorkers();
    await handle(`incident/${cluster.name}`).signal('update', 'nonsense');
    const changed = await cluster.scheduledCheck(366 * 86_400_000);
    await site.gateway().schedule.remove(cluster.name);
    const later = await cluster.alert();
    for (const { since = '' } of [changed, later]) assert.ok(since !== '' && since <= first.at, since);
    await cluster.expectAlerts('critical open');
    await healCluster(cluster.file);
    await cluster.scheduledCheck();
    await cluster.expectEvents('finding NodeUnreachable', 'cleared NodeUnreachable');
    await cluster.expectAlerts('critical resolved');
    await recordHistory(handle(`incident/${cluster.name}`), 'incident');
    await recordLast(site.temporal.client, 'Notification', 'notification');
    await recordLast(site.temporal.client, 'HealthCheck', 'health-check-cleared');
  });

  describe('on a running worker', { concurrency: 4 }, () => {
    it('a scheduled check of a healthy cluster runs one activity, and has the result of a full one', async () => {
      const cluster = site.cluster('quiet');
      await healCluster(cluster.file);
      await cluster.scheduledCheck();
      const { history, ...result } = await cluster.scheduledCheck();
      const work = (await history()).events?.filter(
        (event) => event.markerRecordedEventAttributes ?? event.activityTaskScheduledEventAttributes,
      );
      assert.equal(work?.length, 1);
      const full = await site.gateway().diagnose(cluster.name, { timeoutMs: 60_000 });
      assert.deepEqual([Object.keys(result), result.checks], [Object.keys(full), full.checks]);
      assert.equal(await site.gateway().isOpen(`incident/${cluster.name}`), false);
      await pause(site, cluster.name);
      assert.equal((await cluster.scheduledCheck()).paused?.by, 'olga');
    });

    it('a lasting fault is not reported again when its workflow continues as new', async () => {
      const cluster = site.cluster('lasting');
      await injectFault(cluster.file, 'node-off');
      await cluster.alert();
      await cluster.expectEvents('finding NodeUnreachable');
      const incident = handle(`incident/${cluster.name}`);
      const { runId } = await incident.describe();
      await until(async () => {
        await incident.signal('update', { recheck: true });
        return (await incident.describe()).runId !== runId;
      });
      await cluster.alert();
      await healCluster(cluster.file);
      await cluster.alert();
      await cluster.expectEvents('finding NodeUnreachable', 'cleared NodeUnreachable');
      await cluster.expectAlerts('critical resolved');
    });

    it('a repairable fault without `approvals` is reported with the reason, and clears without a schedule', async () => {
      const cluster = site.cluster('unapproved');
      await cluster.alert();
      await until(() => cluster.messages().length > 0);
      assert.match(String(cluster.messages()[0]?.['details']), /was not started: No approval mode/);
      await healCluster(cluster.file);
      await site.gateway().notifyAlertsResolved(cluster.name, ['KubeNodeNotReady']);
      await cluster.expectEvents(
        'finding KubeletClientCredentialLost',
        'cleared KubeletClientCredentialLost',
      );
    });

    it('a fault with a plan has one alert through two approvals and a failed step', async () => {
      const cluster = site.cluster('covered');
      await injectFault(cluster.file, 'kubelet-anonymous');
      await failStep(cluster.file);
      await cluster.scheduledCheck();
      const recovery = handle(`recovery/${cluster.name}`);
      const state = await untilApprovalRequest(recovery);
      await cluster.expectAlerts('critical open');
      await cluster.scheduledCheck();
      await sendResponse(recovery, unsignedResponse(state.gate!, 'anna'));
      await cluster.expectEvents('approval-needed', 'approval-needed');
      const { sentence, details } = cluster.messages()[1] ?? {};
      assert.match(
        `${String(sentence)} ${String(details)}`,
        /waiting for one more approval: .* so far by anna/,
      );
      await approve(recovery);
      const { blocked } = await untilBlocked(recovery);
      await cluster.untilAlertSays(/waiting for a decision/);
      await cluster.expectAlerts('critical open');
      await cluster.expectEvents('approval-needed', 'approval-needed', 'decision-needed');
      await retry(recovery, blocked.stepId);
      await untilFinished(recovery);
      await cluster.scheduledCheck();
      await cluster.expectEvents('approval-needed', 'approval-needed', 'decision-needed', 'ended healed');
      await cluster.expectAlerts('critical resolved');
      await recordHistory(recovery, 'notified');
    });

    it('rejecting a plan leaves the alert open, and the message names the fault', async () => {
      const cluster = site.cluster('rejected');
      await injectFault(cluster.file, 'etcd-quorum-lost');
      await cluster.alert();
      const recovery = handle(`recovery/${cluster.name}`);
      const { gate } = await untilApprovalRequest(recovery);
      await cluster.expectEvents('approval-needed');
      await sendResponse(recovery, {
        ...unsignedResponse(gate!, 'anna'),
        decision: 'reject',
        reason: 'wrong survivor',
      });
      await cluster.untilAlertSays(/\(API down\).*wrong survivor/);
      await cluster.expectAlerts('critical open');
      await cluster.expectEvents('approval-needed', 'ended rejected');
      assert.match(String(cluster.messages()[1]?.['details']), /was not completed: .*quorum/);
    });

    it('expiring certificates are one warning, with the date', async () => {
      const cluster = site.cluster('warned');
      await injectFault(cluster.file, 'certificates-expiring');
      await cluster.scheduledCheck();
      await cluster.expectEvents('approval-needed');
      await cluster.expectAlerts('warning open');
      const [{ severity, details } = {}] = cluster.messages();
      assert.match(`${String(severity)} ${String(details)}`, /^warning .*\d{4}-\d\d-\d\d/);
    });

    it('a refused request pages until the cluster is healthy', async () => {
      const cluster = site.cluster('refused');
      await injectFault(cluster.file, 'node-off');
      await untilFinished(await startRecovery(site.temporal, { cluster: cluster.name, origin: 'trigger' }));
      await cluster.expectAlerts('critical open');
      await healCluster(cluster.file);
      await cluster.alert();
      await cluster.expectAlerts('critical resolved');
    });

    it('the alert of an expired plan stays open until the fault has cleared', async () => {
      const cluster = site.cluster('expired');
      await cluster.scheduledCheck();
      await cluster.expectEvents('approval-needed', 'ended expired');
      await cluster.scheduledCheck();
      await cluster.expectAlerts('critical open');
      await healCluster(cluster.file);
      await cluster.scheduledCheck();
      await cluster.expectEvents('approval-needed', 'ended expired', 'cleared KubeletClientCredentialLost');
      await cluster.expectAlerts('critical resolved');
    });

    it('a terminated run has a status, a report and a notification, and a later recovery resolves its alert', async () => {
      const cluster = site.cluster('terminated');
      await injectFault(cluster.file, 'kubelet-anonymous');
      await failStep(cluster.file, { step: 'bootstrap' });
      const recovery = await startRecovery(site.temporal, { cluster: cluster.name });
      await cluster.expectAlerts('critical open');
      await cluster.expectEvents('approval-needed');
      await approve(recovery);
      await cluster.expectEvents('approval-needed', 'decision-needed');
      await cluster.expectAlerts('critical open');
      const watch = handle(`termination/${cluster.name}/${nodeRunId(recovery.firstExecutionRunId)}`);
      await recordHistory(watch, 'termination-watch-open');
      await recovery.terminate('wrong button');

      await cluster.expectEvents('approval-needed', 'decision-needed', 'ended terminated');
      const { sentence, details } = cluster.messages()[2] ?? {};
      assert.match(String(sentence), /terminated in Temporal by someone@test: wrong button/);
      assert.match(String(details), /^Approved by grace .*Done: .*Possibly incomplete: .*cpr clean/);
      await cluster.expectAlerts('critical open');
      const run = (await site.gateway().newestRun(cluster.name))!;
      assert.equal((await site.gateway().state(run)).outcome?.status, 'terminated');
      const { report } = await site.gateway().result(run);
      const archived = () => globSync(join(site.directory, 'reports', cluster.name, '*.md'));
      await until(() => archived().length > 0);
      assert.equal(readFileSync(archived()[0]!, 'utf8'), report);
      await recordHistory(watch, 'termination-watch');

      const next = await startRecovery(site.temporal, { cluster: cluster.name });
      await cluster.expectAlerts('critical open');
      await approve(next);
      await cluster.expectAlerts('critical resolved');
    });

    it('a reset is not reported as a termination, but a termination after it is', async () => {
      const cluster = site.cluster('reset');
      const first = await startRecovery(site.temporal, { cluster: cluster.name });
      await cluster.expectEvents('approval-needed');
      await cluster.expectAlerts('critical open');
      const again = await reset(site, first, lastTask);
      await untilState(again, ({ actedBefore }) => actedBefore === true);
      const old = { cluster: cluster.name, workflowId: first.workflowId, runId: first.firstExecutionRunId };
      assert.equal((await site.gateway().state(old)).outcome?.reason, 'Reset');
      await again.terminate('no longer needed');
      // Instead of waiting for its timer.
      await handle(`termination/${cluster.name}/${nodeRunId(old.runId)}`).cancel();
      await cluster.expectEvents('approval-needed', 'ended terminated');
      assert.match(String(cluster.messages()[1]?.['sentence']), /no longer needed/);
      await cluster.expectAlerts('critical open');
    });

    it('a new schedule keeps the time at which `cpr diagnose` found the problem', async () => {
      const cluster = site.cluster('diagnosed');
      await injectFault(cluster.file, 'node-off');
      const { at } = await site.gateway().diagnose(cluster.name, { timeoutMs: 60_000 });
      await until(async () => (await site.gateway().checks()).has(cluster.name));
      assert.equal((await cluster.scheduledCheck()).since, at);
      assert.equal((await cluster.scheduledCheck()).since, at);
    });
  });
});
