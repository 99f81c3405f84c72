import type { Finding, FindingCode } from './finding.ts';

interface Checked {
  at: string;
  findings: readonly (Pick<Finding, 'severity'> & Partial<Finding>)[];
  outageSince?: string;
}

/** Worst first. */
const outages: [FindingCode, string][] = [
  ['EtcdQuorumLost', 'API down'],
  ['EtcdDataUnreadable', 'API down'],
  ['EtcdNoLeader', 'API down'],
  ['ApiUnreachable', 'API down'],
  ['ApiEndpointDown', 'API endpoint down'],
  ['EtcdStartedEmpty', 'API data missing'],
  ['EtcdOutOfSpace', 'API read-only'],
  ['WritesRefused', 'API read-only'],
];

/** Names the kind of API outage, such as `API down`. Undefined unless the findings confirm an outage. */
export function apiOutageOf({ findings }: Pick<Checked, 'findings'>): string | undefined {
  // The fault may be in the worker's own network.
  if (findings.some(({ code }) => code === 'ClusterUnreachable')) return undefined;
  // Without a cause on the masters, the API may be unreachable for cpr alone.
  const confirmed = findings.filter(
    ({ severity, code, cause }) => severity === 'critical' && (code !== 'ApiUnreachable' || cause),
  );
  return outages.find(([wanted]) => confirmed.some(({ code }) => code === wanted))?.[1];
}

/** A sort key for outages. It is always negative, and lowest for the worst kind. */
export function rankOfOutage(outage: string): number {
  return outages.findIndex(([, text]) => text === outage) - outages.length;
}

/** Since when every check has found an outage. The cluster may have been critical for much longer. */
export function outageSince(current: Checked, before: Checked | undefined): string | undefined {
  if (apiOutageOf(current) === undefined) return undefined;
  return before && apiOutageOf(before) !== undefined ? (before.outageSince ?? before.at) : current.at;
}
