import type { Assessment } from '../../../cluster/etcd/assessment/assess.ts';
import {
  type Cause,
  countOrigins,
  type Fault,
  hasMisselectedAddress,
  needsManualRepair,
} from '../../../cluster/etcd/assessment/fault.ts';
import type { MemberState } from '../../../cluster/etcd/assessment/member-state.ts';
import { unreadFacts } from '../../../cluster/etcd/facts.ts';
import { operatorUsesMachines } from '../../../cluster/etcd/operator/machines.ts';
import { layoutProblem, snapshotToolProblem, spaceForMember } from '../../../cluster/etcd/support.ts';
import { factOf, valueOf } from '../../../cluster/reading.ts';
import { hasOwnFiles, platformOf } from '../../../platform/index.ts';
import type { OnPlatform } from '../../../platform/platform.ts';
import type { Strategy } from '../../../run/etcd/parameters.ts';
import type { EtcdPreflightFailure, EtcdRefusal } from '../../../run/etcd/refusals.ts';
import { preflightFailure } from '../../../run/refusals.ts';
import { sizeOf } from '../../../text.ts';
import { recoveryOn } from '../platforms.ts';
import { nodeFact } from './members.ts';

/** A node that is not Ready must be fixed first, and a kubelet that cannot authenticate never replaces a pod. */
export function checkTargetNode({ master }: MemberState, on: OnPlatform): EtcdPreflightFailure | undefined {
  if (platformOf(on).members.apiServerUsesLocalMember) return checkKubeletResponds(master);
  const { node, kubelet, name } = master;
  if (valueOf(node)?.ready !== 'True') {
    return preflightFailure(
      'NodeNotReady',
      `Node ${name} is not Ready, so the member failure is only a symptom`,
      [nodeFact(master)],
    );
  }
  const fact = factOf(kubelet, `kubelet on ${name}`, ({ authenticates, detail }) =>
    authenticates ? 'authenticates' : `does not authenticate (${detail})`,
  );
  if (!kubelet.known) {
    return preflightFailure(
      'EvidenceIncomplete',
      `could not determine whether the kubelet on ${name} authenticates`,
      [fact],
    );
  }
  return kubelet.value.authenticates
    ? undefined
    : preflightFailure('KubeletNotAuthenticated', `the kubelet on ${name} does not authenticate`, [fact]);
}

/**
 * Used where the Node can be NotReady only because its member has failed. Static pods need only a running kubelet, so
 * the Ready condition is ignored.
 */
function checkKubeletResponds({ name, host }: MemberState['master']): EtcdPreflightFailure | undefined {
  if (valueOf(host)?.kubeletResponds) return undefined;
  const fact = factOf(host, `kubelet on ${name}`, () => 'no response on port 10248');
  return host.known
    ? preflightFailure('NodeNotReady', `the kubelet on ${name} is down, so it could not start a new member`, [
        fact,
      ])
    : preflightFailure('EvidenceIncomplete', `${name} could not be inspected`, [fact]);
}

export function checkRepairable(
  fault: Fault,
  { master }: MemberState,
  on: OnPlatform,
): EtcdPreflightFailure | undefined {
  const host = valueOf(master.host);
  if (!host) return undefined;
  if (!hasOwnFiles(on) && hasMisselectedAddress(fault, master)) {
    const because = `${master.name} still has ${fault.address?.from}, but chose ${fault.address?.to} as its address`;
    return preflightFailure('NodeAddressMisselected', because, fault.signals);
  }
  const why = needsManualRepair(fault.cause, on)
    ? 'a new member would fail in the same way'
    : recoveryOn(on).joinObstacle(host);
  return why ? preflightFailure('ManualRepairNeeded', `${fault.sentence}; ${why}`, fault.signals) : undefined;
}

export function checkLayout({ master: { name, host } }: MemberState): EtcdPreflightFailure | undefined {
  // An invalid manifest is a fault of its own, with better advice.
  if (valueOf(host)?.manifest.state === 'unparsable') return undefined;
  const fact = layoutProblem(valueOf(host)?.data);
  if (fact === undefined) return undefined;
  return preflightFailure('EtcdLayoutUnsupported', `on ${name}, ${fact}`, [{ fact, source: host.source }]);
}

const refusedCauses: Partial<Record<Cause, EtcdRefusal>> = {
  transient: 'MemberTransientlyBad',
  host: 'NotAnEtcdFault',
  unexplained: 'FaultNotExplained',
  unseen: 'EvidenceIncomplete',
};

/** A member is changed only if it will not recover on its own and two independent signals show the cause. */
export function checkCause(fault: Fault, { master }: MemberState): EtcdPreflightFailure | undefined {
  const reason = refusedCauses[fault.cause];
  const unread = unreadFacts([[`etcd files and logs on ${master.name}`, master.host]]);
  if (reason !== undefined) return preflightFailure(reason, fault.sentence, [...fault.signals, ...unread]);
  if (countOrigins(fault) >= 2) return undefined;
  return preflightFailure(
    'FaultNotExplained',
    `${fault.sentence}, but only one source shows this`,
    fault.signals,
  );
}

