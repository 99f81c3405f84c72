import type { Activities } from '../activities/contract.ts';

/**
 * Activities that still run while recoveries are paused: reads, and those that resume remediators or revert overrides.
 * Any activity not listed here is blocked, so an omission fails safe.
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
