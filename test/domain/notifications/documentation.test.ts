import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { it } from 'node:test';
import { renderNotifiers } from '../../../client/commands/notify/run-notify.ts';
import { faultFound } from '../../../domain/notifications/faults.ts';
import {
  type Message,
  type NotificationEvent,
  notifierKinds,
} from '../../../domain/notifications/notification.ts';
import { payloadBuilders } from '../../../domain/notifications/payloads/payloads.ts';
import { formatUtc, notificationFor } from '../../../domain/notifications/text.ts';
import { runLink } from '../../../domain/pages/run-link.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { observedAt, secondsAfter } from '../../support/observations.ts';
import { blockedRun, recoveredRun, waitingRun } from '../../support/run-state.ts';

const page = readFileSync(new URL('../../../docs/notifications.md', import.meta.url), 'utf8');
const cluster = 'prod-eu-1';
const workflow = `recovery/${cluster}`;
const at = secondsAfter(observedAt, 2);

const fault = {
  code: 'NodeUnreachable',
  node: 'master-1',
  headline: 'master-1 is down or unreachable',
  since: at,
};
const found = faultFound(cluster, { ...fault, details: ['No runbook repairs this fault.'] }, at);

function messageFor(run: RunState, event: NotificationEvent): Message {
  const state = { ...run, cluster, workflow };
  const notification = notificationFor(state, { event, reminder: false, at, runId: state.firstRun });
  const place = { webUi: 'https://temporal.example.net', namespace: 'default' };
  return { ...notification, page: runLink(place, { workflowId: workflow, runId: state.firstRun }) };
}

it('docs/notifications.md shows the JSON as it is sent', () => {
  const [, shown = ''] = /```json\n([^`]*)```/.exec(page) ?? [];
  assert.deepEqual(
    JSON.parse(shown),
    JSON.parse(JSON.stringify(payloadBuilders.json(messageFor(waitingRun(), 'approval-needed'), '')[0])),
  );
});

it('docs/notifications.md explains exactly the fields of the JSON', () => {
  const [, table = ''] = /\| field \| meaning \|\n([^]*?)\n\n/.exec(page) ?? [];
  const explained = [...table.matchAll(/^\| (.*?) \|/gm)].flatMap(([, names = '']) =>
    [...names.matchAll(/`(\w+)`/g)].map(([, name]) => name),
  );
  const sent = [
    messageFor(waitingRun(), 'approval-needed'),
    messageFor(recoveredRun(), 'ended'),
    { ...found, approvalPage: '' },
  ].flatMap((message) =>
    Object.keys(
      JSON.parse(JSON.stringify(payloadBuilders.json({ ...message, reminder: true }, '')[0])) as object,
    ),
  );
  assert.deepEqual(new Set(explained), new Set(sent));
});

it('docs/notifications.md shows the messages verbatim and has a row for each kind and event', () => {
  const text = page.replaceAll(/\s+/g, ' ');
  for (const { sentence, details, command = '', until } of [
    messageFor(waitingRun(), 'approval-needed'),
    messageFor(blockedRun(), 'decision-needed'),
    found,
  ]) {
    const lines = [sentence, ...details, command, ...(until === undefined ? [] : [formatUtc(until)])];
    for (const line of lines) assert.ok(text.includes(line), line);
  }
  const rows = [...page.matchAll(/^\| `([\w-]+)` \|/gm)].map(([, name]) => name);
  for (const name of [
    ...notifierKinds,
    'finding',
    'cleared',
    'approval-needed',
    'decision-needed',
    'paused',
    'ended',
  ])
    assert.ok(rows.includes(name), name);
});

it('docs/notifications.md shows the output of cpr notify', () => {
  process.env['TZ'] = 'Europe/Berlin';
  const notifiers = [
    { name: 'oncall', kind: 'pagerduty' as const },
    { name: 'ops', kind: 'slack' as const },
  ];
  const sentence =
    'Could not notify ops: the service returned HTTP 404: no_service; check the contents of /etc/cpr/notify/ops, or replace them with a new webhook URL or key';
  const failed = [{ at: '2026-11-22T11:50:00Z', sentence, cluster, target: 'ops', retrying: false }];
  const screen = renderNotifiers(cluster, notifiers, failed, Date.parse(observedAt));
  assert.ok(page.includes(`\n${screen}\n`), `docs/notifications.md does not show:\n${screen}`);
});
