import { fieldsOf } from '../approvals/input.ts';

/** Restore methods (`--way`), from least to most data loss. */
export const restoreMethods = ['as-they-are', 'survivor', 'copy', 'database', 'snapshot'] as const;
export type RestoreMethod = (typeof restoreMethods)[number];

/** Facts and choices that only a person can supply. They are part of the plan, so the approvals cover them. */
export interface RestoreChoices {
  way?: RestoreMethod;
  /** An absolute path on one of the masters. */
  snapshot?: string;
  /** Masters whose data is unchanged since their member stopped. */
  intact?: string[];
  /** Masters whose data may have been reverted: a restored disk or machine, or a copied directory. */
  setBack?: string[];
  /** Masters that are powered off and will stay off. */
  off?: string[];
}

const isNameList = (value: unknown) =>
  Array.isArray(value) &&
  value.length < 10 &&
  value.every((name) => typeof name === 'string' && /^[\w.-]{1,253}$/.test(name));

const validators: Record<keyof RestoreChoices, [must: string, fits: (value: unknown) => boolean]> = {
  way: [`be one of ${restoreMethods.join(', ')}`, (value) => restoreMethods.some((way) => way === value)],
  snapshot: [
    'be an absolute path on a master',
    (value) => typeof value === 'string' && /^\/[ -~]{1,300}$/.test(value),
  ],
  intact: ['list master names', isNameList],
  setBack: ['list master names', isNameList],
  off: ['list master names', isNameList],
};

/** Returns why the input is invalid, or undefined. `label` formats a field name the way the user entered it. */
export function validateRestoreChoices(input: unknown, label: (field: string) => string): string | undefined {
  const fields = fieldsOf(input);
  if (!fields) return 'the restore options must be an object';
  for (const [field, value] of Object.entries(fields)) {
    if (!Object.hasOwn(validators, field)) return `unknown option ${label(field.slice(0, 40))}`;
    const [must, fits] = validators[field as keyof RestoreChoices];
    if (!fits(value)) return `${label(field)} must ${must}`;
  }
  return contradictionIn(fields, label);
}

function contradictionIn(
  { way = 'snapshot', snapshot, intact, setBack }: RestoreChoices,
  label: (field: string) => string,
) {
  if (snapshot !== undefined && way !== 'snapshot')
    return `${label('snapshot')} cannot be combined with ${label('way')} ${way}`;
  const both = intact?.find((name) => setBack?.includes(name));
  return both && `${both} cannot be both ${label('intact')} and ${label('setBack')}`;
}
