import {
  type Audience,
  firstAlertOf,
  linksOf,
  type Message,
  type NotifierKind,
  type RunNotification,
} from '../notification.ts';
import { formatUtc } from '../text.ts';
import { forTeams } from './teams.ts';

/**
 * A Slack incoming webhook payload. Text from a cluster or a user is sent as plain text, because formatting could turn
 * a name into a link or a channel-wide mention.
 */
function forSlack(message: Message): object {
  const { sentence, details, until, command } = message;
  const rest = [
    ...(until === undefined ? [] : [`Until ${localTime(until)}`]),
    ...(command === undefined ? [] : [codeBlock(command)]),
    ...linksOf(message).map(({ url, title }) => `<${escaped(url)}|${title}>`),
  ];
  const blocks = [plainText(sentence)];
  if (details.length > 0) blocks.push(plainText(details.join('\n')));
  if (rest.length > 0)
    blocks.push({ type: 'section', text: { type: 'mrkdwn', text: rest.join('\n'), verbatim: true } });
  return {
    // Used for mobile notifications and screen readers.
    text: escaped(command === undefined ? sentence : `${sentence} ${command}`),
    blocks,
  };
}

/** Slack rejects messages with longer text. */
const maxTextLength = 3_000;

function plainText(text: string): object {
  return { type: 'section', text: { type: 'plain_text', text: text.slice(0, maxTextLength), emoji: false } };
}

/** Slack renders this in the reader's time zone. */
function localTime(time: string): string {
  return `<!date^${Math.floor(Date.parse(time) / 1000)}^{time}, {date_long}|${formatUtc(time)}>`;
}

/** Escapes Slack's three control characters. */
function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

const maxSummaryLength = 1_024;
const maxKeyLength = 255;

/** PagerDuty Events API v2 events; `key` is the integration key. The trigger is first, because it is more urgent. */
function forPagerDuty(message: Message, key: string): object[] {
  const { trigger, resolve = [] } = alertsOf(message);
  const event = (action: string, alert: string) => ({
    routing_key: key,
    dedup_key: alert.slice(-maxKeyLength),
    event_action: action,
  });
  return [
    ...(trigger === undefined ? [] : [{ ...event('trigger', trigger), ...contentOf(message) }]),
    ...resolve.map((alert) => event('resolve', alert)),
  ];
}

/** A test has no `alerts`, and neither has a notification from an older version, which used one alert per run. */
function alertsOf(message: Message): NonNullable<RunNotification['alerts']> {
  const { alerts, event, needsSomebody } = message;
  const alert = firstAlertOf(message);
  return alerts ?? (event === 'ended' && !needsSomebody ? { resolve: [alert] } : { trigger: alert });
}

function contentOf(message: Message): object {
  const { event, severity = 'critical', alerts, at, cluster, sentence, details, until, command } = message;
  const links = linksOf(message).map(({ url, title }) => ({ href: url, text: title }));
  return {
    payload: {
      summary: sentence.slice(0, maxSummaryLength),
      source: cluster,
      severity: event === 'test' ? 'info' : severity,
      timestamp: at,
      class: alerts?.class ?? event,
      custom_details: { details: details.join('\n'), until, command },
    },
    client: 'cpr',
    ...(links[0] && { client_url: links[0].href, links }),
  };
}

/** The request bodies for each notifier kind. Only PagerDuty puts `secret` in the body. */
export const payloadBuilders: Record<NotifierKind, (message: Message, secret: string) => object[]> = {
  slack: (message) => [forSlack(message)],
  teams: (message) => [forTeams([message])],
  pagerduty: forPagerDuty,
  json: (message) => [forJsonWebhook(message)],
};

export function receives(
  { kind, minSeverity, escalations = false }: Audience,
  notice: RunNotification,
): boolean {
  const { event, severity, alerts: { escalation = false } = {} } = notice;
  if (event === 'test') return true;
  if (severity === 'warning' && minSeverity === 'critical') return false;
  if (kind === 'pagerduty') return escalations === escalation && forPagerDuty(notice, '').length > 0;
  return event !== 'alert' && event !== 'alerts-resolved';
}

/** A flat object with the fields listed in docs/notifications.md. External programs depend on them. */
function forJsonWebhook(whole: Message): object {
  const { run, finding, alerts: _, ...message } = whole;
  const { runbook, workflowId, runId, status } = run ?? {};
  const { code, node, since } = finding ?? {};
  return { ...message, runbook, workflow: workflowId, run: runId, status, finding: code, node, since };
}

function codeBlock(text: string): string {
  return '```' + escaped(text) + '```';
}
