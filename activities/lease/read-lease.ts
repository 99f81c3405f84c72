import { type LeaseTargetName, leaseTargets } from '../../domain/lease/lease.ts';
import { type LeaseReading, readLeaseIn } from '../../domain/lease/rules.ts';
import { createBudget } from '../connections/api/budget.ts';
import { type Reach, withApi } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import { readUnlessGone } from '../connections/objects/reads.ts';

/** Enough for one object of about 20 kB, plus failover through a master if the endpoint is down. */
const LIMITS = { apiCalls: 20, bytes: 2_000_000 };

export async function readLease(reach: Reach, target: LeaseTargetName): Promise<LeaseReading> {
  const read = (api: Kubernetes) => readUnlessGone(api, leaseTargets[target].object);
  const object = await withApi(reach, read, { budget: createBudget(LIMITS) });
  // The setting was deleted with its object.
  return object === undefined ? { state: 'free' } : readLeaseIn(object, target);
}
