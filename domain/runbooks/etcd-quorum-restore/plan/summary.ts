import { toleranceOf } from '../../../cluster/topology.ts';
import { replaceCommand } from '../../../run/choices/replace.ts';
import type { PlanResult, PlanSummary } from '../../../run/runbook.ts';
import { listOf } from '../../../text.ts';
import { restoreOn } from '../platforms.ts';
import {
  endsHealthy,
  guardWorkflowId,
  joining,
  masterCount,
  membersAtEnd,
  type QuorumPlan,
  remainingAlarms,
  withoutMember,
} from './parameters.ts';
import { confirmations, downtime, lossText, sourceText, warnings } from './text.ts';

const severalMasters = {
  title: 'etcd lost quorum',
  problem: 'etcd has lost quorum, and the API is down.',
  success:
    'Recovered when every API server matches etcd, controllers are working, and the members form one cluster.',
  result: 'has regained quorum',
};

const singleMaster: typeof severalMasters = {
  title: 'etcd was down',
  problem: 'etcd and the API are down.',
  success: 'Recovered when the API server matches etcd and controllers are working.',
  result: 'is running again',
};

function wordingFor(params: QuorumPlan['pins']): typeof severalMasters {
  return masterCount(params) === 1 ? singleMaster : severalMasters;
}

export function summaryOfQuorumPlan({ because, pins: params }: QuorumPlan): Omit<PlanSummary, 'steps'> {
  const { title, problem, success } = wordingFor(params);
  const common = {
    title,
    problem: `${problem} ${because}`,
    impact: [lossText(params), ...downtime(params), ...confirmations(params), ...warnings(params)].join(' '),
    success,
  };
  const members = listOf(membersAtEnd(params));
  if (!params.restore)
    return {
      ...common,
      plan: `Start etcd on ${members} with the existing data.`,
      done: `Started etcd on ${members} with the existing data.`,
      afterwards: 'Find out why etcd was stopped.',
    };
  const source = sourceText(params.restore.source);
  const others =
    joining(params).length > 0 ? ` Then ${restoreOn(params).describeJoin(listOf(joining(params)))}.` : '';
  return {
    ...common,
    restorePoint: params.restore.source.until,
    plan: `Quarantine the old data and start a new cluster from ${source}.${others}`,
    done: `Old data quarantined, new cluster restored from ${source}.`,
    afterwards: `Take a backup. Recreate what the report lists as lost, and delete the quarantine directories when they are no longer needed. ${restoreOn(params).afterwards}`,
  };
}

export function achievedBy({ cluster, pins: params }: QuorumPlan): PlanResult {
  const sentence = `etcd in ${cluster} ${wordingFor(params).result} on ${listOf(membersAtEnd(params))}. ${lossText(params)}`;
  const missing = withoutMember(params);
  if (endsHealthy(params)) return { sentence };
  if (missing.length === 0) {
    const what =
      remainingAlarms(params).length > 0
        ? `Clearing the ${listOf(remainingAlarms(params))} alarm`
        : `A client certificate for the kubelet on ${listOf(params.unauthenticated ?? [])}`;
    return { sentence, serving: true, owed: { what, keptBy: 'the health check' } };
  }
  const healthy = membersAtEnd(params).length;
  const tolerates =
    toleranceOf(params.restore ? healthy : masterCount(params), healthy) > 0
      ? 'tolerates fewer failures'
      : 'cannot tolerate any failure';
  const what = `A member on ${listOf(missing)}: until it joins, etcd ${tolerates}`;
  const [keptBy, nextStep] = params.restore
    ? [
        `workflow ${guardWorkflowId(cluster, params.runId)}`,
        params.silent.length === 0
          ? 'Each master joins once its kubelet has a client certificate.'
          : `If ${params.silent[0]} is gone for good, replace it: \`${replaceCommand(cluster, params.silent[0]!)}\`. Otherwise, power it on while a cpr worker is running, one master at a time. The fencing workflow quarantines its old data and lets it rejoin.`,
      ]
    : ['the health check', `"cpr recover ${cluster}" replaces that member once its master is reachable.`];
  return { sentence, serving: true, owed: { what, keptBy }, handOver: nextStep };
}
