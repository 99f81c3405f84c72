import { kubeadm } from './kubeadm.ts';
import { openshift } from './openshift.ts';
import type { OnPlatform, Platform, PlatformName } from './platform.ts';

const platforms: Record<PlatformName, Platform> = { openshift, kubeadm };

export function platformOf({ platformName = 'openshift' }: OnPlatform): Platform {
  return platforms[platformName];
}

/** Carries the platform over to an observation or a plan. */
export function onPlatform({ platformName = 'openshift' }: OnPlatform): OnPlatform {
  return platformName === 'openshift' ? {} : { platformName };
}

/** Whether a run adds new etcd members itself, because no operator does. */
export function addsMember(on: OnPlatform): boolean {
  return platformOf(on).members.addedBy === 'runbook';
}
