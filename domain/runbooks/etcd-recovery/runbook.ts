import { isCause } from '../../diagnosis/causes/causes.ts';
import { defineRunbook } from '../../run/define-runbook.ts';
import { etcdRefusals } from '../../run/etcd/refusals.ts';
import { listOf } from '../../text.ts';
import { decideEtcdRecovery } from './decide.ts';
import { summaryOfEtcdPlan } from './plan/plan.ts';
import { etcdSteps } from './steps.ts';

/** Findings that take down all of etcd. If no runbook fixes one, the refusal explains what to do. */
const refused: readonly string[] = [
  'EtcdDataInconsistent',
  'EtcdSplit',
  'EtcdStartedEmpty',
  'EtcdDataUnreadable',
  'EtcdQuorumLost',
  'EtcdNoLeader',
];

/**
 * Replaces or repairs one etcd member that will not recover on its own, while all others are healthy. Takes a snapshot,
 * removes the member, and then adds a new one or does the minimum needed for the operator to add it.
 */
export const etcdRecovery = defineRunbook({
  name: 'EtcdRecovery',
  title: 'Recover an etcd member',
  purpose:
    'repairs or replaces one etcd member. An etcd operator may also restart the other members, one at a time',
  refusals: etcdRefusals,
  healthyRefusal: 'EtcdHealthy',
  decide: decideEtcdRecovery,
  installation: { needsLocalEtcd: true, yieldsToUpgrade: () => true },
  steps: etcdSteps,
  advice: {
    MachineNotFollowing: `${etcdRefusals.MachineNeverFollowed.nextStep} Then retry.`,
    LeaseForeign:
      'The override was set outside this run. Find out who set it, have it removed, then retry. `cpr explain lease` shows how to read the object.',
    MembershipUnclear:
      'The surviving members disagree about the member list, so the change is not repeated until they agree. Check that they can reach each other, then retry: the step first queries them for the status of the member.',
  },
  summary: summaryOfEtcdPlan,
  achieved: ({ cluster, target, pins: { deferred } }) => ({
    sentence: `Every etcd member in ${cluster} is a healthy voter again, including ${target}, and all have the same data.`,
    ...(deferred && {
      serving: true,
      owed: { what: `A member on ${listOf(deferred)}`, keptBy: 'the health check' },
    }),
  }),
  proposal: {
    healthCheckInput: (input, { etcd, etcdPolicy }) => ({
      ...input,
      observation: etcd,
      policy: etcdPolicy,
    }),
    explainsRefusal: ({ findings, etcd }) =>
      findings
        .filter(isCause)
        .some(({ code }) => refused.includes(code) || (etcd !== undefined && code === 'EtcdMemberUnhealthy')),
    // No member is changed while a temporary override has not been reverted.
    blockedBy: ['OverrideLeaseLeft'],
  },
});
