import { sentenceCase } from '../../../text.ts';
import { valueOf } from '../../reading.ts';
import { hostsOf, replacementAddress } from '../addresses.ts';
import { specMismatches } from '../mismatch.ts';
import type { EtcdMember, EtcdObservation } from '../observation.ts';
import type { ClusterView } from './cluster-view.ts';
import type { MemberState } from './member-state.ts';
import {
  addressSignals,
  certificateSignals,
  dataCorruptSignals,
  dataLostSignals,
  etcdSignals,
  hasFailed,
  hostSignals,
  isCrashLooping,
  manifestSignals,
  podSignals,
  type Signal,
} from './signals.ts';

/**
 * Why a member will not recover on its own.
 *
 * - `address-changed`: the node has a new address.
 * - `data-lost`, `data-corrupt`: the data is unusable, and the address is unchanged.
 * - `certificate`, `manifest`: etcd fails because of these files, but its data is intact.
 * - `not-rejoined`: the member was removed at this address and never added again.
 */
export type FaultKind =
  | 'address-changed'
  | 'data-lost'
  | 'data-corrupt'
  | 'certificate'
  | 'manifest'
  | 'not-rejoined';

/**
 * - `transient`: the member may recover on its own.
 * - `host`: the node has a disk fault.
 * - `unexplained`: the member will not recover, and there is no single cause.
 * - `unseen`: finding the cause requires inspecting the node.
 */
export type Cause = FaultKind | 'transient' | 'host' | 'unexplained' | 'unseen';

export interface Fault {
  node: string;
  cause: Cause;
  /** The member as the survivors list it; undefined if it is no longer listed. */
  member?: EtcdMember;
  /** Set for `address-changed`. */
  address?: { from: string; to: string };
  signals: Signal[];
  /** One sentence without a final period. Must stay the same for as long as the fault does. */
  sentence: string;
}

/** Diagnoses the only master whose member is unhealthy or absent. */
export function faultOf(state: MemberState, clusterView: ClusterView, observation: EtcdObservation): Fault {
  const etcd = etcdSignals(state, clusterView);
  const found = { ...causeOf(state, observation), ...addressOf(state, observation) };
  const { member } = state;
  const address = found.cause === 'address-changed' ? found.address : undefined;
  return {
    node: state.master.name,
    cause: found.cause,
    ...(member === undefined ? {} : { member }),
    ...(address === undefined ? {} : { address }),
    signals: [...etcd, ...found.signals],
    sentence: describeFault(state, found.cause, address),
  };
}

/** The number of independent sources that show the fault. */
export function countOrigins({ signals }: Fault): number {
  return new Set(signals.map(({ origin }) => origin)).size;
}

interface Explanation {
  cause: Cause;
  signals: Signal[];
}

function causeOf(state: MemberState, observation: EtcdObservation): Explanation {
  // Checked first because it explains other faults: after an address change, the certificates are stale too.
  const address = addressSignals(state, observation);
  if (address.length > 0) return { cause: 'address-changed', signals: address };
  const disk = hostSignals(state);
  if (disk.length > 0) return { cause: 'host', signals: disk };
  return state.state === 'absent' ? absentCause(state) : ownCause(state, observation);
}

/** The member was already removed, and old data alone is not a fault. */
function absentCause(state: MemberState): Explanation {
  const corrupt = dataCorruptSignals(state);
  return {
    cause: 'not-rejoined',
    signals: [...corrupt, ...podSignals(state.master), ...unreadyPod(state)],
  };
}

function unreadyPod({ master }: MemberState): Signal[] {
  const pod = valueOf(master.pod);
  const etcd = pod?.state === 'present' ? pod.containers.find(({ name }) => name === 'etcd') : undefined;
  if (!etcd || etcd.ready) return [];
  return [{ origin: 'pod status', fact: `etcd on ${master.name} is not ready`, source: master.pod.source }];
}

function ownCause(state: MemberState, observation: EtcdObservation): Explanation {
  const { master } = state;
  const pod = podSignals(master);
  const explanations: Explanation[] = [
    { cause: 'data-lost' as const, signals: dataLostSignals(state) },
    { cause: 'data-corrupt' as const, signals: dataCorruptSignals(state) },
    { cause: 'certificate' as const, signals: certificateSignals(state, observation) },
    { cause: 'manifest' as const, signals: manifestSignals(state) },
  ].filter(({ signals }) => signals.length > 0);
  const isGone = valueOf(master.pod)?.state === 'absent';
  // A pod that just restarted has not failed permanently, whatever its earlier logs show.
  if (!isCrashLooping(master) && !isGone) {
    const early = hasFailed(master) ? explanations.flatMap(({ signals }) => signals) : [];
    return { cause: 'transient', signals: [...pod, ...early] };
  }
  if (!master.host.known) return { cause: 'unseen', signals: pod };
  const [only, ...more] = explanations;
  if (!only || more.length > 0) {
    return { cause: 'unexplained', signals: [...pod, ...explanations.flatMap(({ signals }) => signals)] };
  }
  return { cause: only.cause, signals: [...pod, ...only.signals] };
}

function addressOf(state: MemberState, { masters }: EtcdObservation): Pick<Fault, 'address'> {
  const { master, member, orphaned } = state;
  const addresses = valueOf(master.node)?.internalIps ?? [];
  const listed = orphaned && member ? hostsOf(member.peerUrls) : [];
  const [from] = [...listed, ...specMismatches(master, masters).map(({ address }) => address)];
  const to = from === undefined ? undefined : replacementAddress(from, addresses);
  return from === undefined || to === undefined ? {} : { address: { from, to } };
}

function describeFault({ master, member }: MemberState, cause: Cause, address: Fault['address']): string {
  const listed = member
    ? `member ${member.id} (${member.peerUrls.join(', ')})`
    : 'its member has already been removed';
  const causeText = describeCause(master.name, cause, address);
  return sentenceCase(member ? `${causeText}: ${listed}` : `${causeText}, and ${listed}`);
}

function describeCause(node: string, cause: Cause, address: Fault['address']): string {
  if (cause === 'address-changed') {
    return `the address of ${node} changed from ${address?.from ?? 'unknown'} to ${address?.to ?? 'unknown'}`;
  }
  return causeMessages[cause].replace('NODE', () => node);
}

const causeMessages: Record<Exclude<Cause, 'address-changed'>, string> = {
  'data-lost': 'etcd on NODE has lost its data',
  'data-corrupt': 'etcd data on NODE is corrupt',
  certificate: 'etcd on NODE is failing because of its certificates',
  manifest: 'the etcd static pod manifest on NODE does not match its revision',
  'not-rejoined': 'etcd on NODE has not rejoined the cluster',
  transient: 'etcd on NODE is not responding, but there is no sign of a permanent failure',
  host: 'the etcd disk on NODE is full or not writable',
  unexplained: 'etcd on NODE keeps failing, with no single identifiable cause',
  unseen: 'etcd on NODE keeps failing, and the cause cannot be determined without inspecting the node',
};