/** The operator adds a member only if its Machine is eligible, and logs that only at high verbosity. */
export function checkMachine(
  state: MemberState,
  { observation }: Assessment,
  strategy: Strategy,
): EtcdPreflightFailure | undefined {
  const { machine, name } = state.master;
  if (strategy !== 'replace') return undefined;
  if (!machine.known) {
    return preflightFailure('EvidenceIncomplete', `the Machine of ${name} could not be read`, [
      factOf(machine, 'Machine', () => ''),
    ]);
  }
  if (!operatorUsesMachines(observation.masters)) return undefined;
  const seen = machine.value;
  if (seen.state !== 'present') {
    return preflightFailure(
      'MachineUnfit',
      `${name} has no Machine, but other masters have a running Machine`,
      [{ fact: 'no Machine', source: machine.source }],
    );
  }
  if (!seen.deleting && seen.quorumHook) return undefined;
  const deletion = seen.deleting ? 'being deleted' : 'not being deleted';
  const hook = seen.quorumHook ? 'present' : 'absent';
  const fact = `Machine ${seen.name}: phase ${seen.phase}, ${deletion}, preDrain hook EtcdQuorumOperator ${hook}`;
  return preflightFailure(
    'MachineUnfit',
    `the operator would not add a member for ${name}: its Machine is not eligible`,
    [{ fact, source: machine.source }],
  );
}

const mebibyte = 1024 * 1024;

function largestDatabase({ clusterView: { survivors } }: Assessment): number {
  return Math.max(0, ...survivors.map(({ master }) => valueOf(master.view.status)?.dbSizeBytes ?? 0));
}

/** The names of the surviving masters with the tools and enough disk space for a snapshot. */
export function withSnapshotSpace(assessment: Assessment): string[] {
  const needed = spaceForSnapshot(largestDatabase(assessment));
  return assessment.clusterView.survivors
    .filter(({ master }) => (valueOf(master.room)?.freeBytes ?? 0) >= needed)
    .filter(({ master }) => snapshotToolProblem(valueOf(master.host)?.image) === undefined)
    .map(({ master }) => master.name);
}

/** Space for the snapshot and for the test restore that verifies it. */
export function spaceForSnapshot(dbSizeBytes: number): number {
  return 2 * dbSizeBytes + 64 * mebibyte;
}

/** The old data stays on disk, quarantined or archived, while the new member receives a full database. */
export function checkLearnerSpace(
  { master }: MemberState,
  assessment: Assessment,
  strategy: Strategy,
): EtcdPreflightFailure | undefined {
  const needed = spaceForMember(largestDatabase(assessment));
  if (strategy !== 'replace' || !master.host.known || master.host.value.data.freeBytes >= needed)
    return undefined;
  const fact = `${sizeOf(master.host.value.data.freeBytes)} free for the etcd data, ${sizeOf(needed)} needed`;
  return preflightFailure(
    'NotAnEtcdFault',
    `${master.name} does not have enough disk space for a new member's database`,
    [{ fact, source: master.host.source }],
  );
}

export function checkSnapshotSpace(assessment: Assessment): EtcdPreflightFailure | undefined {
  const { observation, clusterView } = assessment;
  const { copies } = observation;
  const needed = spaceForSnapshot(largestDatabase(assessment));
  const describe = ({ freeBytes }: { freeBytes: number }) => `${freeBytes} bytes free, ${needed} needed`;
  if (withSnapshotSpace(assessment).length === 0) {
    const isRead = clusterView.survivors.every(({ master }) => master.room.known);
    return preflightFailure(
      isRead ? 'NoRoomForSnapshot' : 'EvidenceIncomplete',
      isRead
        ? 'no healthy master has enough disk space for a snapshot'
        : 'could not determine whether a healthy master has enough disk space for a snapshot',
      clusterView.survivors.map(({ master }) =>
        factOf(master.room, `disk space on ${master.name}`, describe),
      ),
    );
  }
  const fact = factOf(copies, 'directory for snapshot copies', describe);
  if (!copies.known)
    return preflightFailure('EvidenceIncomplete', 'the directory for snapshot copies could not be read', [
      fact,
    ]);
  if (copies.value.recipient === '') {
    return preflightFailure(
      'SnapshotRecipientMissing',
      'the inventory has no public key to encrypt the snapshot copy',
      [fact],
    );
  }
  return copies.value.freeBytes >= needed
    ? undefined
    : preflightFailure('NoRoomForSnapshot', 'there is not enough disk space for the snapshot copy', [fact]);
}

export function checkCertificatesRead({ master }: MemberState): EtcdPreflightFailure | undefined {
  const unread = unreadFacts([[`certificates of ${master.name}`, master.certificates]]);
  return unread.length === 0
    ? undefined
    : preflightFailure('EvidenceIncomplete', `the certificates of ${master.name} could not be read`, unread);
}
