import { type Cause, type FaultKind, needsManualRepair } from '../../../cluster/etcd/assessment/fault.ts';
import type { MemberState } from '../../../cluster/etcd/assessment/member-state.ts';
import type { EtcdMember } from '../../../cluster/etcd/member.ts';
import { addressChangesOf, stalePeerUrls } from '../../../cluster/host/address-change.ts';
import { valueOf } from '../../../cluster/reading.ts';
import { toleranceOf } from '../../../cluster/topology.ts';
import { platformOf } from '../../../platform/index.ts';
import type { RunbookName } from '../../../run/plan.ts';
import { shellWord } from '../../../shell.ts';
import { explainAddressChange } from '../../configuration/machine.ts';
import {
  type DiagnosisContext,
  type FindingDefinition,
  isUpdating,
  type Occurrence,
  onEachMaster,
} from '../../definition.ts';
import { unhealthy } from '../../overview/health.ts';
import { dataFaultOf, quorumLoss } from './members.ts';

/** The faults that EtcdRecovery repairs. */
export const etcdMemberFaults = [
  'EtcdMemberAddressChanged',
  'EtcdMemberDataLost',
  'EtcdMemberDataCorrupt',
  'EtcdMemberCertificateBroken',
  'EtcdMemberManifestBroken',
  'EtcdMemberNotRejoined',
] as const;

/** Faults of a single etcd member. If the detailed observation finds the cause, the finding reports that cause. */
export const etcdMemberFindings = {
  EtcdMemberAddressChanged: {
    headline: 'etcd on NODE is disconnected: the node has a new address',
    breaks: 'etcd member',
    program: 'etcd',
    find: (context) => {
      const changed = context.members.length > 1 ? changedAddresses(context) : [];
      return changed.length > 0 ? changed : faultsOf('address-changed', context);
    },
  },
  EtcdMemberDataLost: repairableFault('data-lost', 'etcd on NODE has lost its data'),
  EtcdMemberDataCorrupt: repairableFault('data-corrupt', 'etcd on NODE cannot read its data'),
  EtcdMemberCertificateBroken: repairableFault('certificate', 'etcd on NODE has broken certificates'),
  EtcdMemberManifestBroken: repairableFault('manifest', 'etcd on NODE has no valid manifest'),
  EtcdMemberNotRejoined: repairableFault('not-rejoined', 'etcd on NODE was removed and has not rejoined'),

  EtcdMemberUnhealthy: {
    headline: ['etcd on NODE is unhealthy', 'etcd on NODE could not be checked'],
    breaks: 'etcd member',
    symptomOf: 'etcd member',
    program: 'etcd',
    find: (context) => {
      // EtcdQuorumLost already lists all affected members.
      if (quorumLoss(context)) return [];
      const explained = [
        context.etcd?.fault?.node,
        ...context.members.filter(dataFaultOf).map(({ name }) => name),
      ];
      const others = unhealthyMembers(context).filter(({ node }) => !explained.includes(node));
      const found = [...memberFault(context, ['transient', 'host', 'unexplained', 'unseen']), ...others];
      if (platformOf(context.observation).members.apiServerUsesLocalMember) return found;
      return found.map((one) => Object.assign(one, { doesNotExplain: ['ApiServerUnhealthy'] }));
    },
  },

  EtcdPeerUrlStale: {
    headline: 'etcd lists an outdated peer URL for NODE',
    find: onEachMaster(({ master }) => {
      const { name, member } = master;
      const stale = stalePeerUrls(master);
      if (!member || !stale) return undefined;
      const { memberId: id, listed, configured } = stale;
      return {
        severity: 'warning',
        misconfiguration: { kind: 'peer-url-stale', ...stale },
        sentence: `the etcd member on ${name} is listed at ${listed.join(', ')}, but its manifest says ${configured.join(', ')}. Any other member would connect to the old address`,
        evidence: [{ fact: `member ${id}: peer URLs ${listed.join(', ')}`, source: member.members.source }],
        ...(addressChangesOf(master).length > 0
          ? { remedy: { runbook: 'AddressChange', target: name } }
          : { fix: 'Update the member.' }),
        commands: etcdctlOnKubeadm(`member update ${id} --peer-urls ${shellWord(configured.join(','))}`),
      };
    }),
  },

  /** Typically left behind when a master is replaced. */
  EtcdMemberWithoutNode: {
    headline: 'an etcd member has no Node',
    find: (context) => {
      const listing = context.members.find(({ view }) => view?.members.known);
      const list = listing?.view?.members;
      if (!listing || !list?.known) return undefined;
      const voters = list.value.filter(({ learner }) => !learner).length;
      // A learner that never started blocks the replacement of any failed member. It is not reported on OpenShift,
      // where the operator may still be adding it.
      const isAbandoned = ({ learner, name }: Pick<EtcdMember, 'learner' | 'name'>) =>
        learner &&
        name === '' &&
        voters === context.members.length &&
        needsManualRepair('manifest', context.observation);
      const orphans = list.value.filter((member) => isAbandoned(member) || hasNoNode(member, context));
      const left = toleranceOf(voters, voters - orphans.filter(({ learner }) => !learner).length);
      return orphans.map(({ id, name, peerUrls, learner }) => {
        const found: Occurrence = {
          severity: 'warning',
          sentence: `the etcd member ${name || id} at ${peerUrls.join(', ')} belongs to no Node. If its machine is gone for good, remove the member`,
          evidence: [
            { fact: `member ${id}, name "${name}", peer URLs ${peerUrls.join(', ')}`, source: list.source },
          ],
          consequences: left === 0 ? ['it counts toward quorum, so one more failure causes an outage'] : [],
          commands: ['sudo crictl ps --name etcd', 'sudo crictl exec <container> etcdctl member list'],
          commandsOn: listing.name,
        };
        if (!isAbandoned({ learner, name })) return found;
        return Object.assign(found, {
          consequences: ['it never started and has no vote, but no other member can be added'],
          fix: 'Remove it, unless a master is joining from that address.',
          commands: etcdctlOnKubeadm(`member remove ${id}`),
        });
      });
    },
  },
} satisfies Record<string, FindingDefinition>;

