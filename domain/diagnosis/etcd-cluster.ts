import { quorumOf } from '../cluster/etcd/assessment/quorum.ts';
import { healthFact } from '../cluster/health-fact.ts';
import { valueOf } from '../cluster/reading.ts';
import { listOf } from '../text.ts';
import { workingBeside } from './at-a-glance.ts';
import type { Entry, Found } from './entry.ts';
import {
  alarmsOf,
  canRead,
  clusterFacts,
  clustersAmong,
  dataFaultOf,
  factsOfData,
  isTooFew,
  lacksLeader,
  quorumLoss,
  revisionFacts,
} from './members.ts';

/** What stops etcd as a whole, whichever member shows it. */
export const etcdClusterFindings = {
  EtcdDataInconsistent: {
    headline: 'the members of etcd hold different data',
    find: (looks) => {
      const raised = alarmsOf(looks, 'CORRUPT');
      if (raised.length === 0) return [];
      return [
        {
          severity: 'critical',
          sentence: 'the members of etcd do not hold the same data: it has raised the alarm CORRUPT',
          evidence: [...raised, ...looks.members.flatMap(revisionFacts)],
          consequences: ['what the API answers depends on the member that is asked'],
        },
      ];
    },
  },

  EtcdSplit: {
    headline: 'NODE has an etcd of its own',
    find: ({ members }) => {
      const [largest = [], ...others] = clustersAmong(members);
      const evidence = members.flatMap(clusterFacts);
      return others.flat().map(({ name }): Found => ({
        severity: 'critical',
        node: name,
        // Of two halves that are equal nobody can say which is the right one.
        sentence:
          largest.length > 1
            ? `the etcd member on ${name} does not belong to the cluster of the others: it has formed one of its own, and both take writes`
            : `the etcd members on ${name} and ${largest[0]?.name} are two separate clusters, and both take writes`,
        evidence,
        consequences: ['an API server that asks it reads and writes other data'],
      }));
    },
  },

  /** etcd and its pods keep the addresses that their masters had. One that moves alone is `EtcdMemberAddressChanged`. */
  MastersMoved: {
    headline: 'the masters have new addresses, and etcd still uses the old ones',
    find: ({ members }) => {
      const moved = members.filter(({ host }) => ((host && valueOf(host)?.log.addressRefused) ?? 0) > 0);
      if (!isTooFew(members, moved)) return [];
      return [
        {
          severity: 'critical',
          sentence: `${listOf(moved.map(({ name }) => name))} have new addresses, so their etcd does not start: it is set up for the old ones`,
          evidence: moved.map(({ name, host }) => ({
            fact: `etcd on ${name} says: 'expected … IP to be <new>, got <old>'`,
            source: host?.source ?? '',
          })),
        },
      ];
    },
  },

  /** What the etcd operator says in its log: a master has moved, or is off. Often a look at the master shows which. */
  EtcdAddressesUnreached: {
    headline: 'nothing answers where members of etcd should be',
    causedBy: ['MastersMoved'],
    find: ({ members, etcd, observation: { platform, origin } }) => {
      const unreached = (platform.unreached && valueOf(platform.unreached)) ?? [];
      const gone = unreached.filter(({ because }) => because.includes('no route to host'));
      // An old line of the log, if all members are well. And a master that nobody reaches is a finding of its own.
      const isOpen = members.some(({ health }) =>
        health.known ? !health.value.healthy : origin === 'must-gather',
      );
      if (gone.length === 0 || !isOpen || etcd?.fault?.cause === 'address-changed') return [];
      return [
        {
          severity: 'critical',
          sentence: `the etcd operator finds no route to ${listOf(gone.map(({ address }) => address))}, where members of etcd should be: their masters have new addresses, or are off`,
          evidence: gone.map(({ address, because, times }) => ({
            fact: `log of the etcd operator: ${address}: ${because}, ${times} times`,
            source: platform.unreached?.source ?? '',
          })),
        },
      ];
    },
  },

  EtcdDataUnreadable: {
    headline: 'most members of etcd cannot read their data',
    find: ({ members, observation }) => {
      const broken = members.filter(dataFaultOf);
      // During a restore, masters that have yet to join have no data, and are no voters either.
      if (!isTooFew(members, broken) || members.some(canRead)) return [];
      const names = listOf(broken.map(({ name }) => name));
      return [
        {
          severity: 'critical',
          sentence: `the data of etcd on ${names} is gone or cannot be read, and ${quorumOf(members.length)} of ${members.length} members are needed`,
          evidence: factsOfData(broken),
          remedy: { runbook: 'EtcdQuorumRestore', target: observation.cluster },
          repairFirst: true,
          working: workingBeside(observation, 'etcd'),
        },
      ];
    },
  },

  EtcdQuorumLost: {
    headline: 'etcd has lost its quorum',
    causedBy: ['MastersMoved', 'EtcdDataUnreadable'],
    find: (looks) => {
      const down = quorumLoss(looks);
      if (!down) return [];
      const { members, observation } = looks;
      const left = members.length - down.length;
      const isSeen = down.every(({ health }) => health.known);
      return [
        {
          severity: 'critical',
          sentence: `${left === 0 ? 'no member' : `only ${left} of ${members.length} members`} of etcd ${left > 1 ? 'are' : 'is'} left, and ${quorumOf(members.length)} are needed: etcd is down${isSeen ? '' : ', or out of reach,'} on ${listOf(down.map(({ name }) => name))}. Remove nothing, and restart nothing that still runs`,
          evidence: [
            ...members.map(({ name, health }) => healthFact(`etcd on ${name}`, health)),
            ...factsOfData(down),
          ],
          remedy: { runbook: 'EtcdQuorumRestore', target: observation.cluster },
          repairFirst: true,
          working: workingBeside(observation, 'etcd'),
        },
      ];
    },
  },

  /** All run, and they cannot agree: the network between them, or a disk. During an election this lasts a second. */
  EtcdNoLeader: {
    headline: 'etcd has no leader',
    causedBy: ['EtcdDataUnreadable', 'EtcdQuorumLost', 'EtcdDiskSlow'],
    find: ({ members, observation }) => {
      const leaderless = members.filter(lacksLeader);
      if (leaderless.length < quorumOf(members.length) || members.some(canRead)) return [];
      return [
        {
          severity: 'critical',
          sentence: `the members of etcd run on ${listOf(leaderless.map(({ name }) => name))}, and have no leader: they do not reach each other in time`,
          evidence: leaderless.flatMap(revisionFacts),
          working: workingBeside(observation, 'etcd'),
        },
      ];
    },
  },
} satisfies Record<string, Entry>;
