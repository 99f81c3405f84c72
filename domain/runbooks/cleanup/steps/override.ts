import { overrideAnnotation, pointer } from '../../../overrides/annotation.ts';
import type { LeftoverOverride } from '../../../overrides/leftovers.ts';
import { overrideTargets } from '../../../overrides/override.ts';
import { excerpt } from '../../../text.ts';
import type { CleanupStep } from '../context.ts';
import type { CleanupParameters } from '../parameters.ts';

export const revertOverride: CleanupStep = {
  id: 'lease',
  each: ({ pins }) => pins.leases.map(({ lease }) => lease.target),
  title: (_, target) => `Revert the override ${target}`,
  text: ({ cluster, pins }, name) => {
    const { lease, back } = findOverride(pins, name)!;
    const { target, id, owner, deadline } = lease;
    const { object, parent, key, value, meaning } = overrideTargets[target];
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
          what: `annotation ${overrideAnnotation} on the same object`,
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
  run: async (context, target) => {
    const left = findOverride(context.plan.pins, target);
    if (!left) throw context.fail(`the plan has no override for ${target}`);
    const { changed, keyRemains, sentence, evidence } = await context.restoreLease(left.lease);
    if (!keyRemains) return { changed, sentence };
    throw context.fail([sentence, ...evidence].join('; '), 'LeaseForeign');
  },
};

function findOverride({ leases }: CleanupParameters, target: string): LeftoverOverride | undefined {
  return leases.find(({ lease }) => lease.target === target);
}
