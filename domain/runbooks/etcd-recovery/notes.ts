import { type MemberStateName, memberStateText } from '../../cluster/etcd/assessment/member-state.ts';
import { archiveDirectories, snapshotDirectory } from '../../cluster/etcd/names.ts';
import { quarantineDirectory, vendorRestoreWarning } from '../../cluster/etcd/quarantine.ts';
import type { RollbackResult } from '../../run/activities.ts';
import { deletionHint } from '../../run/steps/snapshot.ts';
import { withPeriod } from '../../text.ts';
import type { EtcdParameters } from './plan/parameters.ts';

/** What the steps of EtcdRecovery report while they run. */

export function quarantineNote(
  params: EtcdParameters,
  directory = quarantineDirectory(params, params.target.node),
): string {
  const { node } = params.target;
  return `${directory} on ${node}: the failed member's data, kept for root cause analysis.${vendorRestoreWarning(directory, params)} ${deletionHint(node, directory)}`;
}

export function markerNote({ runId, target: { node } }: EtcdParameters): string {
  const marker = snapshotDirectory(runId);
  return `${marker} on ${node}: a marker that blocks delayed attempts from this run. ${deletionHint(node, marker)}`;
}

/** The pod archives remaining data when its new member is added. Lost data is gone; corrupt data is quarantined. */
export function archiveNote({ strategy, cause, target: { node } }: EtcdParameters): string | undefined {
  if (strategy !== 'replace' || (cause !== 'address-changed' && cause !== 'not-rejoined')) return undefined;
  return `${archiveDirectories} on ${node}: the removed member's data, archived by the etcd pod. It contains every Secret in the cluster. ${deletionHint(node, archiveDirectories)}`;
}

export function dataStaysInQuarantine(params: EtcdParameters, because: string): RollbackResult {
  const { node } = params.target;
  const sentence = `The data stays in ${quarantineDirectory(params, node)} on ${node}: ${withPeriod(because)}`;
  return { changed: false, kept: true, sentence };
}

export function newAddressStays(node: string): RollbackResult {
  const sentence = `The member on ${node} is healthy at its new address, so the address is kept.`;
  return { changed: false, kept: true, sentence };
}

export function peerUrlNotRestored(node: string, state: MemberStateName): string {
  return `the peer URL was not changed because of the member's state on ${node}: ${memberStateText[state]}`;
}
