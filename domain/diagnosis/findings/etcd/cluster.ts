import { healthFact } from '../../../cluster/health-fact.ts';
import { valueOf } from '../../../cluster/reading.ts';
import { quorumOf } from '../../../cluster/topology.ts';
import { platformOf } from '../../../platform/index.ts';
import { listOf } from '../../../text.ts';
import { commandsFor, ownErrorsOf } from '../../causes/own-errors.ts';
import { explainAddressChange, isReset } from '../../configuration/machine.ts';
import type { DiagnosisContext, FindingDefinition, ObservedMember, Occurrence } from '../../definition.ts';
import { healthyComponents } from '../../overview/impact.ts';
import { failedContainerOf, isCrash, mainContainerOf } from '../../programs.ts';
import {
  alarmsOf,
  breaksQuorum,
  canRead,
  clusterFacts,
  clustersAmong,
  dataFaultEvidence,
  dataFaultOf,
  lacksLeader,
  quorumLoss,
  revisionFacts,
} from './members.ts';

/** Faults that affect the whole etcd cluster, regardless of which member reports them. */
export const etcdClusterFindings = {
  EtcdDataInconsistent: {
    headline: 'the etcd members have inconsistent data',
    breaks: 'API writes',
    find: (context) => {
      const raised = alarmsOf(context, 'CORRUPT');
      if (raised.length === 0) return undefined;
      return {
        severity: 'critical',
        sentence: 'the etcd members have inconsistent data: etcd has raised the CORRUPT alarm',
        evidence: [...raised, ...context.members.flatMap(revisionFacts)],
        consequences: ['API responses depend on which member serves the request'],
      };
    },
  },

  EtcdSplit: {
    headline: 'etcd on NODE has formed a separate cluster',
    breaks: 'etcd member',
    find: ({ members, observation }) => {
      const [largest = [], ...others] = clustersAmong(members);
      const evidence = members.flatMap(clusterFacts);
      const splits = others.flat().map(({ name }): Occurrence => ({
        severity: 'critical',
        node: name,
        // With two equal halves, there is no way to determine which is correct.
        sentence:
          largest.length > 1
            ? `the etcd member on ${name} has formed a cluster separate from the other members, and both clusters accept writes`
            : `the etcd members on ${name} and ${largest[0]?.name} are two separate clusters, and both accept writes`,
        evidence,
        consequences: ['an API server that uses this member reads and writes different data'],
      }));
      const commands = platformOf(observation).advice.stopSplitMember;
      if (!commands || largest.length < 2) return splits;
      return splits.map((one) => Object.assign(one, { commands }));
    },
  },

  /** etcd and its pods keep the masters' old addresses. A single changed address is `EtcdMemberAddressChanged`. */
  MastersMoved: {
    headline: 'the masters have new addresses, but etcd still uses the old ones',
    breaks: 'etcd',
    find: ({ members, observation }) => {
      const changes = observation.masters.map((master) => explainAddressChange(master, observation));
      const moved = members.filter(
        ({ host }, index) => changes[index] ?? (valueOf(host)?.log.addressRefused ?? 0) > 0,
      );
      if (!breaksQuorum(members, moved)) return undefined;
      const [first, ...more] = changes.filter((change) => change !== undefined);
      if (first)
        return {
          severity: 'critical',
          ...first,
          ...(more.length === 0 && {
            headline: 'the master has a new address, but etcd still uses the old one',
          }),
          sentence: [first, ...more].map(({ sentence }) => sentence).join('; '),
          evidence: [first, ...more].flatMap(({ evidence }) => evidence),
        };
      return {
        severity: 'critical',
        sentence: `${listOf(moved.map(({ name }) => name))} have new addresses, so etcd cannot start there: it is configured for the old addresses`,
        ...(moved.length === 1 && {
          headline: 'the master has a new address, but etcd still uses the old one',
          sentence: `${moved[0]?.name} has a new address, so etcd cannot start: it is configured for the old address`,
        }),
        evidence: moved.map(({ name, host }) => ({
          fact: `etcd on ${name} logs: 'expected … IP to be <new>, got <old>'`,
          source: host?.source ?? '',
        })),
      };
    },
  },

  /** From the etcd operator's log: a master has a new address or is off. Inspecting the master often shows which. */
  EtcdAddressesUnreached: {
    headline: 'etcd member addresses are unreachable',
    find: ({ members, etcd, observation: { platform, origin } }) => {
      const unreached = valueOf(platform.unreached) ?? [];
      const gone = unreached.filter(({ because }) => because.includes('no route to host'));
      // If all members are healthy, the log line is stale. An unreachable master is a separate finding.
      const mayBeUnhealthy = members.some(({ health }) =>
        health.known ? !health.value.healthy : origin === 'must-gather',
      );
      if (gone.length === 0 || !mayBeUnhealthy || etcd?.fault?.cause === 'address-changed') return undefined;
      return {
        severity: 'critical',
        sentence: `the etcd operator has no route to the etcd members at ${listOf(gone.map(({ address }) => address))}: their masters have new addresses or are powered off`,
        evidence: gone.map(({ address, because, times }) => ({
          fact: `etcd operator log: ${address}: ${because}, ${times} times`,
          source: platform.unreached?.source ?? '',
        })),
      };
    },
  },

  /** If the other members still serve the original cluster, `EtcdSplit` is reported instead. */
  EtcdStartedEmpty: {
    headline: 'etcd has lost its data and started an empty cluster',
    breaks: 'etcd',
    find: ({ members, observation }) => {
      const empty = observation.masters.filter(({ member }) => member?.isEmpty);
      const names = empty.map(({ name }) => name);
      if (empty.length === 0 || members.some((one) => canRead(one) && !names.includes(one.name)))
        return undefined;
      return {
        severity: 'critical',
        sentence: `etcd on ${listOf(names)} has lost its data and started an empty cluster, and no member serves the real one`,
        evidence: empty.map(({ name, member }) => ({
          fact: `etcd on ${name} lists only itself, and has neither kubeadm-config nor kubeadm's ClusterRoleBindings`,
          source: member?.members.source ?? '',
        })),
        consequences: ['the API rejects most credentials and has no workloads'],
        doesNotExplain: ['EtcdMemberUnhealthy'],
        remedy: { runbook: 'EtcdQuorumRestore', target: observation.cluster },
        repairFirst: true,
      };
    },
  },

  EtcdDataUnreadable: {
    headline: 'most etcd members cannot read their data',
    breaks: 'etcd',
    find: ({ members, observation }) => {
      const broken = members.filter(dataFaultOf);
      // During a restore, masters that have not joined yet have no data, but they are not voting members either.
      if (!breaksQuorum(members, broken) || members.some(canRead)) return undefined;
      const names = listOf(broken.map(({ name }) => name));
      return {
        severity: 'critical',
        sentence: `the etcd data on ${names} is missing or unreadable, and quorum requires ${quorumOf(members.length)} of ${members.length} members`,
        ...(members.length === 1 && {
          headline: 'etcd cannot read its data',
          sentence: `the data of the only etcd member, on ${names}, is missing or unreadable`,
        }),
        evidence: dataFaultEvidence(broken),
        remedy: { runbook: 'EtcdQuorumRestore', target: observation.cluster },
        repairFirst: true,
        working: healthyComponents(observation, 'etcd'),
      };
    },
  },

  EtcdQuorumLost: {
    headline: 'etcd has lost quorum',
    breaks: 'etcd',
    symptomOf: 'etcd',
    find: (context) => {
      const down = quorumLoss(context);
      if (!down) return undefined;
      const { members, observation } = context;
      const left = members.length - down.length;
      return {
        severity: 'critical',
        sentence: describeQuorumLoss(members, down),
        ...(members.length === 1 && describeOnlyMember(members[0]!)),
        evidence: [
          ...members.map(({ name, health }) => healthFact(`etcd on ${name}`, health)),
          ...dataFaultEvidence(down),
        ],
        failedOn: { nodes: startable(down, context), needed: quorumOf(members.length) - left },
        errors: observation.masters.flatMap((master) =>
          down.some(({ name }) => name === master.name)
            ? ownErrorsOf(master, 'etcd', observation).slice(0, 1)
            : [],
        ),
        ...(awaitedStart(down, context) ?? remedyForQuorum(down, context)),
        working: healthyComponents(observation, 'etcd'),
      };
    },
  },

  /** Members run but cannot elect a leader, due to the network or a disk. A normal election takes about a second. */
  EtcdNoLeader: {
    headline: 'etcd has no leader',
    breaks: 'etcd',
    symptomOf: 'etcd',
    find: ({ members, observation }) => {
      const leaderless = members.filter(lacksLeader);
      if (leaderless.length < quorumOf(members.length) || members.some(canRead)) return undefined;
      return {
        severity: 'critical',
        sentence: `the etcd members on ${listOf(leaderless.map(({ name }) => name))} are running but have no leader: they cannot reach each other in time`,
        ...(members.length === 1 && {
          sentence: `the etcd member on ${members[0]?.name} is running but has not become the leader`,
        }),
        evidence: leaderless.flatMap(revisionFacts),
        working: healthyComponents(observation, 'etcd'),
      };
    },
  },
} satisfies Record<string, FindingDefinition>;

