import type { Message, NotifierKind } from '../notification.ts';
import { forPagerDuty } from './pagerduty.ts';
import { forSlack } from './slack.ts';
import { forTeams } from './teams.ts';

/** The payload for each notifier kind; undefined sends nothing. Only PagerDuty puts `secret` in the body. */
export const payloadBuilders: Record<NotifierKind, (message: Message, secret: string) => object | undefined> =
  {
    slack: forSlack,
    teams: forTeams,
    pagerduty: forPagerDuty,
    json: forJsonWebhook,
  };

/** A flat object with the fields listed in docs/notifications.md. External programs depend on them. */
function forJsonWebhook({ run, ...message }: Message): object {
  const { runbook, workflowId, runId, status } = run ?? {};
  return { ...message, runbook, workflow: workflowId, run: runId, status };
}
