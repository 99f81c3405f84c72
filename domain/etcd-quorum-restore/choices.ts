import { fieldsOf } from '../people/input.ts';

/** Restore methods (`--way`), from least to most data loss. */
export const ways = ['as-they-are', 'survivor', 'copy', 'database', 'snapshot'] as const;
export type Way = (typeof ways)[number];

/** Facts and choices that only a person can supply. They are part of the plan, so the approvals cover them. */
export interface RestoreChoices {
  way?: Way;
  /** An absolute path on one of the masters. */
  snapshot?: string;
  /** Masters whose data is unchanged since their member stopped. */
  intact?: string[];
  /** Masters whose data may have been reverted: a restored disk or machine, or a copied directory. */
  setBack?: string[];
  /** Masters that are powered off and will stay off. */
  off?: string[];
}

const isNames = (value: unknown) =>
  Array.isArray(value) &&
  value.length < 10 &&
  value.every((name) => typeof name === 'string' && /^[\w.-]{1,253}$/.test(name));

const forms: Record<keyof RestoreChoices, [must: string, fits: (value: unknown) => boolean]> = {
  way: [`be one of ${ways.join(', ')}`, (value) => ways.some((way) => way === value)],
  snapshot: [
    'be an absolute path on a master',
    (value) => typeof value === 'string' && /^\/[ -~]{1,300}$/.test(value),
  ],
  intact: ['list master names', isNames],
  setBack: ['list master names', isNames],
  off: ['list master names', isNames],
};

/** Returns why the input is invalid, or undefined. `label` formats a field name the way the user entered it. */
export function choicesFault(input: unknown, named: (field: string) => string): string | undefined {
  const fields = fieldsOf(input);
  if (!fields) return 'the restore options must be an object';
  for (const [field, value] of Object.entries(fields)) {
    if (!Object.hasOwn(forms, field)) return `unknown option ${named(field.slice(0, 40))}`;
    const [must, fits] = forms[field as keyof RestoreChoices];
    if (!fits(value)) return `${named(field)} must ${must}`;
  }
  return contradictionIn(fields, named);
}

function contradictionIn(
  { way = 'snapshot', snapshot, intact, setBack }: RestoreChoices,
  named: (field: string) => string,
) {
  if (snapshot !== undefined && way !== 'snapshot')
    return `${named('snapshot')} cannot be combined with ${named('way')} ${way}`;
  const both = intact?.find((name) => setBack?.includes(name));
  return both && `${both} cannot be both ${named('intact')} and ${named('setBack')}`;
}
