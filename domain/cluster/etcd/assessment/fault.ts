import { platformOf } from '../../../platform/index.ts';
import type { OnPlatform } from '../../../platform/platform.ts';
import { sentenceCase } from '../../../text.ts';
import { valueOf } from '../../reading.ts';
import { hostsOf, includesHost, replacementAddress, specMismatches } from '../addresses.ts';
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
  unreadySignals,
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
  const { cause, signals } = causeOf(state, observation);
  const { master, member } = state;
  const address = cause === 'address-changed' ? addressChangeOf(state, observation) : undefined;
  return {
    node: master.name,
    cause,
    ...(member && { member }),
    ...(address && { address }),
    signals: [...etcdSignals(state, clusterView), ...signals],
    sentence: describeFault(state, cause, address),
  };
}

export function needsManualRepair(cause: Cause, on: OnPlatform): boolean {
  return platformOf(on).members.manualRepairs.some((fault) => fault === cause);
}

/**
 * Whether the Node has a new address although the machine still has the old one. It then chose the wrong interface when
 * it booted, and moving the member would make that permanent.
 */
export function hasMisselectedAddress({ address }: Fault, { host }: MemberState['master']): boolean {
  return address !== undefined && includesHost(valueOf(host)?.addresses ?? [], address.from);
}

/** The number of independent sources that show the fault. */
export function countOrigins({ signals }: Fault): number {
  return new Set(signals.map(({ origin }) => origin)).size;
}

type Explanation = Pick<Fault, 'cause' | 'signals'>;

function causeOf(state: MemberState, observation: EtcdObservation): Explanation {
  // Checked first because it explains other faults: after an address change, the certificates are stale too.
  const address = addressSignals(state, observation);
  if (address.length > 0) return { cause: 'address-changed', signals: address };
  const disk = hostSignals(state);
  if (disk.length > 0) return { cause: 'host', signals: disk };
  if (state.state !== 'absent' && state.state !== 'joining') return ownCause(state, observation);
  // The member was already removed, so the data that remains on the node is not the cause of the fault.
  const signals = [
    ...dataCorruptSignals(state),
    ...podSignals(state.master),
    ...unreadySignals(state.master),
  ];
  return { cause: 'not-rejoined', signals };
}

function ownCause(state: MemberState, observation: EtcdObservation): Explanation {
  const { master } = state;
  const pod = podSignals(master);
  const lost = dataLostSignals(state);
  // The files that etcd creates when it starts without its data look corrupt.
  const startsEmpty = lost.length > 0 && platformOf(observation).members.startsWithoutData;
  const explanations: Explanation[] = [
    { cause: 'data-lost' as const, signals: lost },
    { cause: 'data-corrupt' as const, signals: startsEmpty ? [] : dataCorruptSignals(state) },
    { cause: 'certificate' as const, signals: certificateSignals(state, observation) },
    { cause: 'manifest' as const, signals: manifestSignals(state, observation) },
  ].filter(({ signals }) => signals.length > 0);
  const all = [...pod, ...explanations.flatMap(({ signals }) => signals)];
  const isGone = valueOf(master.pod)?.state === 'absent';
  // A pod that just restarted has not failed permanently, whatever its earlier logs show.
  if (!isCrashLooping(master) && !isGone)
    return { cause: 'transient', signals: hasFailed(master) ? all : pod };
  if (!master.host.known) return { cause: 'unseen', signals: pod };
  const [only, ...more] = explanations;
  return { cause: only && more.length === 0 ? only.cause : 'unexplained', signals: all };
}

function addressChangeOf(state: MemberState, { masters }: EtcdObservation): Fault['address'] {
  const { master, member, orphaned } = state;
  const listed = orphaned && member ? hostsOf(member.peerUrls) : [];
  const [from] = [...listed, ...specMismatches(master, masters).map(({ address }) => address)];
  if (from === undefined) return undefined;
  const to = replacementAddress(from, valueOf(master.node)?.internalIps ?? []);
  return to === undefined ? undefined : { from, to };
}

function describeFault({ master, member }: MemberState, cause: Cause, address: Fault['address']): string {
  const change = address ? ` from ${address.from} to ${address.to}` : '';
  const listed = member
    ? `: member ${member.id} (${member.peerUrls.join(', ')})`
    : ', and its member has already been removed';
  return sentenceCase(`${causeMessages[cause].replace('NODE', () => master.name)}${change}${listed}`);
}

const causeMessages: Record<Cause, string> = {
  'address-changed': 'the address of NODE changed',
  'data-lost': 'etcd on NODE has lost its data',
  'data-corrupt': 'etcd data on NODE is corrupt',
  certificate: 'etcd on NODE is failing because of its certificates',
  manifest: 'the etcd static pod manifest on NODE is missing or was modified',
  'not-rejoined': 'etcd on NODE has not rejoined the cluster',
  transient: 'etcd on NODE is not responding, but there is no sign of a permanent failure',
  host: 'the etcd disk on NODE is full or not writable',
  unexplained: 'etcd on NODE keeps failing, with no single identifiable cause',
  unseen: 'etcd on NODE keeps failing, and the cause cannot be determined without inspecting the node',
};
