import type { Message } from '../notification.ts';

const maxSummaryLength = 1_024;
const maxKeyLength = 255;

/**
 * A PagerDuty Events API v2 event; `key` is the integration key. All notifications of a run share one alert, which is
 * resolved when the run ends. If the fault remains, this returns undefined so that the alert stays open.
 */
export function forPagerDuty(message: Message, key: string): object | undefined {
  const { event, id, at, cluster, sentence, details, until, command, needsSomebody, run, page } = message;
  const alert = { routing_key: key, dedup_key: `cpr/${cluster}/${run?.firstRun ?? id}`.slice(-maxKeyLength) };
  if (event === 'ended') return needsSomebody ? undefined : { ...alert, event_action: 'resolve' };
  return {
    ...alert,
    event_action: 'trigger',
    payload: {
      summary: sentence.slice(0, maxSummaryLength),
      source: cluster,
      severity: event === 'test' ? 'info' : 'critical',
      timestamp: at,
      class: event,
      custom_details: { details: details.join('\n'), until, command },
    },
    client: 'cpr',
    ...(page === undefined ? {} : { client_url: page, links: [{ href: page, text: 'Open the run' }] }),
  };
}
