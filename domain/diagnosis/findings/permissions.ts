import { isExpiringSoon, isTokenExpired } from '../../cluster/own-token.ts';
import { isUnauthorized, type Reading } from '../../cluster/reading.ts';
import type { FindingDefinition } from '../definition.ts';

/** Current or upcoming problems with cpr's own access. These are not cluster faults. */
export const permissionFindings = {
  OwnTokenEnding: {
    headline: "cpr's token is not being renewed",
    find: ({ observation: { ownToken, at, cluster } }) => {
      if (!ownToken || !isExpiringSoon(ownToken, at)) return undefined;
      const { account, from, until } = ownToken;
      const hours = Math.floor((Date.parse(until) - Date.parse(at)) / 3_600_000);
      const left = hours >= 48 ? `${Math.floor(hours / 24)} days` : `${hours} hours`;
      const what = isTokenExpired(ownToken, at)
        ? 'has expired, so cpr can inspect the masters only over SSH'
        : `expires in ${left}, and the worker is not renewing it`;
      return {
        severity: 'warning',
        sentence: `the API token that cpr uses for ${cluster} ${what}: run \`cpr setup ${cluster}\` again`,
        evidence: [{ fact: `token of ${account}: valid from ${from} to ${until}`, source: 'kubeconfig' }],
      };
    },
  },

  RightsMissing: {
    headline: 'cpr is missing read permissions',
    find: ({ observation }) => {
      const { version, pools, hosts, clusterOperators } = observation.platform;
      const platformReadings = [version, pools, hosts, clusterOperators];
      const { scheduler, unavailableApis, events } = observation.functions ?? {};
      const healthReadings = [
        scheduler,
        unavailableApis,
        events,
        ...observation.masters.map(({ podLogs }) => podLogs),
      ];
      const files = [
        ...(isForbidden(observation.workers) ? ['10-observe.yaml'] : []),
        ...(healthReadings.some(isForbidden) ? ['11-observe-health.yaml'] : []),
        ...(platformReadings.some(isForbidden) ? ['15-observe-platform.yaml'] : []),
      ];
      // If the API is unreachable, reads fail regardless of RBAC.
      if (files.length === 0 || !observation.api.known) return undefined;
      const evidence = [observation.workers, ...healthReadings, ...platformReadings].flatMap((reading) =>
        isForbidden(reading) ? [{ fact: reading.why, source: reading.source }] : [],
      );
      const { cluster } = observation;
      const sentence = `the RBAC roles for cpr in ${cluster} lack some read permissions (${files.join(', ')}): run \`cpr setup ${cluster}\` again`;
      return { severity: 'info', sentence, evidence };
    },
  },
} satisfies Record<string, FindingDefinition>;

function isForbidden(reading: Reading<unknown> | undefined): reading is Reading<unknown> & { known: false } {
  return (
    reading !== undefined && !reading.known && reading.cause === 'ApiForbidden' && !isUnauthorized(reading)
  );
}
