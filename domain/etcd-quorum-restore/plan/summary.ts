import type { Achieved, PlanSummary } from '../../run/runbook.ts';
import { listOf } from '../../text.ts';
import {
  endsHealthy,
  guardWorkflowId,
  joining,
  membersAtEnd,
  type QuorumPlan,
  remainingAlarms,
  withoutMember,
} from './pins.ts';
import { afterRestoreAdvice, confirmations, lossText, sourceText, warnings } from './words.ts';

export function summaryOfQuorumPlan({ because, pins }: QuorumPlan): Omit<PlanSummary, 'steps'> {
  const common = {
    title: 'etcd had lost its quorum',
    problem: `etcd has lost its quorum, and the API is down. ${because}`,
    impact: [lossText(pins), ...confirmations(pins), ...warnings(pins)].join(' '),
    success:
      'Healed when every API server lists what etcd holds, controllers act, and the members are one cluster.',
  };
  const members = listOf(membersAtEnd(pins));
  if (!pins.restore)
    return {
      ...common,
      plan: `Start the members on ${members} with the data that they have.`,
      done: `The members on ${members} were started as they were.`,
      afterwards: 'Find out why they were stopped.',
    };
  const source = sourceText(pins.restore.source);
  const others = joining(pins).length > 0 ? ` Then the operator adds ${listOf(joining(pins))}.` : '';
  return {
    ...common,
    plan: `Move the old data into quarantine, and start a new cluster from ${source}.${others}`,
    done: `Old data moved into quarantine, and a new cluster restored from ${source}.`,
    afterwards: `Take a backup. Recreate what the report lists as lost, and delete the quarantines when nobody needs them. ${afterRestoreAdvice}`,
  };
}

export function achievedBy({ cluster, pins }: QuorumPlan): Achieved {
  const sentence = `etcd of ${cluster} has a quorum again, on ${listOf(membersAtEnd(pins))}. ${lossText(pins)}`;
  const missing = withoutMember(pins);
  if (endsHealthy(pins)) return { sentence };
  if (missing.length === 0) {
    const what =
      remainingAlarms(pins).length > 0
        ? `Clearing the ${listOf(remainingAlarms(pins))} alarm`
        : `A client certificate for the kubelet on ${listOf(pins.unauthenticated ?? [])}`;
    return { sentence, serving: true, owed: { what, keptBy: 'the health check' } };
  }
  const what = `A member on ${listOf(missing)}: until then etcd survives no failure`;
  const [keptBy, handOver] = pins.restore
    ? [
        `workflow ${guardWorkflowId(cluster, pins.runId)}`,
        pins.silent.length === 0
          ? 'Each master joins once its kubelet has a client certificate.'
          : 'Replace each silent master, or switch it on while a worker runs, one at a time: the guard moves its old data into quarantine and has it added.',
      ]
    : ['the health check', `"cpr recover ${cluster}" replaces that member, once its master answers.`];
  return { sentence, serving: true, owed: { what, keptBy }, handOver };
}
