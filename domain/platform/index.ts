import { kubeadm } from './kubeadm.ts';
import { openshift } from './openshift.ts';
import type { OnPlatform, PlatformName } from './platform.ts';

/** Selects a platform's own implementation. A new platform does not compile until every such table has it. */
export function perPlatform<T>(table: Record<PlatformName, T>): (on: OnPlatform) => T {
  return ({ platformName = 'openshift' }) => table[platformName];
}

export const platformOf = perPlatform({ openshift, kubeadm });

/** Carries the platform over to an observation or a plan. */
export function onPlatform({ platformName = 'openshift' }: OnPlatform): OnPlatform {
  return platformName === 'openshift' ? {} : { platformName };
}

/** Whether the masters' files are the administrator's. If not, operators define them, and they may only be restored. */
export function hasOwnFiles(on: OnPlatform): boolean {
  return platformOf(on).members.manualRepairs.includes('manifest');
}
