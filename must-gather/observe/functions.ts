import { parseUnavailableApis, parseWarningEvents } from '../../activities/cluster/parse-functions.ts';
import { timeOf } from '../../activities/cluster/parse-objects.ts';
import type { SecretObject } from '../../activities/connections/objects/objects.ts';
import { verbatim } from '../../activities/redact.ts';
import type { ControlPlaneFunctions } from '../../domain/cluster/functions.ts';
import type { ControlPlaneCertificate } from '../../domain/cluster/host.ts';
import { known, unknown } from '../../domain/cluster/reading.ts';
import type { Collected } from '../read/collect.ts';
import { mastersIn } from './masters.ts';
import { nodeNamed, readingOf } from './objects.ts';

const EVENT_WINDOW_MS = 30 * 60_000;

export function observeFunctions(collected: Collected, at: string): ControlPlaneFunctions {
  const { events, alerts, gatherError } = collected;
  return {
    scheduler: unknown('a must-gather does not include the scheduler’s Lease', 'must-gather'),
    unavailableApis: readingOf(collected, 'APIService', parseUnavailableApis),
    events: known(
      parseWarningEvents(events, Date.parse(at) - EVENT_WINDOW_MS),
      'namespaces/*/core/events.yaml',
    ),
    certificates: readingOf(collected, 'Secret', (secrets) =>
      secretsInUse(secrets, collected).flatMap(certificateIn),
    ),
    ...(alerts && { alerts: known(alerts, 'monitoring') }),
    ...(gatherError !== undefined && { gatherError: known(gatherError, 'must-gather.logs') }),
  };
}

/** Secrets with a copy per revision, which can outlive the original. */
const revisioned =
  /^(?:(?:etcd|kubelet)-client|serving-cert|localhost-recovery-serving-certkey|.+-client-cert-key)$/;

/** The operators rotate neither the copies for old revisions nor the certificates of removed masters. */
function secretsInUse(secrets: SecretObject[], collected: Collected): SecretObject[] {
  const names = secrets.map(({ metadata }) => metadata?.name ?? '');
  const masters = mastersIn(collected);
  // With Nodes missing or renamed in the archive, a removed master cannot be told from a current one.
  const knowsMasters =
    masters.length >= 3 &&
    masters.every((master) => nodeNamed(collected, master) && names.includes(`etcd-peer-${master}`));
  return secrets.filter(({ metadata: { name = '' } = {} }) => {
    const [, node] = /^etcd-(?:peer|serving-metrics|serving)-(.+)/.exec(name) ?? [];
    if (node !== undefined) return !knowsMasters || masters.includes(node);
    const [, original] = /^(.+)-[1-9]\d*$/.exec(name) ?? [];
    return original === undefined || !(names.includes(original) || revisioned.test(original));
  });
}

function certificateIn({ metadata }: SecretObject): ControlPlaneCertificate | [] {
  const { name = '', namespace = '', annotations = {} } = metadata ?? {};
  const [notBefore = '', notAfter = ''] = ['before', 'after'].map((end) =>
    timeOf(annotations[`auth.openshift.io/certificate-not-${end}`]),
  );
  if (notBefore === '' || notAfter === '') return [];
  return { name: verbatim(`${namespace}/${name}`, 300), validity: { notBefore, notAfter } };
}
