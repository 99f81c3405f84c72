import { fieldsOf } from '../../approvals/input.ts';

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

/** The file in `restore.snapshot` is a decrypted copy that `cpr snapshots restore` sends to the request's node. */
export interface StagedSnapshot {
  /** Its directory in /var/lib/etcd-recovery, which belongs to this request alone. The run removes it when it ends. */
  id: string;
  /**
   * Set if the file has not been sent yet. A dry run then plans from this description, so that it can run every check
   * that does not need the file.
   */
  expected?: { bytes: number; revision: number };
}

export function isStagedSnapshot(input: unknown): input is StagedSnapshot {
  const { id, expected } = fieldsOf(input) ?? {};
  const { bytes, revision } = fieldsOf(expected) ?? {};
  const isDescribed = Number.isSafeInteger(bytes) && Number.isSafeInteger(revision);
  return (
    typeof id === 'string' && /^staged-[0-9a-f]{12}$/.test(id) && (expected === undefined || isDescribed)
  );
}

export function stagedPath(id: string): string {
  return `/var/lib/etcd-recovery/${id}/snapshot.db`;
}

export function describeLeftSnapshot(node: string, id: string, why: string): string {
  return `The decrypted snapshot may still be on ${node} (${why}). It contains every Secret, so run \`sudo rm -rf /var/lib/etcd-recovery/${id}\` there.`;
}
