import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  type Message,
  type NotificationEvent,
  type NotifierKind,
  notifierKinds,
} from '../../../domain/notifications/notification.ts';
import { payloadBuilders } from '../../../domain/notifications/payloads/payloads.ts';
import { forTeams } from '../../../domain/notifications/payloads/teams.ts';
import { notificationFor, testNotification } from '../../../domain/notifications/text.ts';
import type { Plan } from '../../../domain/run/plan.ts';
import type { Outcome, OutcomeStatus, RunState } from '../../../domain/run/run.ts';
import { observedAt, secondsAfter } from '../../support/observations.ts';
import { blockedRun, recoveredRun, runState, waitingRun } from '../../support/run-state.ts';

const at = secondsAfter(observedAt, 3);
const notificationOf = (state: RunState, event: NotificationEvent, reminder = false) =>
  notificationFor(state, { event, reminder, at, runId: 'run-2' });
const ended = (status: OutcomeStatus, more: Partial<Outcome> = {}) =>
  notificationOf(
    waitingRun({
      outcome: { status, sentence: 'The run ended.', evidence: [], votes: [], endedAt: at, ...more },
    }),
    'ended',
  );

describe('the notification text', () => {
  it('names the cluster, the fault, the pending approval, the deadline and the command', () => {
    const { sentence, until, command, details, needsSomebody } = notificationOf(
      waitingRun(),
      'approval-needed',
    );
    assert.equal(
      sentence,
      'lab is waiting for an approval: the client certificate of the kubelet on master-1 is missing, and its bootstrap credential is rejected.',
    );
    assert.equal(until, secondsAfter(observedAt, 4 * 3_600));
    assert.equal(command, 'cpr approve lab');
    assert.match(
      details.join('\n'),
      /^Plan: Install a new bootstrap credential.*\nThe kubelet restarts once/,
    );
    assert.ok(needsSomebody);
  });

  it('says in a reminder how many approvals are still needed', () => {
    const state = waitingRun();
    assert.ok(state.gate);
    state.gate.votesNeeded = 2;
    assert.match(
      notificationOf(state, 'approval-needed', true).sentence,
      /^lab is still waiting for 2 approvals: /,
    );
  });

  it('names the failed step and its error', () => {
    const { sentence, details, command } = notificationOf(blockedRun(), 'decision-needed');
    assert.match(sentence, /^lab is waiting for a decision: .* “Install a one-hour bootstrap credential”\.$/);
    assert.equal(details[0], 'master-1: no space left on device (NodeScriptFailed)');
    assert.equal(command, 'cpr status lab');
  });

  it('names who paused recoveries, and does not offer to resume a pause that is only assumed', () => {
    const paused = { by: 'anna', reason: 'switch is being replaced', since: at };
    const held = notificationOf(waitingRun({ paused }), 'paused', true);
    assert.match(held.sentence, /is still paused: switch is being replaced \(anna\)/);
    assert.equal(held.command, "cpr resume lab --reason '…'");
    const unknown = notificationOf(waitingRun({ paused: { ...paused, assumed: true } }), 'paused', true);
    assert.equal(unknown.command, 'cpr status lab');
  });

  it('says what was done after a successful recovery', () => {
    const { sentence, details, needsSomebody, run } = notificationOf(recoveredRun(), 'ended');
    assert.match(sentence, /^lab has recovered: the kubelet on master-1 is authenticated/);
    assert.match(details[0] ?? '', /^Done: Installed a new bootstrap credential/);
    assert.equal(needsSomebody, false);
    assert.equal(run?.status, 'healed');
  });

  it('names the remaining fault after an expiry, and who aborted the run after an abort', () => {
    assert.match(
      ended('expired').sentence,
      /^The plan for lab was not approved in time: the client certificate /,
    );
    assert.equal(ended('expired').command, 'cpr recover lab');
    const sentence = 'anna aborted the run: wrong cluster. No changes were made.';
    assert.equal(ended('aborted', { sentence }).sentence, 'lab: anna aborted the run: wrong cluster.');
  });

  const endings: [OutcomeStatus, string, boolean][] = [
    ['expired', 'GateExpired', true],
    ['refused', 'EvidenceIncomplete', true],
    ['refused', 'NodeHealthy', false],
    ['rejected', 'RejectedByHuman', false],
    ['aborted', 'AbortedByHuman', false],
    ['resolved', 'FaultGone', false],
  ];
  for (const [status, reason, needsAction] of endings) {
    it(`after ${status} (${reason}) ${needsAction ? 'requires' : 'does not require'} action`, () => {
      assert.equal(ended(status, { reason }).needsSomebody, needsAction);
    });
  }

  it('has a stable ID that differs between events', () => {
    const occasion = { event: 'approval-needed', reminder: false, at, runId: 'x' } as const;
    const { id } = notificationFor(waitingRun(), occasion);
    assert.equal(notificationFor(waitingRun(), occasion).id, id);
    assert.notEqual(notificationFor(waitingRun(), { ...occasion, event: 'ended' }).id, id);
    assert.notEqual(notificationFor(waitingRun(), { ...occasion, at: secondsAfter(at, 1) }).id, id);
  });

  it('keeps each detail short and on one line, whatever the cluster returns', () => {
    const error = `\u001b[2Jbad\n<!channel> ${'x'.repeat(9_000)}`;
    const { details } = notificationOf(blockedRun({ error }), 'decision-needed');
    assert.ok(details.every((detail) => detail.length <= 600 && !/\p{Cc}/u.test(detail)));
  });

  it('falls back to a short text if the state is malformed', () => {
    const { sentence, needsSomebody } = notificationOf(
      { ...runState(), plan: {} as Plan },
      'approval-needed',
    );
    assert.match(sentence, /lab/);
    assert.ok(needsSomebody);
  });
});

