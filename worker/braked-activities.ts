import type { Activities } from '../activities/contract.ts';

/**
 * What goes on while a cluster's brake is on: whatever only reads, and whatever ends our own pauses and leases. Any
 * other activity obeys the brake, also one that somebody forgot to list here.
 */
const unbraked: readonly (keyof Activities)[] = [
  'readPolicy',
  'observeControlPlane',
  'observeKubelet',
  'observeEtcd',
  'examineKubelets',
  'readAwaitedCertificates',
  'measureEtcdSpace',
  'surveyEtcd',
  'readEtcdGate',
  'readLease',
  'recordCsrs',
  'noteWaitingRequest',
  'verifyKubeletRecovery',
  'verifyPlatform',
  'awaitEtcd',
  'proveKubeletServes',
  'proveNodesServe',
  'proveObjectsFit',
  'proveSpace',
  'proveEtcdWhole',
  'provePlatformRestored',
  'awaitOldMembers',
  'verifyStatement',
  'notify',
  'keepReport',
  'checkAccess',
  'resumeRemediators',
  'restoreLease',
];

export function obeysBrake(activityType: string): boolean {
  return !unbraked.some((name) => name === activityType);
}
