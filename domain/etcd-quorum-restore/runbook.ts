import type { Finding } from '../diagnosis/finding.ts';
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
  explains: ({ findings }) =>
    findings.some(({ code }) => code === 'MastersMoved') || mayHaveLostQuorum(findings),
  summary: summaryOfQuorumPlan,
  achieved: achievedBy,
  // It concerns the whole cluster.
  oneAfterAnother: true,
} satisfies Runbook;

/** No finding is sure of it while the last leases are still valid, or while the only member in reach answers nobody. */
function mayHaveLostQuorum(findings: Finding[]): boolean {
  const without = findings.filter(({ code }) => code === 'NodeUnreachable' || code === 'EtcdMemberUnhealthy');
  return (
    new Set(without.map(({ node }) => node)).size > 1 &&
    findings.some(({ code }) => code === 'ApiServerUnhealthy')
  );
}
