import { messageOf } from '../../domain/text.ts';
import type { Api } from '../cluster/api/client.ts';

/** Records an event for one of the operator's controllers, subject to rate limiting. */
export type Recorder = (controller: string, reason: string, message: string) => void;

const NAMESPACE = 'openshift-etcd-operator';

const BURST = 5;
const REFILL_MS = 300_000;

/** As in a real cluster, an event that cannot be sent is dropped, so nothing may depend on events. */
export function eventRecorder(api: Api, log: (line: string) => void): Recorder {
  const buckets = new Map<string, Bucket>();
  return (controller, reason, message) => {
    log(`event ${reason}: ${message}`);
    const { allowed, bucket } = takeToken(buckets.get(controller), Date.now());
    buckets.set(controller, bucket);
    if (!allowed) return;
    api
      .send('POST', `/api/v1/namespaces/${NAMESPACE}/events`, event(controller, reason, message))
      .catch((error: unknown) => log(`event ${reason} lost: ${messageOf(error)}`));
  };
}

function event(controller: string, reason: string, message: string): object {
  const now = new Date().toISOString();
  return {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { generateName: 'etcd-operator.', namespace: NAMESPACE },
    involvedObject: {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      name: 'etcd-operator',
      namespace: NAMESPACE,
    },
    source: { component: `openshift-cluster-etcd-operator-${controller}` },
    type: 'Normal',
    reason,
    message: message.slice(0, 1024),
    firstTimestamp: now,
    lastTimestamp: now,
    count: 1,
  };
}

/** Token bucket for one event source. */
interface Bucket {
  tokens: number;
  /** When `tokens` was computed, in milliseconds since the epoch. */
  at: number;
}

/**
 * Whether a source may send an event now, and its updated bucket. Allows a burst of five, then one every five minutes.
 * Other events are dropped: in a measured run, 7 of 22 StartingNewRevision events arrived.
 */
export function takeToken(bucket: Bucket | undefined, now: number): { allowed: boolean; bucket: Bucket } {
  const before = bucket ?? { tokens: BURST, at: now };
  const tokens = Math.min(BURST, before.tokens + (now - before.at) / REFILL_MS);
  if (tokens < 1) return { allowed: false, bucket: { tokens, at: now } };
  return { allowed: true, bucket: { tokens: tokens - 1, at: now } };
}
