import type { Message, NotifierKind } from '../notification.ts';
import { forJsonWebhook } from './json.ts';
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
