import type { Observation } from '../../cluster/observation.ts';
import { type Reading, valueOf } from '../../cluster/reading.ts';
import { outageOf } from '../../diagnosis/findings/controllers.ts';
import { mainContainerOf, respondsLocally } from '../../diagnosis/programs.ts';
import type { DataHash } from '../../run/etcd/postconditions.ts';
import { workersNotReady } from '../../run/postconditions/platform.ts';
import {
  evaluatePostconditions,
  faultOf,
  type Postcondition,
  type VerificationResult,
} from '../../run/postconditions/postcondition.ts';
import { listOf } from '../../text.ts';
import { restoreOn } from './platforms.ts';

/** Compares the objects in one API server's cache with those in etcd. */
export interface Comparison {
  compared: number;
  differing: number;
  /** `phantom configmaps/default/a`: only in the cache. `unlisted`: only in etcd. `stale`: the versions differ. */
  examples: string[];
  /** The highest revision of the API server's lists; `revision` is etcd's, read afterward. */
  listedAt: number;
  revision: number;
  /** The revision at which this master's kubelet last renewed its lease. */
  lease: number;
}

export interface Serving {
  /** `leaseBefore`: the value of `lease` at the first check. */
  apiServers: { node: string; comparison: Reading<Comparison>; leaseBefore: number | undefined }[];
  /** Whether the garbage collector has deleted an object without an owner. */
  collected: Reading<boolean>;
  members: Reading<(DataHash & { node: string; clusterId: string })[]>;
}

/** An incorrectly restored cluster passes every health check, but fails these postconditions. */
export function verifyServingState(
  { apiServers, collected, members }: Serving,
  raisedTo = 0,
  unauthenticated: string[] = [],
): VerificationResult {
  const unrenewed = apiServers
    .filter(({ node }) => !unauthenticated.includes(node))
    .filter(
      ({ comparison, leaseBefore = Infinity }) => !comparison.known || comparison.value.lease <= leaseBefore,
    )
    .map(({ node }) => `not yet renewed on ${node}`);
  const exceptions = unauthenticated.length > 0 ? `, except on ${listOf(unauthenticated)}` : '';
  return evaluatePostconditions([
    ...apiServers.map(({ node, comparison }) =>
      claimOn(comparison, `the API server on ${node} lists the same objects as etcd`, (one) =>
        listFault(one, raisedTo),
      ),
    ),
    claimOn(collected, 'controllers react to changes', (is) =>
      is ? undefined : 'the garbage collector has not deleted an orphaned object',
    ),
    {
      claim: `the kubelets renew their leases${exceptions}`,
      fault: apiServers.length > 0 ? faultOf(unrenewed) : 'no kubelet was checked',
    },
    claimOn(
      members,
      valueOf(members)?.length === 1
        ? 'etcd reports its cluster ID and data hash'
        : 'all members have the same cluster ID and data hash',
      (all) => {
        const reported = all.map(
          ({ clusterId, hash, compactRevision }) =>
            `cluster ${clusterId} with hash ${hash} from revision ${compactRevision}`,
        );
        return new Set(reported).size === 1
          ? undefined
          : listOf(all.map(({ node }, at) => `${node} reports ${reported[at]}`));
      },
    ),
  ]);
}

/** After older data is restored, operators can remain stuck even though etcd and the API work. */
export function verifyOperatorsSettled(
  observation: Observation,
): VerificationResult & { notReady: string[] } {
  const { masters, workers } = observation;
  const own = restoreOn(observation).postconditions(observation);
  const notReady = workersNotReady(observation);
  const nodes = workers?.known && notReady.length === 0 ? 'every Node is Ready' : 'every master is Ready';
  const {
    proofs,
    missing,
    waiting = [],
  } = evaluatePostconditions([
    {
      claim: nodes,
      fault: faultOf(
        masters
          .filter(({ node }) => valueOf(node)?.ready !== 'True')
          .map(({ name }) => `${name} is not Ready`),
      ),
    },
    {
      claim: 'every etcd member is healthy',
      fault: faultOf(
        masters
          .filter(({ etcd }) => !valueOf(etcd)?.healthy)
          .map(({ name }) => `the member on ${name} is not healthy`),
      ),
    },
    ...schedulerRuns(observation),
  ]);
  return {
    proofs: [...proofs, ...own.proofs],
    missing: [...new Set([...missing, ...own.missing])],
    waiting: [...new Set([...waiting, ...(own.waiting ?? [])])],
    notReady,
  };
}

function claimOn<T>(
  reading: Reading<T>,
  claim: string,
  faultIn: (value: T) => string | undefined,
): Postcondition {
  return { claim, fault: reading.known ? faultIn(reading.value) : reading.why };
}

function listFault(
  { compared, differing, examples, listedAt, revision }: Comparison,
  raisedTo: number,
): string | undefined {
  const expected = Math.max(listedAt, raisedTo);
  if (revision < expected) return `the revision was not bumped: etcd is at ${revision}, behind ${expected}`;
  if (compared === 0) return 'etcd contains no objects';
  return differing === 0 ? undefined : `${differing} of ${compared} objects differ (${examples.join(', ')})`;
}

/**
 * The scheduler can still be in its restart backoff or its leader election when everything else works. If there is no
 * evidence about it, it is not verified.
 */
function schedulerRuns(observation: Observation): Postcondition[] {
  const probes = observation.masters.flatMap(
    (master) =>
      mainContainerOf(master, 'kube-scheduler')?.running ?? respondsLocally(master, 'kube-scheduler') ?? [],
  );
  if (probes.length === 0) return [];
  return [
    {
      claim: 'a scheduler is running',
      fault: probes.includes(true)
        ? outageOf('kube-scheduler', observation)?.sentence
        : 'it is down on every master',
    },
  ];
}
