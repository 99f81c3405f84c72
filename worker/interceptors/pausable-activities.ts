import type { Activities } from '../../activities/contract.ts';

/**
 * Activities that still run while recoveries are paused: reads, and those that only undo cpr's own changes.
 * Any activity not listed here is blocked, so an omission fails safe.
 */
const allowedWhilePaused: readonly (keyof Activities)[] = [
  'readPolicy',
  'observeControlPlane',
  'observeKubelet',
  'observeEtcd',
  'examineKubelets',
  'readAwaitedCertificates',
  'measureEtcdSpace',
  'surveyEtcd',
  'inspectCertificates',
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
  'listRunbooks',
  'decideScripted',
  'awaitOtherMasters',
  'verifyConditions',
  'verifyStatement',
  'notify',
  'keepReport',
  'checkAccess',
  'resumeRemediators',
  'restoreLease',
  'discardBackup',
];

export function isBlockedByPause(activityType: string): boolean {
  return !allowedWhilePaused.some((name) => name === activityType);
}
