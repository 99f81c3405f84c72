import { quorumLostObjection } from '../etcd-recovery/guards/cluster.ts';
import type { AlsoSeen, Question, Runbook } from '../run/runbook.ts';
import { decideQuorumRestore } from './decide.ts';
import { achievedBy, summaryOfQuorumPlan } from './plan/summary.ts';
import { quorumRefusals } from './refusals.ts';
import { quorumSteps } from './steps/index.ts';

/**
 * Gives etcd a quorum again, by the way that loses least: the old members as they are, or else a new cluster from the newest data that
 * is left. It needs no API until it has brought that back. Two people must approve.
 */
export const etcdQuorumRestore = {
  name: 'EtcdQuorumRestore',
  command: 'recover',
  title: 'Restore the quorum of etcd',
  does: 'brings the quorum back by the way that loses least, with a second approver',
  refusals: quorumRefusals,
  healthy: 'EtcdHasQuorum',
  decide: decideQuorumRestore,
  steps: quorumSteps,
  newMemory: () => ({}),
  closerLook: 'surveyEtcd',
  question: ({ closer, ...asked }: Question, { etcd, etcdPolicy }: AlsoSeen) => ({
    ...asked,
    observation: closer,
    // The run that it starts sees it twice.
    etcdPolicy: { ...etcdPolicy, seenForMs: 0 },
    recoveryRefuses: etcd !== undefined && quorumLostObjection(etcd) !== undefined,
  }),
  // With two masters silent no finding is sure of the quorum.
  explains: ({ findings }) =>
    ['ApiUnreachable', 'EtcdMemberUnhealthy'].every((one) => findings.some(({ code }) => code === one)),
  summary: summaryOfQuorumPlan,
  achieved: achievedBy,
  // It concerns the whole cluster.
  oneAfterAnother: true,
} satisfies Runbook;
