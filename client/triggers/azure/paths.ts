import type { ClusterConfig } from '../../../worker/config/inventory.ts';

/** A cluster's Azure identity in the inventory. */
export type Azure = NonNullable<ClusterConfig['azure']>;

/** A parsed admin API path. */
export type AdminRoute =
  | { kind: 'cluster' | 'recovery'; resourceId: string }
  | { kind: 'operation'; subscription: string; location: string; id: string };

const provider = 'Microsoft.RedHatOpenShift';
export const resourceType = `${provider}/openShiftClusters`;

const adminPath = /^\/(admin|subscriptions)(\/|$)/i;
const cluster =
  /^(\/admin)?(\/subscriptions\/[^/]+\/resourceGroups\/[^/]+\/providers\/Microsoft\.RedHatOpenShift\/openShiftClusters\/[^/]+)(\/etcdrecovery)?\/?$/i;
const operation =
  /^\/subscriptions\/([^/]+)\/providers\/Microsoft\.RedHatOpenShift\/locations\/([^/]+)\/operationsstatus\/([^/]+)\/?$/i;

export function isAdminPath(path: string): boolean {
  return adminPath.test(path);
}

/** Returns undefined for an unknown path. */
export function parseRoute(path: string): AdminRoute | undefined {
  const [, admin, resourceId, recovery] = cluster.exec(path) ?? [];
  // The recovery endpoint exists only under /admin, and is the only endpoint there.
  if (resourceId !== undefined && (admin === undefined) === (recovery === undefined))
    return { kind: recovery === undefined ? 'cluster' : 'recovery', resourceId };
  const [, subscription, location, id] = operation.exec(path) ?? [];
  if (subscription === undefined || location === undefined || id === undefined) return undefined;
  return { kind: 'operation', subscription, location, id };
}

export function subscriptionOf(resourceId: string): string {
  return resourceId.split('/')[2] ?? '';
}

/** Azure uses `West Europe` for display and `westeurope` in URLs. */
export function regionOf(location: string): string {
  return location.replaceAll(' ', '').toLowerCase();
}

export function operationPath(azure: Azure, id: string): string {
  const subscription = encodeURIComponent(subscriptionOf(azure.resourceId));
  const region = encodeURIComponent(regionOf(azure.location));
  return `/subscriptions/${subscription}/providers/${provider}/locations/${region}/operationsstatus/${id}`;
}
