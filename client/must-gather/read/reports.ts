import { z } from 'zod';
import { lastSeen } from '../../../activities/cluster/control-plane/parse/functions.ts';
import { redact } from '../../../activities/common/redact.ts';
import type { EventObject } from '../../../activities/connections/objects/objects.ts';
import type { Alert } from '../../../domain/cluster/functions.ts';

/** Reads what the cluster and `oc` reported: events, alerts, and why the collection failed. */

const MAX_EVENTS = 500;

const eventSchema = z.looseObject({
  type: z.literal('Warning'),
  reason: z.string().optional(),
  message: z.string().optional(),
  count: z.number().optional(),
  involvedObject: z.object({
    kind: z.string().optional(),
    namespace: z.string().optional(),
    name: z.string().optional(),
  }),
  series: z.object({ count: z.number().optional(), lastObservedTime: z.string().optional() }).optional(),
});

/** Keeps only the newest Warning events, because a cluster can have very many. */
export function recordEvent(events: EventObject[], object: object): void {
  if (!eventSchema.safeParse(object).success) return;
  events.push(object);
  if (events.length < 2 * MAX_EVENTS) return;
  events.sort((left, right) => lastSeen(right).localeCompare(lastSeen(left))).splice(MAX_EVENTS);
}

const alertSchema = z.object({ state: z.string(), labels: z.record(z.string(), z.string()) });
const ruleSchema = z.object({ alerts: z.array(alertSchema).nullish() });
const rulesSchema = z.object({
  data: z.object({ groups: z.array(z.object({ rules: z.array(ruleSchema) })) }),
});

/** Fires on every cluster that has no receiver, however healthy. */
const alwaysFiring = 'AlertmanagerReceiversNotConfigured';

/** The firing alerts in a response of Prometheus's rules API, critical ones first. Undefined for any other text. */
export function parseAlerts(text: string): Alert[] | undefined {
  const rules = rulesSchema.safeParse(text.startsWith('{') ? JSON.parse(text) : undefined).data?.data.groups;
  const firing = rules?.flatMap((group) => group.rules.flatMap(({ alerts }) => alerts ?? []));
  return firing
    ?.flatMap(({ state, labels: { alertname = '', severity = '', node, pod, instance } }) => {
      if (state !== 'firing' || alertname === alwaysFiring || !['critical', 'warning'].includes(severity))
        return [];
      // The pod of a node alert is the node exporter.
      const target = node ?? (alertname.startsWith('Node') ? instance : pod) ?? '';
      return { name: redact(alertname, 100), severity, target: redact(target, 253) };
    })
    .toSorted((left, right) => left.severity.localeCompare(right.severity))
    .slice(0, 50);
}

/** `oc` writes the reason on the line after this heading, in `must-gather.logs`. */
export function createGatherErrorReader(found: (error: string) => void): (line: string) => void {
  let follows = false;
  return (line) => {
    if (follows) found(redact(line, 600));
    follows = line.includes('Error running must-gather collection:');
  };
}
