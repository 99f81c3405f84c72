import { isCause } from '../../diagnosis/causes/causes.ts';
import type { Finding } from '../../diagnosis/finding.ts';
import { defineRunbook } from '../../run/define-runbook.ts';
import { checkQuorum } from '../../run/etcd/preflight.ts';
import { decideQuorumRestore } from './decide.ts';
import { achievedBy, summaryOfQuorumPlan } from './plan/summary.ts';
import { sourceChanges } from './plan/text.ts';
import { quorumRefusals } from './refusals.ts';
import { quorumSteps } from './steps/index.ts';

/**
 * Restores etcd quorum with the least data loss: starts the old members with their existing data, or else creates a new
 * cluster from the newest remaining data. Does not need the API until it has brought it back. Requires two approvals
 * unless `policy.votes.quorumRestore` is set.
 */
export const etcdQuorumRestore = defineRunbook({
  name: 'EtcdQuorumRestore',
  title: 'Restore etcd',
  purpose: 'restores etcd with the least data loss, and by default requires a second approver',
  refusals: quorumRefusals,
  healthyRefusal: 'EtcdHasQuorum',
  decide: decideQuorumRestore,
  installation: { needsLocalEtcd: true },
  steps: quorumSteps,
  detailActivity: 'surveyEtcd',
  proposal: {
    healthCheckInput: ({ closer, ...input }, { etcd, etcdPolicy }) => ({
      ...input,
      observation: closer,
      // The health check does not wait for a second observation, because the run that it starts does.
      etcdPolicy: { ...etcdPolicy, seenForMs: 0 },
      recoveryRefuses: etcd !== undefined && checkQuorum(etcd) !== undefined,
    }),
    explainsRefusal: ({ findings }) => mayHaveLostQuorum(findings),
  },
  summary: summaryOfQuorumPlan,
  achieved: achievedBy,
  changedParameters: ({ pins: before }, { pins: after }) => sourceChanges(before, after),
  scope: 'cluster',
});

/** No finding is conclusive while the last leases are still valid, or the only reachable member is unresponsive. */
function mayHaveLostQuorum(findings: Finding[]): boolean {
  // Only the runbook's own inspection finds damaged data that etcd's log does not show.
  if (findings.some((one) => isCause(one) && one.code === 'EtcdQuorumLost' && !one.fix)) return true;
  const without = findings
    .filter(isCause)
    .filter(({ code }) => code === 'NodeUnreachable' || code === 'EtcdMemberUnhealthy');
  return (
    new Set(without.map(({ node }) => node)).size > 1 &&
    findings.some(({ code }) => code === 'ApiServerUnhealthy')
  );
}