function etcdctlOnKubeadm(args: string): string[] {
  return [
    'P=/etc/kubernetes/pki/etcd',
    "sudo crictl exec $(sudo crictl ps -q --name '^etcd$') etcdctl \\",
    '--cacert $P/ca.crt --cert $P/peer.crt --key $P/peer.key \\',
    args,
  ];
}

/** Certain only if every master's own member has identified itself, because names can be empty or reused. */
function hasNoNode({ id, name }: EtcdMember, context: DiagnosisContext): boolean {
  const { members, observation } = context;
  const ids = members.map(({ view }) => valueOf(view?.self)?.memberId);
  if (ids.includes(id) || (name === 'etcd-bootstrap' && isUpdating(context))) return false;
  const others = valueOf(observation.workers);
  if (!others || [...members, ...others].some((node) => node.name === name)) return false;
  return !ids.includes(undefined);
}

const unhealthyMembers = unhealthy('etcd', 'the etcd member');

/** Detects an address change from the master's own files and interfaces, so it works without an etcd assessment. */
const changedAddresses = onEachMaster(({ master }, { observation }) => {
  const change = explainAddressChange(master, observation);
  return change && { severity: 'critical', ...change };
});

function faultsOf(cause: FaultKind, context: DiagnosisContext): Occurrence[] {
  const master = context.observation.masters.find(({ name }) => name === context.etcd?.fault?.node);
  // No member can be added on a machine that is down, which is a finding of its own.
  if (cause === 'not-rejoined' && master && !master.kubelet.known && valueOf(master.node)?.ready !== 'True')
    return [];
  const isRepairable = !needsManualRepair(cause, context.observation);
  return [
    ...memberFault(context, [cause], isRepairable ? 'EtcdRecovery' : undefined),
    ...dataFaults(context, cause),
  ];
}

function repairableFault(cause: FaultKind, headline: string): FindingDefinition {
  const find = (context: DiagnosisContext) => faultsOf(cause, context);
  return { headline, breaks: 'etcd member', program: 'etcd', find };
}

/** The assessment names at most one member, and none if it lacks evidence. Each master's files still show data faults. */
function dataFaults(context: DiagnosisContext, wanted: FaultKind): Occurrence[] {
  if (quorumLoss(context)) return [];
  const { fault: first, deferred = [] } = context.etcd ?? {};
  return context.members.flatMap((member): Occurrence[] => {
    const fault = dataFaultOf(member);
    if (fault && deferred.includes(member.name)) {
      const sentence = `${member.name} has no etcd member either, and can be added after ${first?.node}`;
      return wanted === 'not-rejoined'
        ? [{ severity: 'critical', node: member.name, sentence, evidence: fault.evidence }]
        : [];
    }
    if (fault?.cause !== wanted || member.name === first?.node) return [];
    const problem = wanted === 'data-lost' ? 'has lost' : 'cannot read';
    const sentence = `the etcd member on ${member.name} ${problem} its data`;
    const advice = adviceWhileJoining(member.name, context);
    return [{ severity: 'critical', node: member.name, sentence, evidence: fault.evidence, ...advice }];
  });
}

/** A new member has no data until it starts. The advice is to wait, so that nobody starts a second repair. */
function adviceWhileJoining(node: string, { etcd, observation }: DiagnosisContext): Pick<Occurrence, 'fix'> {
  if (!platformOf(observation).members.promotesLearners) return {};
  if (!etcd?.memberStates.some(({ master, state }) => master.name === node && state === 'joining')) return {};
  return {
    fix: 'A new member has already been added. Wait for it to start, and check its log if it does not.',
  };
}

const manualRepairs: Partial<Record<Cause, Pick<Occurrence, 'fix'>>> = {
  manifest: {
    fix: 'Restore /etc/kubernetes/manifests/etcd.yaml from where it was moved, or from a backup, but only if the data directory still has its data.',
  },
};

/** The fault of the only unhealthy member, if it has one of these causes. */
function memberFault({ etcd }: DiagnosisContext, causes: Cause[], runbook?: RunbookName): Occurrence[] {
  const fault = etcd?.fault;
  if (!fault || !causes.includes(fault.cause)) return [];
  const { node, sentence, signals } = fault;
  return [
    {
      severity: 'critical',
      node,
      sentence,
      evidence: signals.map(({ fact, source }) => ({ fact, source })),
      consequences: [describeFaultTolerance(etcd.memberStates)],
      ...(runbook === undefined ? manualRepairs[fault.cause] : { remedy: { runbook, target: node } }),
    },
  ];
}

function describeFaultTolerance(statuses: MemberState[]): string {
  const healthy = statuses.filter(({ state }) => state === 'healthy').length;
  const left = toleranceOf(
    statuses.filter(({ state, member }) => state !== 'absent' && !member?.learner).length,
    healthy,
  );
  const count = `${healthy} of ${statuses.length} etcd members are healthy`;
  if (left < 0) return `${count}, too few for quorum`;
  return left === 0
    ? `${count}, and one more failure causes an outage`
    : `${count}, and ${left} more can fail without an outage`;
}
