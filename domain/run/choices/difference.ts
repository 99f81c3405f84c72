import { fieldsOf } from '../../approvals/input.ts';
import type { Difference } from '../../cluster/host/differences.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';

/** What a person has decided about the differences in a diagnosis, by their IDs. */
export interface DifferenceChoices {
  /** These are never reverted. */
  keep?: string[];
  /** Exactly these are reverted, whatever the diagnosis blames and whatever their consequences are. */
  revert?: string[];
}

const choices = ['keep', 'revert'] as const;

/** Returns why the input is invalid, or undefined. `label` formats a field name the way the user entered it. */
export function validateDifferenceChoices(
  input: unknown,
  label: (field: string) => string,
): string | undefined {
  const fields = fieldsOf(input);
  if (!fields) return 'the choice of differences must be an object';
  for (const [field, ids] of Object.entries(fields)) {
    if (!choices.some((choice) => choice === field)) return `unknown option ${label(field.slice(0, 40))}`;
    const isList = Array.isArray(ids) && ids.length > 0 && ids.length <= 100;
    if (!isList || !ids.every((id) => typeof id === 'string' && /^[\da-f]{8}$/.test(id)))
      return `${label(field)} must list the IDs of differences, which have eight hexadecimal digits`;
  }
  const { keep, revert }: DifferenceChoices = fields;
  const both = keep?.find((id) => revert?.includes(id));
  return both && `${both} cannot be in both ${label('keep')} and ${label('revert')}`;
}

/** Marks the chosen differences, so that the diagnosis and the plan follow the choice. */
export function withChoices(observation: Observation, chosen: DifferenceChoices | undefined): Observation {
  if (!chosen) return observation;
  const mark = (difference: Difference): Difference => {
    const choice = choices.find((one) => chosen[one]?.includes(difference.id));
    return choice ? { ...difference, choice } : difference;
  };
  const markAll = ({ differences, ...master }: MasterObservation): MasterObservation => {
    if (!differences?.known) return master;
    const value = { ...differences.value, items: differences.value.items.map(mark) };
    return { ...master, differences: { ...differences, value } };
  };
  return { ...observation, masters: observation.masters.map(markAll) };
}

/**
 * Returns the chosen IDs that match no difference. If a mistyped ID were ignored, the difference that the user meant to
 * keep could be reverted.
 */
export function unknownChoices(
  { masters }: Observation,
  { keep = [], revert = [] }: DifferenceChoices = {},
): string[] {
  const found = masters.flatMap(({ differences }) => valueOf(differences)?.items ?? []);
  return [...keep, ...revert].filter((id) => !found.some((one) => one.id === id));
}
