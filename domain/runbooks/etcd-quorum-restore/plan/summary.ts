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

function wordingFor(pins: QuorumPlan['pins']): typeof severalMasters {
  return masterCount(pins) === 1 ? singleMaster : severalMasters;
}

export function summaryOfQuorumPlan({ because, pins }: QuorumPlan): Omit<PlanSummary, 'steps'> {
  const { title, problem, success } = wordingFor(pins);
  const common = {
    title,
    problem: `${problem} ${because}`,
    impact: [lossText(pins), ...downtime(pins), ...confirmations(pins), ...warnings(pins)].join(' '),
    success,
  };
  const members = listOf(membersAtEnd(pins));
  if (!pins.restore)
    return {
      ...common,
      plan: `Start etcd on ${members} with the existing data.`,
      done: `Started etcd on ${members} with the existing data.`,
      afterwards: 'Find out why etcd was stopped.',
    };
  const source = sourceText(pins.restore.source);
  const others =
    joining(pins).length > 0 ? ` Then ${restoreOn(pins).describeJoin(listOf(joining(pins)))}.` : '';
  return {
    ...common,
    restorePoint: pins.restore.source.until,
    plan: `Quarantine the old data and start a new cluster from ${source}.${others}`,
    done: `Old data quarantined, new cluster restored from ${source}.`,
    afterwards: `Take a backup. Recreate what the report lists as lost, and delete the quarantine directories when they are no longer needed. ${restoreOn(pins).afterwards}`,
  };
}

export function achievedBy({ cluster, pins }: QuorumPlan): PlanResult {
  const sentence = `etcd in ${cluster} ${wordingFor(pins).result} on ${listOf(membersAtEnd(pins))}. ${lossText(pins)}`;
  const missing = withoutMember(pins);
  if (endsHealthy(pins)) return { sentence };
  if (missing.length === 0) {
    const what =
      remainingAlarms(pins).length > 0
        ? `Clearing the ${listOf(remainingAlarms(pins))} alarm`
        : `A client certificate for the kubelet on ${listOf(pins.unauthenticated ?? [])}`;
    return { sentence, serving: true, owed: { what, keptBy: 'the health check' } };
  }
  const healthy = membersAtEnd(pins).length;
  const tolerates =
    toleranceOf(pins.restore ? healthy : masterCount(pins), healthy) > 0
      ? 'tolerates fewer failures'
      : 'cannot tolerate any failure';
  const what = `A member on ${listOf(missing)}: until it joins, etcd ${tolerates}`;
  const [keptBy, nextStep] = pins.restore
    ? [
        `workflow ${guardWorkflowId(cluster, pins.runId)}`,
        pins.silent.length === 0
          ? 'Each master joins once its kubelet has a client certificate.'
          : `If ${pins.silent[0]} is gone for good, replace it: \`${replaceCommand(cluster, pins.silent[0]!)}\`. Otherwise, power it on while a cpr worker is running, one master at a time. The fencing workflow quarantines its old data and lets it rejoin.`,
      ]
    : ['the health check', `"cpr recover ${cluster}" replaces that member once its master is reachable.`];
  return { sentence, serving: true, owed: { what, keptBy }, handOver: nextStep };
}
