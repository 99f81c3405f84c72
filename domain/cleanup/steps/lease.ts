import { leaseTargets } from '../../lease/lease.ts';
import type { LeftLease } from '../../lease/left.ts';
import { leaseAnnotation, pointer } from '../../lease/note.ts';
import { excerpt } from '../../text.ts';
import type { CleanupPins } from '../pins.ts';
import type { CleanupStep } from '../stage.ts';

export const putBackLease: CleanupStep = {
  id: 'lease',
  each: ({ pins }) => pins.leases.map(({ lease }) => lease.target),
  title: (_, target) => `Revert the override ${target}`,
  text: ({ cluster, pins }, name) => {
    const { lease, back } = leaseNamed(pins, name)!;
    const { target, id, owner, deadline } = lease;
    const { object, parent, key, value, meaning } = leaseTargets[target];
    const holder = `${excerpt(owner.workflow, 120)} (run ${excerpt(owner.run, 60)})`;
    return {
      sentence: `Revert the override of ${key} that a run left on ${cluster}`,
      target: cluster,
      changes: [
        {
          what: `${pointer([...parent, key])} of ${object}`,
          from: `${value}, overridden by ${holder} until ${excerpt(deadline)}`,
          to: `the state before the override: ${back}`,
        },
        {
          what: `annotation ${leaseAnnotation} on the same object`,
          from: `record of override ${excerpt(id, 60)}`,
          to: 'removed',
        },
      ],
      undo: 'not needed: the step only restores the previous state',
      proof: 'the key and the override annotation are absent',
      skipMeans: `the override stays in place: ${meaning}`,
    };
  },
  /** Reverts only the approved override. A value set by another override or manually is left unchanged. */
  act: async (stage, target) => {
    const left = leaseNamed(stage.plan.pins, target);
    if (!left) throw stage.fail(`the plan has no override for ${target}`);
    const { changed, keyRemains, sentence, evidence } = await stage.restoreLease(left.lease);
    if (!keyRemains) return { changed, sentence };
    throw stage.fail([sentence, ...evidence].join('; '), 'LeaseForeign');
  },
};

function leaseNamed({ leases }: CleanupPins, target: string): LeftLease | undefined {
  return leases.find(({ lease }) => lease.target === target);
}
