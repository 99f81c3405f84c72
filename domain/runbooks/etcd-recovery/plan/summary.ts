import type { FaultKind } from '../../../cluster/etcd/assessment/fault.ts';
import { recoveryOn } from '../platforms.ts';
import type { EtcdPlan } from './parameters.ts';

export function summaryOfEtcdPlan({ target, because, steps, residualRisk, pins }: EtcdPlan) {
  const { cause } = pins;
  const { plan, done } = recoveryOn(pins).describe(pins);
  const rolls = steps.some(({ id }) => id === 'await-rollout');
  return {
    title: `etcd on ${target} ${faults[cause]}`,
    // Drops the last sentence, which describes the plan.
    problem: because.replace(/(?<=\.) [^.]*\.$/, ''),
    plan,
    done,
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

const faults: Record<FaultKind, string> = {
  'address-changed': 'had an old address',
  'data-lost': 'lost its data',
  'data-corrupt': 'had corrupt data',
  certificate: 'had unusable certificates',
  manifest: 'had an unusable manifest',
  'not-rejoined': 'had not rejoined the cluster',
};