/** The payload fields that these tests read. */
interface Sent {
  [field: string]: unknown;
  text: string;
  blocks: { text: { type: string; text: string } }[];
  attachments: { contentType: string; content: { body: { type: string }[]; actions: object[] } }[];
  payload: { severity: string; summary: string };
}

/** Without `alerts`, PagerDuty gets the message too. */
function sentTo(kind: NotifierKind, whole: Message): Sent {
  const { alerts: _, ...message } = whole;
  return payloadBuilders[kind](message, 'R0UTINGKEY')[0] as Sent;
}

describe('the notification payloads', () => {
  const page = 'https://temporal.example.net/namespaces/default/workflows/recovery%2Flab/run-2/user-metadata';
  const waiting: Message = { ...notificationOf(waitingRun(), 'approval-needed'), page };
  const hostile = { ...waiting, sentence: '<!channel> *lab* [x](http://evil) & `y`', details: ['<@U1> _z_'] };

  it('Slack gets blocks and plain text in which untrusted input cannot add formatting or mentions', () => {
    const { text, blocks } = sentTo('slack', hostile);
    assert.match(text, /^&lt;!channel&gt; /);
    assert.deepEqual(
      blocks.map((block) => block.text.type),
      ['plain_text', 'plain_text', 'mrkdwn'],
    );
    assert.equal(
      blocks[2]?.text.text,
      `Until <!date^1795363200^{time}, {date_long}|16:00 UTC on 2026-11-22>\n\`\`\`cpr approve lab\`\`\`\n<${page}|Open the run>`,
    );
  });

  it('Teams gets an Adaptive Card that is never parsed as Markdown and whose only button opens the run', () => {
    const { type, attachments } = sentTo('teams', hostile);
    const [card] = attachments;
    assert.equal(type, 'message');
    assert.equal(card?.contentType, 'application/vnd.microsoft.card.adaptive');
    assert.ok(card.content.body.every((block) => block.type === 'RichTextBlock'));
    assert.deepEqual(card.content.actions, [{ type: 'Action.OpenUrl', title: 'Open the run', url: page }]);
  });

  it('a digest fits Teams’ limit, and names the clusters that it does not list', () => {
    const messages = Array.from({ length: 200 }, (_, index) => ({
      ...waiting,
      cluster: `c${index}`,
      sentence: '障'.repeat(500),
    }));
    const card = JSON.stringify(forTeams(messages));
    assert.ok(Buffer.byteLength(card) < 28_000);
    assert.match(card, /200 notifications.*And \d+ more, about .*c199\./);
  });

  it('PagerDuty gets one alert per run for notifications of the previous release, which name no alerts', () => {
    const opened = sentTo('pagerduty', waiting);
    const reminded = sentTo('pagerduty', notificationOf(blockedRun(), 'decision-needed', true));
    const closed = sentTo('pagerduty', notificationOf(recoveredRun(), 'ended'));
    const all = [opened, reminded, closed];
    assert.deepEqual(
      all.map((event) => event['event_action']),
      ['trigger', 'trigger', 'resolve'],
    );
    assert.equal(new Set(all.map((event) => event['dedup_key'])).size, 1);
    assert.deepEqual([opened['routing_key'], opened.payload.severity], ['R0UTINGKEY', 'critical']);
    const long = sentTo('pagerduty', { ...waiting, sentence: 'x'.repeat(5_000) });
    assert.equal(long.payload.summary.length, 1_024);
  });

  it('PagerDuty keeps the alert open if the plan was not approved in time', () => {
    assert.equal(sentTo('pagerduty', ended('expired'))['event_action'], 'trigger');
  });

  it('every service links to the approval page first', () => {
    const approvalPage = 'https://cpr.example.net/clusters/lab/runs/run-2';
    for (const kind of ['slack', 'teams', 'pagerduty'] as const) {
      const links = JSON.stringify(sentTo(kind, { ...waiting, approvalPage })).match(/https:[^"|]+/g);
      assert.deepEqual([...new Set(links)], [approvalPage, page]);
    }
  });

  it('a generic webhook gets flat fields and an ID for deduplication', () => {
    const { id, event, cluster, runbook, workflow, run, page: link } = sentTo('json', waiting);
    assert.deepEqual(
      [id, event, cluster, runbook, workflow, run, link],
      [waiting.id, 'approval-needed', 'lab', 'KubeletAuthRecovery', 'recovery/lab', 'run-2', page],
    );
  });

  it('no payload contains the values needed to approve', () => {
    const { gate, nonce, digest } = waitingRun();
    for (const kind of notifierKinds) {
      const sent = JSON.stringify(sentTo(kind, waiting));
      for (const secret of [gate?.nonce, nonce, digest]) assert.ok(secret && !sent.includes(secret));
    }
  });

  it('a test notification is marked as a test', () => {
    const notification = testNotification('lab', 'anna', at, 'x');
    assert.match(sentTo('slack', notification).text, /^This is a test: /);
    assert.equal(sentTo('pagerduty', notification).payload.severity, 'info');
  });
});
