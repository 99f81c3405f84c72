import { parseUnavailableApis, parseWarningEvents } from '../../activities/cluster/parse-functions.ts';
import { timeOf } from '../../activities/cluster/parse-objects.ts';
import type { SecretObject } from '../../activities/connections/objects/objects.ts';
import { verbatim } from '../../activities/redact.ts';
import type { ControlPlaneFunctions } from '../../domain/cluster/functions.ts';
import type { ControlPlaneCertificate } from '../../domain/cluster/host.ts';
import { known, unknown } from '../../domain/cluster/reading.ts';
import type { Collected } from '../read/collect.ts';
import { readingOf } from './objects.ts';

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
    certificates: readingOf(collected, 'Secret', (secrets) => secrets.flatMap(certificateIn)),
    ...(alerts && { alerts: known(alerts, 'monitoring') }),
    ...(gatherError !== undefined && { gatherError: known(gatherError, 'must-gather.logs') }),
  };
}

/** The copies for old revisions, such as `etcd-client-7`, are never rotated. */
function certificateIn({ metadata }: SecretObject): ControlPlaneCertificate | [] {
  const { name = '', namespace = '', annotations = {} } = metadata ?? {};
  const [notBefore = '', notAfter = ''] = ['before', 'after'].map((end) =>
    timeOf(annotations[`auth.openshift.io/certificate-not-${end}`]),
  );
  if (notBefore === '' || notAfter === '' || /-\d+$/.test(name)) return [];
  return { name: verbatim(`${namespace}/${name}`, 300), validity: { notBefore, notAfter } };
}
