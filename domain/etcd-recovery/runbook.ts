import type { AlsoSeen, Question, Runbook } from '../run/runbook.ts';
import { decideEtcdRecovery } from './decide.ts';
import type { EtcdPlan } from './plan/pins.ts';
import { summaryOfEtcdPlan } from './plan/summary.ts';
import { etcdRefusals } from './refusals.ts';
import { etcdSteps } from './steps/index.ts';

/** What stops etcd as a whole. Where no runbook mends it, the refusal says what to do. */
const refused: readonly string[] = [
  'EtcdDataInconsistent',
  'EtcdSplit',
  'EtcdDataUnreadable',
  'EtcdQuorumLost',
  'EtcdNoLeader',
];

/**
 * Replaces or mends one etcd member that will not recover by itself, while all others are healthy. It takes a snapshot first,
 * then removes the member, and then does as little as possible to have the operator add a new one.
 */
export const etcdRecovery = {
  name: 'EtcdRecovery',
  command: 'recover',
  title: 'Recover an etcd member',
  does: 'repairs this member, or replaces it. Meanwhile the operator may restart the others, one after another',
  refusals: etcdRefusals,
  healthy: 'EtcdHealthy',
  decide: decideEtcdRecovery,
  steps: etcdSteps,
  advice: {
    MachineNotFollowing: `${etcdRefusals.MachineNeverFollowed.handOver} Then retry.`,
    LeaseForeign:
      'Somebody else has set the override: ask who, have it removed, then retry. `cpr explain lease` shows how to read the object.',
    MembershipUnclear:
      'The survivors do not agree about the members, so nothing is repeated until they do. See whether they reach each other, then retry: the step first asks them what happened to the member.',
  },
  summary: summaryOfEtcdPlan,
  achieved: ({ cluster, target }: EtcdPlan) => ({
    sentence: `Every member of etcd on ${cluster} is a healthy voter, the one on ${target} again, and all hold the same data.`,
  }),
  question: (asked: Question, { etcd, etcdPolicy }: AlsoSeen) => ({
    ...asked,
    observation: etcd,
    policy: etcdPolicy,
  }),
  explains: ({ findings, etcd }) =>
    findings.some(
      ({ code }) => refused.includes(code) || (etcd !== undefined && code === 'EtcdMemberUnhealthy'),
    ),
  // No member is touched while a lent setting is not put back.
  notBeside: ['OverrideLeaseLeft'],
} satisfies Runbook;
