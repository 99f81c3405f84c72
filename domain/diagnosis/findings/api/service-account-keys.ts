import { evidenceFrom, valueOf } from '../../../cluster/reading.ts';
import { listOf } from '../../../text.ts';
import { loggedRecently } from '../../causes/own-errors.ts';
import type { FindingDefinition } from '../../definition.ts';

export const serviceAccountKeyFindings = {
  /**
   * The keys are compared directly, because cpr's own requests may all succeed: a virtual IP can send them to one
   * master, and a client certificate does not depend on these keys.
   */
  ServiceAccountKeysDiffer: {
    headline: 'the masters have different service account keys',
    find: ({ observation }) => {
      const masters = observation.masters.flatMap((master) => {
        const keys = valueOf(master.host)?.serviceAccountKeys;
        return keys ? { master, keys } : [];
      });
      // During a rotation the lists differ, but overlap.
      const differing = masters.filter(({ keys }) =>
        masters.some((other) => !other.keys.some((key) => keys.includes(key))),
      );
      if (differing.length === 0) return undefined;
      const groups = [...Map.groupBy(differing, ({ keys }) => listOf(keys))].map(
        ([keys, group]) => `${keys} on ${listOf(group.map(({ master }) => master.name))}`,
      );
      const errors = differing.flatMap(({ master }) =>
        loggedRecently(master, /Unable to authenticate the request.*invalid bearer token/),
      );
      return {
        // An API server keeps the keys that it read at startup, so the files may not be in use yet.
        severity: errors.length > 0 ? 'critical' : 'warning',
        doesNotExplain: errors.length > 0 ? [] : ['ApiRequestsFailing'],
        sentence: `the API servers are configured with different service account keys (${groups.join('; ')}). Each rejects the tokens that were signed with another key`,
        evidence: differing.flatMap(({ master: { name, host }, keys }) =>
          evidenceFrom(host?.source ?? '', [`--service-account-key-file on ${name}: ${listOf(keys)}`]),
        ),
        errors,
        fix: 'Copy sa.key and sa.pub from a master that has the original key to those that do not, and restart their API servers and controller managers, one master at a time.',
      };
    },
  },
} satisfies Record<string, FindingDefinition>;
