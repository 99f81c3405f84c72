import { fieldsOf, isText, jsonFields, textOf } from '../approvals/input.ts';
import { excerpt } from '../text.ts';
import { isOverrideTarget, type Override, overrideTargets } from './override.ts';

/** The field's state before the override; a revert restores exactly this. */
export type PreviousState = 'absent' | { value: Record<string, unknown> | null };

/** Stored in an annotation on the object itself, so that the override can always be reverted. */
export interface OverrideRecord extends Override {
  before: PreviousState;
}

export function serializeRecord({ target, id, owner, deadline, before }: OverrideRecord): string {
  const { workflow, run } = owner;
  return JSON.stringify({ target, id, owner: { workflow, run }, deadline, before });
}

export function readOverrideRecord(object: unknown): OverrideRecord | 'none' | 'unreadable' {
  const text = rawAnnotation(object);
  if (text === undefined) return 'none';
  const fields = jsonFields(textOf(text));
  const before = parsePreviousState(fields?.['before']);
  const { target, id, deadline } = fields ?? {};
  const { workflow, run } = fieldsOf(fields?.['owner']) ?? {};
  if (!isOverrideTarget(target) || before === undefined || !isText(id) || !isText(deadline))
    return 'unreadable';
  if (!isText(workflow) || !isText(run)) return 'unreadable';
  return { target, id, owner: { workflow, run }, deadline, before };
}

function parsePreviousState(written: unknown): PreviousState | undefined {
  if (written === 'absent') return 'absent';
  const value = fieldsOf(written)?.['value'];
  return value === null ? { value } : fieldsOf(value) && { value: fieldsOf(value)! };
}

export const overrideAnnotation = 'control-plane-recovery/lease';
export const annotationPath = pointer(['metadata', 'annotations', overrideAnnotation]);

/** RFC 6902. The API server applies a patch atomically, so a failed `test` prevents the change. */
export type JsonPatch = { op: 'test' | 'add' | 'remove' | 'replace'; path: string; value?: unknown }[];

/** The patch operation that adds an annotation without writing any others. */
export function addAnnotation(object: unknown, name: string, text: string): JsonPatch[number] {
  return fieldsOf(valueAt(object, ['metadata', 'annotations'])) === undefined
    ? { op: 'add', path: '/metadata/annotations', value: { [name]: text } }
    : { op: 'add', path: pointer(['metadata', 'annotations', name]), value: text };
}

export function testResourceVersion(object: unknown): JsonPatch[number] {
  return { op: 'test', path: '/metadata/resourceVersion', value: versionOf(object) };
}

/** Removes a field only if it still has this value. */
export function removalPatch(field: readonly string[], value: unknown): JsonPatch {
  const path = pointer(field);
  return [
    { op: 'test', path, value },
    { op: 'remove', path },
  ];
}

export function rawAnnotation(object: unknown): unknown {
  return valueAt(object, ['metadata', 'annotations', overrideAnnotation]);
}

export function hasOverrideValue(parent: unknown, { target }: Pick<Override, 'target'>): boolean {
  const { key, value } = overrideTargets[target];
  return valueAt(parent, [key]) === value;
}

/** Shows only the override key's value: other values must not end up in a workflow history. */
export function describeCurrentValue(parent: unknown, { target }: Pick<Override, 'target'>): string {
  const { parent: path, key } = overrideTargets[target];
  const holder = fieldsOf(parent);
  if (!holder) return `${pointer(path)} is ${parent === undefined ? 'absent' : excerpt(parent ?? 'null')}`;
  if (!Object.hasOwn(holder, key)) return `${key} is absent in ${pointer(path)}`;
  const value = holder[key];
  return `${key} is ${typeof value === 'boolean' ? value : excerpt(value)} in ${pointer(path)}`;
}

export function describeAnnotation(object: unknown): string {
  const record = readOverrideRecord(object);
  if (record === 'none') return `annotation ${overrideAnnotation} is absent`;
  if (record === 'unreadable')
    return `annotation ${overrideAnnotation} is not a valid cpr record: ${excerpt(rawAnnotation(object))}`;
  const { owner, deadline, id } = record;
  return `annotation ${overrideAnnotation} belongs to ${excerpt(owner.workflow, 120)} (run ${excerpt(owner.run, 60)}), override ${excerpt(id, 60)}, until ${excerpt(deadline)}`;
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
