import { type OverrideTargetName, overrideTargets } from '../../domain/overrides/override.ts';
import { type OverrideReading, readOverrideIn } from '../../domain/overrides/rules.ts';
import { createBudget } from '../connections/api/budget.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import { readUnlessGone } from '../connections/objects/reads.ts';

/** Enough for one object of about 20 kB, plus failover through a master if the endpoint is down. */
const LIMITS = { apiCalls: 20, bytes: 2_000_000 };

/** Used to find leftover overrides. */
export async function readLease(access: ClusterAccess, target: OverrideTargetName): Promise<OverrideReading> {
  const read = (api: Kubernetes) => readUnlessGone(api, overrideTargets[target].object);
  const object = await withApi(access, read, { budget: createBudget(LIMITS) });
  // The setting was deleted with its object.
  return object === undefined ? { state: 'free' } : readOverrideIn(object, target);
}
