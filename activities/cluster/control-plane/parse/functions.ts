import type { UnavailableApi, WarningEvent } from '../../../../domain/cluster/functions.ts';
import { redact, verbatim } from '../../../common/redact.ts';
import type { ApiServiceObject, EventObject } from '../../../connections/objects/objects.ts';
import { conditionOf, timeOf } from './objects.ts';

export function parseUnavailableApis(services: ApiServiceObject[]): UnavailableApi[] {
  return services.flatMap(({ metadata, status }) => {
    const available = conditionOf(status?.conditions, 'Available');
    if (!available || available.status === 'True') return [];
    const since = timeOf(available.lastTransitionTime);
    return {
      name: verbatim(metadata?.name ?? '', 253),
      message: redact(available.message ?? available.reason ?? '', 400),
      ...(since === '' ? {} : { since }),
    };
  });
}

const MAX_EVENTS = 40;

/** The newest Warning events since `fromMs`. */
export function parseWarningEvents(events: EventObject[], fromMs: number): WarningEvent[] {
  return events
    .filter((event) => event.type === 'Warning' && Date.parse(lastSeen(event)) >= fromMs)
    .toSorted((left, right) => lastSeen(right).localeCompare(lastSeen(left)))
    .slice(0, MAX_EVENTS)
    .map(parseEvent);
}

function parseEvent(event: EventObject): WarningEvent {
  const { kind = '', namespace, name = '' } = event.involvedObject ?? {};
  const qualifiedName = namespace ? `${namespace}/${name}` : name;
  return {
    object: redact(`${kind} ${qualifiedName}`, 200),
    reason: redact(event.reason ?? '', 60),
    message: redact(event.message ?? '', 500),
    count: event.series?.count ?? event.count ?? 1,
    lastAt: lastSeen(event),
  };
}

/** Clients of events.k8s.io set `series` and `eventTime` instead of `lastTimestamp`. */
export function lastSeen({ series, lastTimestamp, eventTime }: EventObject): string {
  return timeOf(series?.lastObservedTime ?? lastTimestamp ?? eventTime);
}
