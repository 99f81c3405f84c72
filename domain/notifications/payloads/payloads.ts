import type { Message, NotifierKind, RunNotification } from '../notification.ts';
import { forPagerDuty } from './pagerduty.ts';
import { forSlack } from './slack.ts';
import { forTeams } from './teams.ts';

/** The request bodies for each notifier kind. Only PagerDuty puts `secret` in the body. */
export const payloadBuilders: Record<NotifierKind, (message: Message, secret: string) => object[]> = {
  slack: (message) => [forSlack(message)],
  teams: (message) => [forTeams(message)],
  pagerduty: forPagerDuty,
  json: (message) => [forJsonWebhook(message)],
};

export function receives(kind: NotifierKind, notice: RunNotification): boolean {
  return kind === 'pagerduty' ? forPagerDuty(notice, '').length > 0 : notice.event !== 'alerts-resolved';
}

/** A flat object with the fields listed in docs/notifications.md. External programs depend on them. */
function forJsonWebhook(whole: Message): object {
  const { run, finding, alerts: _, ...message } = whole;
  const { runbook, workflowId, runId, status } = run ?? {};
  const { code, node, since } = finding ?? {};
  return { ...message, runbook, workflow: workflowId, run: runId, status, finding: code, node, since };
}
