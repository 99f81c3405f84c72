import { fieldsOf } from '../people/input.ts';
import { excerpt } from '../text.ts';
import { isLeaseTarget, type Lease, leaseTargets } from './lease.ts';

/** The field's state before the override; a revert restores exactly this. */
export type Before = 'absent' | { value: Record<string, unknown> | null };

/** Stored in an annotation on the object itself, so that the override can always be reverted. */
export interface LeaseNote extends Lease {
  before: Before;
}

export function noteText({ target, id, owner, deadline, before }: LeaseNote): string {
  const { workflow, run } = owner;
  return JSON.stringify({ target, id, owner: { workflow, run }, deadline, before });
}

/** Parses the override recorded in an object's annotation. */
export function noteOf(object: unknown): LeaseNote | 'none' | 'unreadable' {
  const text = rawNote(object);
  if (text === undefined) return 'none';
  const fields = fieldsOf(parsed(text));
  const owner = fieldsOf(fields?.['owner']);
  const before = beforeIn(fields?.['before']);
  const { target, id, deadline } = fields ?? {};
  const { workflow, run } = owner ?? {};
  if (!isLeaseTarget(target) || before === undefined || !isText(id) || !isText(deadline)) return 'unreadable';
  if (!isText(workflow) || !isText(run)) return 'unreadable';
  return { target, id, owner: { workflow, run }, deadline, before };
}

function beforeIn(written: unknown): Before | undefined {
  if (written === 'absent') return 'absent';
  const value = fieldsOf(written)?.['value'];
  return value === null ? { value } : fieldsOf(value) && { value: fieldsOf(value)! };
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

function parsed(text: unknown): unknown {
  try {
    return JSON.parse(String(text));
  } catch {
    return undefined;
  }
}

export const leaseAnnotation = 'control-plane-recovery/lease';
export const notePath = pointer(['metadata', 'annotations', leaseAnnotation]);

/** The patch operation that adds the annotation without writing any others. */
export function noteWith(object: unknown, text: string): { op: 'add'; path: string; value: unknown } {
  return fieldsOf(valueAt(object, ['metadata', 'annotations'])) === undefined
    ? { op: 'add', path: '/metadata/annotations', value: { [leaseAnnotation]: text } }
    : { op: 'add', path: notePath, value: text };
}

export function rawNote(object: unknown): unknown {
  return valueAt(object, ['metadata', 'annotations', leaseAnnotation]);
}

export function hasOurValue(parent: unknown, { target }: Pick<Lease, 'target'>): boolean {
  const { key, value } = leaseTargets[target];
  const holder = fieldsOf(parent);
  return holder !== undefined && Object.hasOwn(holder, key) && holder[key] === value;
}

/** Shows only the override key's value: other values must not end up in a workflow history. */
export function whatStands(parent: unknown, { target }: Pick<Lease, 'target'>): string {
  const { parent: path, key } = leaseTargets[target];
  const holder = fieldsOf(parent);
  if (!holder) return `${pointer(path)} is ${parent === undefined ? 'absent' : excerpt(parent ?? 'null')}`;
  if (!Object.hasOwn(holder, key)) return `${key} is absent in ${pointer(path)}`;
  const value = holder[key];
  return `${key} is ${typeof value === 'boolean' ? value : excerpt(value)} in ${pointer(path)}`;
}

export function whoseNote(object: unknown): string {
  const note = noteOf(object);
  if (note === 'none') return `annotation ${leaseAnnotation} is absent`;
  if (note === 'unreadable')
    return `annotation ${leaseAnnotation} is not a valid cpr record: ${excerpt(rawNote(object))}`;
  const { owner, deadline, id } = note;
  return `annotation ${leaseAnnotation} belongs to ${excerpt(owner.workflow, 120)} (run ${excerpt(owner.run, 60)}), override ${excerpt(id, 60)}, until ${excerpt(deadline)}`;
}

export function versionOf(object: unknown): string | undefined {
  const version = valueAt(object, ['metadata', 'resourceVersion']);
  return typeof version === 'string' && version !== '' ? version : undefined;
}

export function valueAt(object: unknown, path: readonly string[]): unknown {
  let at = object;
  for (const name of path) {
    const fields = fieldsOf(at);
    if (!fields || !Object.hasOwn(fields, name)) return undefined;
    at = fields[name];
  }
  return at;
}

/** RFC 6901. */
export function pointer(path: readonly string[]): string {
  return path.map((name) => `/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
}
