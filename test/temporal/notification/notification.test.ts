import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { Notifier } from '../../../activities/engine/notify/notifier.ts';
import { createNotifyActivities } from '../../../activities/engine/notify/notify.ts';
import { gatewayOf } from '../../../client/temporal/gateway.ts';
import { faultFound } from '../../../domain/notifications/faults.ts';
import { runbookQueue } from '../../../workflows/messages.ts';
import { brokenCluster } from '../../activities/simulator/state.ts';
import {
  type Receiver,
  type Responder,
  respondWith,
  secretPart,
  startReceiver,
} from '../../support/receiver.ts';
import { abort, approve, retry } from '../support/approvals/commands.ts';
import { pause, resume } from '../support/approvals/pauses.ts';
import { lastTask, reset } from '../support/approvals/resets.ts';
import { until } from '../support/processes.ts';
import { untilApprovalRequest, untilBlocked, untilFinished, untilState } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

const notifiers: Record<string, Notifier> = {};
const webUi = 'https://temporal.example.net/';

describe('The notification targets in the inventory', { concurrency: 4, timeout: 540_000 }, () => {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-told-'));
  const receivers: Record<string, Receiver> = {};
  const recoveries = serveClusters(
    [
      'told',
      'watched',
      'unwatched',
      'alerted',
      'tested',
      'held',
      'reset',
      'passed',
      'raced',
      'stuck',
      'unseen',
      'paced',
    ],
    {
      ...createNotifyActivities({ notifiers, webUi: () => webUi, env: {} }),
    },
  );
  const add = async (name: string, answer: Responder, kind: Notifier['kind'] = 'json') => {
    const receiver = await startReceiver(answer);
    const file = join(directory, name);
    writeFileSync(file, kind === 'pagerduty' ? secretPart : receiver.address);
    notifiers[name] = { kind, file, ...(kind === 'pagerduty' && { address: receiver.address }) };
    receivers[name] = receiver;
  };
  /** Adds a target that refuses every notification until its outage ends. */
  const addWithOutage = async (name: string) => {
    let isDown = true;
    await add(name, (response) => response.writeHead(isDown ? 503 : 200).end());
    const got = receivers[name]?.got ?? [];
    return {
      /** Returns the workflow that keeps retrying the first notification. */
      async firstRefused() {
        await until(() => got.length > 0);
        return recoveries.temporal.client.workflow.getHandle(String(got[0]?.body['id']));
      },
      /** Ends the outage, and waits until the target has accepted this event. */
      async endAndReceive(event: string) {
        const refused = got.length;
        isDown = false;
        await until(() => got.slice(refused).some(({ body }) => body['event'] === event));
      },
    };
  };
  before(async () => {
    await add('ops', respondWith(200));
    await add('down', respondWith(503));
    await add('gone', respondWith(404, 'no_service'));
    await add('oncall', respondWith(202), 'pagerduty');
  });
  after(() => {
    for (const receiver of Object.values(receivers)) receiver.close();
    rmSync(directory, { recursive: true });
  });
  /** The notifications received for a cluster. */
  const receivedFor = (cluster: string, name = 'ops') =>
    (receivers[name]?.got ?? []).map(({ body }) => body).filter((body) => body['cluster'] === cluster);
  const events = (cluster: string) =>
    receivedFor(cluster).map(({ event, reminder }) => `${String(event)}${reminder ? ' again' : ''}`);

  it('are notified once of an approval request, a failed step and the outcome, and get reminders, even if another service is down', async () => {
    const policy = { notify: ['down', 'gone', 'ops'], remindEveryMs: 3_000 };
    const simulator = recoveries.host(brokenCluster('told', policy));
    simulator.fail('installBootstrapCredential', 'NodeScriptFailed');
    const recovery = await recoveries.start(simulator.cluster);
    await until(() => events('told').includes('approval-needed again'));
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    await until(() => events('told').includes('decision-needed'));
    await retry(recovery, blocked.stepId);
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    await until(() => events('told').includes('ended'));

    const once = events('told').filter((event) => !event.endsWith('again'));
    assert.deepEqual(once, ['approval-needed', 'decision-needed', 'ended']);
    const ids = receivedFor('told').map(({ id }) => id);
    assert.equal(new Set(ids).size, ids.length, 'each notification has its own ID');
    const { page, command } = receivedFor('told')[0] ?? {};
    assert.equal(command, 'cpr approve told');
    assert.match(
      String(page),
      /^https:\/\/temporal\.example\.net\/namespaces\/default\/workflows\/recovery%2Ftold\//,
    );
    const histories = JSON.stringify(await recovery.fetchHistory());
    assert.ok(!histories.includes(secretPart));
  });

  it('are not notified of the outcome of an attended run that never needed a response', async () => {
    const simulator = recoveries.host(brokenCluster('watched', { notify: ['ops'], approvals: 'none' }));
    const watched = await recoveries.start(simulator.cluster);
    assert.equal((await untilFinished(watched)).outcome.reason, 'ApprovalsNotConfigured');
    const unwatched = await recoveries.start(simulator.cluster, { origin: 'trigger' });
    await untilFinished(unwatched);
    await until(() => events('watched').length > 0);
    const [only, ...others] = receivedFor('watched');
    assert.equal(only?.['run'], unwatched.firstExecutionRunId);
    assert.deepEqual([only?.['event'], others], ['ended', []]);
  });

  it('are named in the run’s log if they could not be notified', async () => {
    const simulator = recoveries.host(brokenCluster('alerted', { notify: ['gone'] }));
    const recovery = await recoveries.start(simulator.cluster);
    await untilApprovalRequest(recovery);
    const { timeline } = await untilState(recovery, (state) =>
      state.timeline.some(({ text }) => text.startsWith('Could not notify gone')),
    );
    assert.match(
      timeline.at(-1)?.text ?? '',
      /^Could not notify gone: the service returned HTTP 404: no_service; check the contents of/,
    );
    await abort(recovery);
  });

  it('get no delayed approval request after the run has ended', async () => {
    const outage = await addWithOutage('late');
    const { cluster } = recoveries.host(brokenCluster('unwatched', { notify: ['late'] }));
    const recovery = await recoveries.start(cluster);
    const request = await outage.firstRefused();
    await abort(recovery);
    assert.deepEqual(await request.result(), [{ name: 'late', kind: 'json', state: 'not-needed' }]);
    await outage.endAndReceive('ended');
  });

  it('are notified that a recovery is paused, but only after a delay', async () => {
    const { cluster } = recoveries.host(brokenCluster('held', { notify: ['ops'], remindEveryMs: 2_000 }));
    const recovery = await recoveries.start(cluster);
    await untilApprovalRequest(recovery);
    const pauseHandle = await pause(recoveries, 'held');
    await approve(recovery);
    await until(() => events('held').filter((event) => event === 'paused again').length >= 2);
    assert.ok(!events('held').includes('paused'));
    assert.match(
      String(receivedFor('held').at(-1)?.['sentence']),
      /is still paused: the switch is being replaced \(olga\)/,
    );
    await resume(pauseHandle);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('are notified of an approval request once, even across a reset, and then of the outcome', async () => {
    const { cluster } = recoveries.host(brokenCluster('reset', { notify: ['ops'] }));
    const first = await recoveries.start(cluster);
    await until(() => events('reset').length === 1);
    // A reset to the task that sent the notification would repeat that task.
    await until(async () => {
      const history = (await first.fetchHistory()).events ?? [];
      const started = history.findLastIndex(
        (event) => event.startChildWorkflowExecutionInitiatedEventAttributes,
      );
      return history.findLastIndex((event) => event.workflowTaskCompletedEventAttributes) > started;
    });
    const again = await reset(recoveries, first, lastTask);
    await untilState(again, ({ timeline }) => timeline.some(({ text }) => text.includes('was reset')));
    await abort(again);
    await until(() => events('reset').length === 2);
    await again.result();
    assert.deepEqual(events('reset'), ['approval-needed', 'ended']);
  });

  it('get no delayed approval request after the plan was approved', async () => {
    const outage = await addWithOutage('back');
    const simulator = recoveries.host(brokenCluster('passed', { notify: ['back'] }));
    simulator.fail('installBootstrapCredential', 'NodeScriptFailed');
    const recovery = await recoveries.start(simulator.cluster);
    const request = await outage.firstRefused();
    await approve(recovery);
    assert.deepEqual(await request.result(), [{ name: 'back', kind: 'json', state: 'not-needed' }]);
    await untilBlocked(recovery);
    await outage.endAndReceive('decision-needed');
  });

  it('have no alert left open by a trigger that was still in flight when the fault cleared', async () => {
    const held: ServerResponse[] = [];
    await add(
      'slow',
      (response, request) => {
        if (request === 1) held.push(response);
        else for (const each of [...held, response]) each.end();
      },
      'pagerduty',
    );
    const { cluster } = recoveries.host(brokenCluster('raced', { notify: ['slow'] }));
    const report = (at: string, faults: object[]) =>
      recoveries.temporal.client.workflow.signalWithStart('Incident', {
        workflowId: `incident/${cluster.name}`,
        taskQueue: runbookQueue,
        args: [{ cluster: cluster.name }],
        signal: 'update',
        signalArgs: [
          { check: { at, source: 'schedule', faults, critical: [], runbooks: [], unreachableNodes: [] } },
        ],
      });
    const got = receivers['slow']?.got ?? [];
    await report('1970-01-01T00:00:00.000Z', [{ code: 'SchedulerDown', headline: 'no scheduler' }]);
    await until(() => got.length === 1);
    await report('1970-01-01T00:05:00.000Z', []);
    await until(() => got.length === 3);
    const actions = got.map(({ body }) => body['event_action']);
    assert.deepEqual(actions, ['trigger', 'resolve', 'resolve']);
  });

  it('show each failure at once, while another target is still being retried', async () => {
    const { cluster } = recoveries.host(brokenCluster('stuck', { notify: ['down', 'gone', 'ops'] }));
    const recovery = await recoveries.start(cluster);
    const { client, server } = recoveries.temporal;
    const gateway = gatewayOf({ client, place: { address: server.address, namespace: 'default' } });
    await until(async () => (await gateway.undelivered('stuck')).length === 2);
    const shown = (await gateway.undelivered('stuck')).map(
      ({ sentence, retrying }) => `${retrying} ${sentence}`,
    );
    assert.match(shown.toSorted().join('\n'), /^false .* gone: .*HTTP 404.*\ntrue .* down: .*HTTP 503$/);
    assert.ok((await gateway.undelivered()).some(({ target }) => target === 'down'));
    await abort(recovery);
  });

  it('are notified of a run that could not observe the cluster at all', async () => {
    const simulator = recoveries.host(brokenCluster('unseen', { notify: ['ops'] }));
    simulator.fail('observeControlPlane', 'UnknownCluster');
    await recoveries.start(simulator.cluster, { origin: 'trigger' });
    await until(() => events('unseen').length > 0);
    const [{ status, needsSomebody } = {}] = receivedFor('unseen');
    assert.deepEqual([status, needsSomebody], ['refused', true]);
  });

  it('get a burst of findings in turns, each once', async () => {
    await add('chat', respondWith(200), 'slack');
    const { client } = recoveries.temporal;
    const sending = ['a', 'b', 'c'].map(async (node) => {
      const notice = faultFound('paced', { code: 'NodeUnreachable', node, headline: node, since: '' }, '');
      const args = [{ notice, names: ['chat'] }];
      const handle = await client.workflow.start('Notification', {
        workflowId: notice.id,
        taskQueue: runbookQueue,
        args,
      });
      return (await handle.result()) as unknown;
    });
    for (const result of await Promise.all(sending))
      assert.deepEqual(result, [{ name: 'chat', kind: 'slack', state: 'arrived' }]);
    assert.equal(receivers['chat']?.got.length, 3);
  });

  it('receive nothing if the workflow is started with invalid input', async () => {
    const { client } = recoveries.temporal;
    const notice = { cluster: 'told', sentence: 'x', details: [] };
    for (const [index, input] of [
      {},
      { notice, names: 'ops' },
      { notice, names: [], goodForMs: '1' },
    ].entries()) {
      const options = { workflowId: `made-up-${index}`, taskQueue: runbookQueue, args: [input] };
      await assert.rejects(client.workflow.execute('Notification', options), ({ cause }: Error) => {
        assert.match(String(cause), /This workflow is started only by recoveries/);
        return true;
      });
    }
  });

  it('can be tested: the result shows whether each one received the notification', async () => {
    recoveries.host(brokenCluster('tested', { notify: ['gone', 'ops'] }));
    const { client, server } = recoveries.temporal;
    const place = { address: server.address, namespace: 'default' };
    const gateway = gatewayOf({ client, place });
    const deliveries = await gateway.testNotifiers('tested', { by: 'anna', timeoutMs: 60_000 });
    assert.deepEqual(
      deliveries.map(({ name, state }) => [name, state]),
      [
        ['gone', 'failed'],
        ['ops', 'arrived'],
      ],
    );
    assert.match(deliveries[0]?.because ?? '', /404: no_service; check the contents of/);
    assert.deepEqual(events('tested'), ['test']);
    assert.deepEqual(
      await gateway.undelivered('tested'),
      [],
      'a failed test was already reported to the user who ran it',
    );

    // Temporal's list can still show a workflow as running for a moment after it has completed.
    const query = "WorkflowId STARTS_WITH 'notification/tested/'";
    const listed = () => Array.fromAsync(client.workflow.list({ query }));
    await until(async () => (await listed()).length > 0);
    const outdated = { ...(await listed())[0], status: { name: 'RUNNING' } };
    const workflow = Object.create(client.workflow, { list: { value: () => [outdated] } });
    const lagging = Object.create(client, { workflow: { value: workflow } });
    assert.deepEqual(await gatewayOf({ client: lagging, place }).undelivered('tested'), []);
  });
});
