import {
  parseUnavailableApis,
  parseWarningEvents,
} from '../../../activities/cluster/control-plane/parse/functions.ts';
import {
  parseCsr,
  parsePendingCsrs,
  parseWorkers,
  timeOf,
} from '../../../activities/cluster/control-plane/parse/objects.ts';
import { verbatim } from '../../../activities/common/redact.ts';
import type { SecretObject } from '../../../activities/connections/objects/objects.ts';
import type { ControlPlaneFunctions } from '../../../domain/cluster/functions.ts';
import type { ControlPlaneCertificate } from '../../../domain/cluster/host/host.ts';
import { clientSigner, nodeCommonName } from '../../../domain/cluster/kubelet/names.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { detectFencing } from '../../../domain/platform/detect.ts';
import type { Collected } from '../read/collect.ts';
import { observationTime } from '../read/logs/time.ts';
import { observeMaster } from './master.ts';
import { type ClusterNames, mastersIn, nodeNamed, objectsOf, readingOf, sources } from './objects.ts';
import { observePlatform } from './platform.ts';

const EVENT_WINDOW_MS = 30 * 60_000;

/** Builds an observation from a must-gather. Anything not included is unknown. */
export function observationOf(collected: Collected): Observation {
  const masters = mastersIn(collected);
  const [infrastructure] = objectsOf(collected, 'Infrastructure');
  const names = infrastructure?.status ?? {};
  const logs = [...collected.kubeletLogs.values()].flatMap((hosts) => Array.from(hosts.values()));
  const at = observationTime(collected.times, logs);
  const mismatch = detectFencing(infrastructure?.status?.controlPlaneTopology, sources.Infrastructure);
  return {
    cluster: nameOfCluster(names),
    ...(mismatch && { installation: { mismatch } }),
    origin: 'must-gather',
    at,
    // The API must have been reachable, or there would be no must-gather.
    api: known(
      { server: verbatim(names.apiServerInternalURI ?? '', 300), version: '' },
      sources.Infrastructure,
    ),
    masters: masters.map((name) => observeMaster(collected, name, at)),
    signer: absent('the kube-controller-manager Lease'),
    csrs: readingOf(collected, 'CertificateSigningRequest', (objects) =>
      objects
        .filter(({ spec }) => spec?.signerName === clientSigner)
        .map(parseCsr)
        .filter(({ commonName }) => masters.some((name) => commonName === nodeCommonName(name))),
    ),
    bootstrapSecret: absent('tokens'),
    powers: absent('cpr’s permissions'),
    platform: observePlatform(collected, masters),
    lentSettings: [],
    workers: readingOf(collected, 'Node', (nodes) => parseWorkers(nodes, masters)),
    waitingRequests: readingOf(collected, 'CertificateSigningRequest', parsePendingCsrs),
    functions: observeFunctions(collected, at),
    cost: { apiCalls: 0, bytes: 0, milliseconds: 0 },
  };
}

function absent(what: string) {
  return unknown(`a must-gather does not include ${what}`, 'must-gather');
}

/** Extracts `prod-eu-1` from `https://api.prod-eu-1.example.com:6443`. Empty if the name is unknown. */
function nameOfCluster({ apiServerURL = '', infrastructureName = '' }: ClusterNames): string {
  const [, name] = /^https:\/\/api\.([^.]+)\./.exec(apiServerURL) ?? [];
  return verbatim(name ?? infrastructureName, 100);
}

function observeFunctions(collected: Collected, at: string): ControlPlaneFunctions {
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

/**
 * Leaves out the copies for old revisions and the certificates of removed masters, because the operators do
 * not rotate them.
 */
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
