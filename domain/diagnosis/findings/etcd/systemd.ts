import { systemdEtcdAdvice } from '../../../platform/installation.ts';
import { unitCommands } from '../../causes/own-errors.ts';
import type { Occurrence } from '../../definition.ts';

/** The findings that need only the members' responses, and so also apply to etcd under systemd. */
export const systemdEtcdFindings = new Set([
  'EtcdDataInconsistent',
  'EtcdSplit',
  'EtcdStartedEmpty',
  'EtcdQuorumLost',
  'EtcdNoLeader',
  'EtcdMemberUnhealthy',
  'EtcdMemberWithoutNode',
  'EtcdOutOfSpace',
  'EtcdDatabaseLarge',
]);

/** These faults stop a static pod, but not a systemd unit that has its own certificates. */
const unrelated = new Set([
  'ContainerRuntimeFailing',
  'ContainerRuntimeHung',
  'KubeletCrashLooping',
  'KubeletStopped',
  'KubeletHung',
  'KubeletClientCredentialLost',
  'ControlPlaneCertificatesExpired',
  'StaticPodMisconfigured',
  'NodeNotReady',
]);

/** Replaces the runbooks, commands and causes that assume a static pod. */
export function forSystemdEtcd(code: string, found: Occurrence): Occurrence {
  if (unrelated.has(code))
    return { ...found, doesNotExplain: [...(found.doesNotExplain ?? []), ...systemdEtcdFindings] };
  if (!systemdEtcdFindings.has(code)) return found;
  const { remedy: _, repairFirst: __, ...manual } = found;
  return { ...manual, fix: systemdEtcdAdvice, commands: unitCommands('etcd') };
}
