import type { Observation } from '../cluster/observation.ts';
import { type Reading, valueOf } from '../cluster/reading.ts';
import type { DataHash } from '../etcd-recovery/proof.ts';
import { type Claim, faultOf, prove, type Proved } from '../run/proof/claims.ts';
import { provePlatform, workersNotReady } from '../run/proof/platform.ts';
import { listOf } from '../text.ts';

/** What one API server lists from its memory, beside what etcd holds. */
export interface Comparison {
  compared: number;
  differing: number;
  /** `phantom configmaps/default/a`: only listed. `unlisted`: only in etcd. `stale`: listed in another version. */
  examples: string[];
  /** The highest revision of its lists, and that of etcd afterwards. */
  listedAt: number;
  revision: number;
  /** The revision at which the kubelet of this master has last renewed its lease. */
  lease: number;
}

export interface Serving {
  /** `leaseBefore`: `lease` at the first look. */
  apiServers: { node: string; comparison: Reading<Comparison>; leaseBefore: number | undefined }[];
  /** Whether the garbage collector has deleted an object without an owner. */
  collected: Reading<boolean>;
  members: Reading<(DataHash & { node: string; clusterId: string })[]>;
}

/** A cluster that was restored wrongly passes every health check. It does not pass this. */
export function proveServing(
  { apiServers, collected, members }: Serving,
  raisedTo = 0,
  unauthenticated: string[] = [],
): Proved {
  const unrenewed = apiServers
    .filter(({ node }) => !unauthenticated.includes(node))
    .filter(
      ({ comparison, leaseBefore = Infinity }) => !comparison.known || comparison.value.lease <= leaseBefore,
    )
    .map(({ node }) => `not yet that of ${node}`);
  return prove([
    ...apiServers.map(({ node, comparison }) =>
      claimOn(comparison, `the API server on ${node} lists what etcd holds`, (one) =>
        listFault(one, raisedTo),
      ),
    ),
    claimOn(collected, 'a controller acts on a change', (is) =>
      is ? undefined : 'the garbage collector has not deleted an object without an owner',
    ),
    {
      claim: `the kubelets renew their leases${unauthenticated.length > 0 ? `, except on ${listOf(unauthenticated)}` : ''}`,
      fault: apiServers.length > 0 ? faultOf(unrenewed) : 'none was asked',
    },
    claimOn(members, 'the members are one cluster, by its id and by the hash of their data', (all) => {
      const said = all.map(
        ({ clusterId, hash, compactRevision }) => `${clusterId} with ${hash} from ${compactRevision}`,
      );
      return new Set(said).size === 1
        ? undefined
        : listOf(all.map(({ node }, at) => `${node} is of ${said[at]}`));
    }),
  ]);
}

/** After older data was restored, operators can stay stuck although etcd and the API work. */
export function proveSettled(observation: Observation): Proved & { notReady: string[] } {
  const { masters, workers } = observation;
  const each = masters
    .filter(({ node }) => !valueOf(node)?.isArbiter)
    .map(({ name }) => provePlatform(observation, name));
  const notReady = workersNotReady(observation);
  const nodes = workers?.known && notReady.length === 0 ? 'every Node is Ready' : 'every master is Ready';
  const { proofs, missing } = prove([
    {
      claim: nodes,
      fault: faultOf(
        masters.filter(({ node }) => valueOf(node)?.ready !== 'True').map(({ name }) => `${name} is not`),
      ),
    },
    {
      claim: 'every etcd member is healthy',
      fault: faultOf(
        masters.filter(({ etcd }) => !valueOf(etcd)?.healthy).map(({ name }) => `not that on ${name}`),
      ),
    },
  ]);
  return {
    proofs: [...proofs, `the ${notReady.length > 0 ? 'control plane ' : ''}operators have settled`],
    missing: [...new Set([...missing, ...each.flatMap((one) => one.missing)])],
    notReady,
  };
}

function claimOn<T>(reading: Reading<T>, claim: string, faultIn: (value: T) => string | undefined): Claim {
  return { claim, fault: reading.known ? faultIn(reading.value) : reading.why };
}

function listFault(
  { compared, differing, examples, listedAt, revision }: Comparison,
  raisedTo: number,
): string | undefined {
  const expected = Math.max(listedAt, raisedTo);
  if (revision < expected) return `the revision was not raised: etcd is at ${revision}, behind ${expected}`;
  if (compared === 0) return 'etcd holds no objects';
  return differing === 0
    ? undefined
    : `it differs in ${differing} of ${compared} objects (${examples.join(', ')})`;
}
