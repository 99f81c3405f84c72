import { createHash } from 'node:crypto';
import canonicalize from 'canonicalize';

/** What the kubelet and the API server fill in when they create a mirror pod, by field name. */
const defaults: Record<string, unknown> = {
  apiVersion: 'v1',
  defaultMode: 0o644,
  divisor: '0',
  dnsPolicy: 'ClusterFirst',
  enableServiceLinks: true,
  failureThreshold: 3,
  imagePullPolicy: 'IfNotPresent',
  initialDelaySeconds: 0,
  periodSeconds: 10,
  preemptionPolicy: 'PreemptLowerPriority',
  protocol: 'TCP',
  readOnly: false,
  restartPolicy: 'Always',
  schedulerName: 'default-scheduler',
  scheme: 'HTTP',
  successThreshold: 1,
  terminationGracePeriodSeconds: 30,
  terminationMessagePath: '/dev/termination-log',
  terminationMessagePolicy: 'File',
  timeoutSeconds: 1,
  type: '',
  value: '',
};

interface Pod {
  metadata?: { labels?: unknown; annotations?: Record<string, string> };
  spec?: object;
}

/**
 * Returns a hash that is the same for a static pod's manifest and its mirror pod. The kubelet's own hash cannot be
 * computed outside the kubelet. If a default is missing from `defaults`, equal pods appear different, which is safer
 * than the opposite.
 */
export function podDigest({ metadata = {}, spec }: Pod): string {
  const annotations = Object.entries(metadata.annotations ?? {}).filter(
    ([key]) => !key.startsWith('kubernetes.io/config.'),
  );
  // The kubelet adds the node's name and a toleration, and admission derives the priority from its class.
  const own = { ...spec, nodeName: undefined, tolerations: undefined, priority: undefined };
  const text = canonicalize([metadata.labels ?? {}, Object.fromEntries(annotations), withoutDefaults(own)]);
  return createHash('sha256')
    .update(text ?? '')
    .digest('hex');
}

function withoutDefaults(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutDefaults);
  if (typeof value !== 'object' || value === null) return value;
  // On the host network, hostPort defaults to containerPort.
  const all = {
    ...defaults,
    hostPort: (value as { containerPort?: unknown }).containerPort,
  } as typeof defaults;
  const kept = Object.entries(value)
    .filter(([name, field]) => field !== all[name])
    .map(([name, field]) => [name, withoutDefaults(field)] as const)
    .filter(([, field]) => !['null', '{}', '[]'].includes(JSON.stringify(field) ?? 'null'));
  return Object.fromEntries(kept);
}
