import { firstAlertOf } from '../alerts.ts';
import { linksOf, type Message, type RunNotification } from '../notification.ts';

const maxSummaryLength = 1_024;
const maxKeyLength = 255;

/** PagerDuty Events API v2 events; `key` is the integration key. The trigger is first, because it is more urgent. */
export function forPagerDuty(message: Message, key: string): object[] {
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
  const { event, at, cluster, sentence, details, until, command } = message;
  const links = linksOf(message).map(({ url, title }) => ({ href: url, text: title }));
  return {
    payload: {
      summary: sentence.slice(0, maxSummaryLength),
      source: cluster,
      severity: event === 'test' ? 'info' : 'critical',
      timestamp: at,
      class: event,
      custom_details: { details: details.join('\n'), until, command },
    },
    client: 'cpr',
    ...(links[0] && { client_url: links[0].href, links }),
  };
}
