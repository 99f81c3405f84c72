import { parseCsr, parsePendingCsrs, parseWorkers } from '../../activities/cluster/parse-objects.ts';
import { verbatim } from '../../activities/redact.ts';
import { clientSigner, nodeCommonName } from '../../domain/cluster/kubelet/names.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import { known, unknown } from '../../domain/cluster/reading.ts';
import { detectFencing } from '../../domain/platform/detect.ts';
import type { Collected } from '../read/collect.ts';
import { observationTime } from '../read/time.ts';
import { observeFunctions } from './functions.ts';
import { observeMaster } from './master.ts';
import { mastersIn } from './masters.ts';
import { type ClusterNames, objectsOf, readingOf, sources } from './objects.ts';
import { observePlatform } from './platform.ts';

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
