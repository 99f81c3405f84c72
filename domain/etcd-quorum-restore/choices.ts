import { fieldsOf } from '../people/input.ts';

/** In the order of what they lose. */
export const ways = ['as-they-are', 'survivor', 'copy', 'database', 'snapshot'] as const;
export type Way = (typeof ways)[number];

/** What only a person can know or choose. It is written into the plan, so the votes cover it. */
export interface RestoreChoices {
  way?: Way;
  /** An absolute path on one of the masters. */
  snapshot?: string;
  /** Masters whose data is as its member left it. */
  intact?: string[];
  /** Masters whose data may be older than that: a restored disk or machine, a copied directory. */
  setBack?: string[];
  /** Masters that are switched off, and stay so. */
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
  intact: ['name masters', isNames],
  setBack: ['name masters', isNames],
  off: ['name masters', isNames],
};

/** Why these are no choices; undefined: they are. `named`: a field as the person has written it. */
export function choicesFault(input: unknown, named: (field: string) => string): string | undefined {
  const fields = fieldsOf(input);
  if (!fields) return 'the choices of a restore must be an object';
  for (const [field, value] of Object.entries(fields)) {
    if (!Object.hasOwn(forms, field)) return `there is no ${named(field.slice(0, 40))}`;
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
    return `${named('snapshot')} does not go with the way ${way}`;
  const both = intact?.find((name) => setBack?.includes(name));
  return both && `${both} cannot be both ${named('intact')} and ${named('setBack')}`;
}
