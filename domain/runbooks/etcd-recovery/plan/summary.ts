import type { FaultKind } from '../../../cluster/etcd/assessment/fault.ts';
import { addsMember } from '../../../platform/index.ts';
import type { EtcdPlan } from './parameters.ts';
import { type Strategy } from './strategy.ts';

export function summaryOfEtcdPlan({ target, because, steps, residualRisk, pins }: EtcdPlan) {
  const { cause, strategy } = pins;
  const removes = steps.some(({ id }) => id === 'remove-member');
  const rolls = steps.some(({ id }) => id === 'await-rollout');
  return {
    title: `etcd on ${target} ${faults[cause]}`,
    // Drops the last sentence, which describes the plan.
    problem: because.replace(/(?<=\.) [^.]*\.$/, ''),
    ...(addsMember(pins)
      ? describeJoin(removes)
      : descriptions[strategy === 'replace' && !removes ? 'add' : strategy]),
    impact: [
      ...residualRisk.filter((risk) => risk.startsWith('Until ')),
      ...(rolls ? ['The operator restarts etcd on the masters, one at a time.'] : []),
    ].join(' '),
    success: `Recovered when all ${pins.survivors.length + 1} members are healthy and have the same data.`,
    afterwards:
      cause === 'address-changed'
        ? 'Find out why the address changed, and what still uses the old address.'
        : 'Find the root cause of the member failure, or it will recur.',
  };
}

function describeJoin(removes: boolean): { plan: string; done: string } {
  return {
    plan: `Take a snapshot, stop etcd, ${removes ? 'remove the member, ' : ''}and add a new member.`,
    done: `Snapshot taken, ${removes ? 'member removed, ' : ''}new member added.`,
  };
}

const faults: Record<FaultKind, string> = {
  'address-changed': 'had an old address',
  'data-lost': 'lost its data',
  'data-corrupt': 'had corrupt data',
  certificate: 'had unusable certificates',
  manifest: 'had an unusable manifest',
  'not-rejoined': 'had not rejoined the cluster',
};

/** `add`: a replacement whose old member is already gone. */
const descriptions: Record<Strategy | 'add', { plan: string; done: string }> = {
  add: {
    plan: 'Take a snapshot and have the operator add a new member.',
    done: 'Snapshot taken, new member added by the operator.',
  },
  replace: {
    plan: 'Take a snapshot, remove the member, and have the operator add a new one.',
    done: 'Snapshot taken, member removed, new member added by the operator.',
  },
  'in-place': {
    plan: "Take a snapshot and update the member's address, keeping its data. The platform vendor does not document this procedure.",
    done: 'Snapshot taken, member address updated.',
  },
  rewrite: {
    plan: "Take a snapshot and have the operator rewrite the member's files. The data is kept.",
    done: 'Snapshot taken, member files rewritten by the operator.',
  },
};
