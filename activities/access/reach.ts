import type { Check } from '../../domain/check.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import { checkApi } from './api.ts';
import { checkCopies } from './copies.ts';
import { checkMaster, type ReachOptions } from './masters.ts';
import { checkWorkerKeys } from './workers.ts';

/** Checks that this host can reach the cluster and has the permissions that recoveries need. */
export async function checkReach(reach: Reach, options: ReachOptions = {}): Promise<Check[]> {
  const [masters, workers, api] = await Promise.all([
    Promise.all(Object.keys(reach.cluster.masters).map((node) => checkMaster(reach, node, options))),
    checkWorkerKeys(reach),
    checkApi(reach),
  ]);
  const sizes = masters.flatMap(({ etcdBytes }) => etcdBytes ?? []);
  return [...masters.map(({ check }) => check), ...workers, ...api, await checkCopies(reach.cluster, sizes)];
}