/** The members that are not running, and have the data to start again. */
function startable(down: ObservedMember[], { observation }: DiagnosisContext): string[] {
  return observation.masters
    .filter((master) => !mainContainerOf(master, 'etcd')?.running || failedContainerOf(master, 'etcd'))
    .filter((master) => !isReset(master) && !valueOf(master.kubelet)?.etcdWouldStartEmpty)
    .map(({ name }) => name)
    .filter((name) => down.some((member) => member.name === name && !dataFaultOf(member)));
}

/** The runbook refuses to restore while a quorum of members has its data and its manifest. */
function remedyForQuorum(
  down: ObservedMember[],
  { members, observation }: DiagnosisContext,
): Partial<Occurrence> {
  const intact = down.filter(
    (member) => valueOf(member.host)?.manifest.state === 'present' && !dataFaultOf(member),
  );
  const lost = down.filter((member) => !intact.includes(member));
  if (breaksQuorum(members, lost))
    return { remedy: { runbook: 'EtcdQuorumRestore', target: observation.cluster }, repairFirst: true };
  const master = observation.masters.find(({ name }) => name === intact[0]?.name);
  return { commands: commandsFor(master, 'etcd'), commandsOn: listOf(intact.map(({ name }) => name)) };
}

/** Advises restarting the kubelet, instead of a restore, if the members have their data but were never started. */
function awaitedStart(down: ObservedMember[], context: DiagnosisContext): Partial<Occurrence> | undefined {
  const { observation } = context;
  const names = startable(
    down.filter(({ host }) => valueOf(host)?.manifest.state === 'present'),
    context,
  );
  const waiting = observation.masters.filter((master) => {
    const exit = mainContainerOf(master, 'etcd')?.lastExit;
    const hasCrashed = exit && isCrash(exit) && exit.code !== 137;
    return names.includes(master.name) && valueOf(master.programs)?.containers && !hasCrashed;
  });
  if (waiting.length < down.length || !platformOf(observation).members.apiServerUsesLocalMember)
    return undefined;
  return {
    sentence: `on ${listOf(names)}, etcd is not running, but nothing shows that its data is damaged. Do not remove it`,
    fix: 'A kubelet can wait minutes for an API server that has no etcd. Stop that API server, and restart the kubelet.',
    commands: [
      'sudo crictl stop $(sudo crictl ps -q --name kube-apiserver)',
      'sudo systemctl restart kubelet',
    ],
    commandsOn: listOf(names),
  };
}

/**
 * Describes an outage of the only master's member. A member that is alone in its member list elects itself at once, so
 * one without a leader probably lists another voter.
 */
function describeOnlyMember({ name, health }: ObservedMember): { headline: string; sentence: string } {
  if (!valueOf(health)?.detail.includes('RAFT NO LEADER'))
    return {
      headline: 'etcd is down',
      sentence: `the only etcd member, on ${name}, is down. Do not remove its data`,
    };
  return {
    headline: 'etcd has lost quorum',
    sentence: `etcd on ${name} runs but has no quorum, so its member list probably has a voter that no longer exists, such as that of a deleted master. Do not remove its data`,
  };
}

function describeQuorumLoss(members: ObservedMember[], down: ObservedMember[]): string {
  const left = members.length - down.length;
  const survivors = left === 0 ? 'no etcd member' : `only ${left} of ${members.length} etcd members`;
  const verb = left > 1 ? 'are' : 'is';
  const state = down.every(({ health }) => health.known) ? 'down' : 'down or unreachable';
  const nodes = listOf(down.map(({ name }) => name));
  return `${survivors} ${verb} left, and quorum requires ${quorumOf(members.length)}: etcd is ${state} on ${nodes}. Do not remove anything, and do not restart anything that is still running`;
}
