import type { Observation } from '../cluster/observation.ts';
import { hasEnded, isRunningOut } from '../cluster/own-token.ts';
import type { Reading } from '../cluster/reading.ts';
import type { Entry } from './entry.ts';

/** Current or upcoming problems with cpr's own access. These are not cluster faults. */
export const rightsFindings = {
  OwnTokenEnding: {
    headline: "cpr's token is not being renewed",
    find: ({ observation: { ownToken, at, cluster } }) => {
      if (!ownToken || !isRunningOut(ownToken, at)) return [];
      const { account, from, until } = ownToken;
      const hours = Math.floor((Date.parse(until) - Date.parse(at)) / 3_600_000);
      const left = hours >= 48 ? `${Math.floor(hours / 24)} days` : `${hours} hours`;
      const what = hasEnded(ownToken, at)
        ? 'has expired, so cpr can inspect the masters only over SSH'
        : `expires in ${left}, and the worker is not renewing it`;
      return [
        {
          severity: 'warning',
          sentence: `the API token that cpr uses for ${cluster} ${what}: run \`cpr setup ${cluster}\` again`,
          evidence: [{ fact: `token of ${account}: valid from ${from} to ${until}`, source: 'kubeconfig' }],
        },
      ];
    },
  },

  RightsMissing: {
    headline: 'cpr is missing read permissions',
    find: ({ observation }) => {
      const files = [
        ...(isForbidden(observation.workers) ? ['10-observe.yaml'] : []),
        ...(ofPlatform(observation).some(isForbidden) ? ['15-observe-platform.yaml'] : []),
      ];
      // If the API is unreachable, reads fail regardless of RBAC.
      if (files.length === 0 || !observation.api.known) return [];
      const evidence = [observation.workers, ...ofPlatform(observation)].flatMap((reading) =>
        isForbidden(reading) ? [{ fact: reading.why, source: reading.source }] : [],
      );
      const sentence = `the RBAC roles for cpr in ${observation.cluster} lack some read permissions: apply deploy/rbac/${files.join(' and ')} again`;
      return [{ severity: 'info', sentence, evidence }];
    },
  },
} satisfies Record<string, Entry>;

function ofPlatform({ platform: { version, pools, hosts, clusterOperators } }: Observation) {
  return [version, pools, hosts, clusterOperators];
}

function isForbidden(reading: Reading<unknown> | undefined): reading is Reading<unknown> & { known: false } {
  return reading !== undefined && !reading.known && reading.cause === 'ApiForbidden';
}
