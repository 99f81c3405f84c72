import { fieldsOf } from '../approvals/input.ts';
import { excerpt } from '../text.ts';
import {
  addAnnotation,
  annotationPath,
  describeAnnotation,
  describeCurrentValue,
  hasOverrideValue,
  type JsonPatch,
  overrideAnnotation,
  pointer,
  type PreviousState,
  rawAnnotation,
  readOverrideRecord,
  removalPatch,
  serializeRecord,
  testResourceVersion,
  valueAt,
  versionOf,
} from './annotation.ts';
import { type Override, type OverrideTargetName, overrideTargets } from './override.ts';

export type { JsonPatch };

export type SetDecision =
  | { may: 'set'; patch: JsonPatch }
  /** This override has already set the key. */
  | { may: 'held' }
  /** The key was set externally, or the object has an unexpected shape. Nothing is written. */
  | { may: 'foreign'; evidence: string[] };

/** Whether the override's key can be set on this object, and with which patch. */
export function decideSet(object: unknown, override: Override): SetDecision {
  const parent = valueAt(object, overrideTargets[override.target].parent);
  if (isRecorded(object, override) && hasOverrideValue(parent, override)) return { may: 'held' };
  const evidence = findConflicts(object, parent, override);
  return evidence.length > 0
    ? { may: 'foreign', evidence }
    : { may: 'set', patch: setPatch(object, override) };
}

/** Finds another override's annotation, an externally set key, or an unexpected object shape. */
function findConflicts(object: unknown, parent: unknown, override: Override): string[] {
  const { parent: path, key } = overrideTargets[override.target];
  const holder = fieldsOf(parent);
  if (readOverrideRecord(object) !== 'none')
    return [describeAnnotation(object), describeCurrentValue(parent, override)];
  if (holder && Object.hasOwn(holder, key))
    return [describeCurrentValue(parent, override), describeAnnotation(object)];
  if (parent !== undefined && parent !== null && !holder)
    return [`${pointer(path)} is not an object: ${excerpt(parent)}`];
  const around = path.slice(0, -1);
  if (!fieldsOf(valueAt(object, around))) return [`${pointer(around) || 'the object'} is missing`];
  return versionOf(object) === undefined ? ['the object has no resourceVersion'] : [];
}

function setPatch(object: unknown, override: Override): JsonPatch {
  const { parent: path, key, value } = overrideTargets[override.target];
  const parent = valueAt(object, path);
  const holder = fieldsOf(parent);
  const before: PreviousState = parent === undefined ? 'absent' : { value: holder ?? null };
  const add: JsonPatch = holder
    ? [
        { op: 'test', path: pointer(path), value: holder },
        { op: 'add', path: pointer([...path, key]), value },
      ]
    : // A test for null also passes on a missing field, so only the resourceVersion distinguishes the two.
      [{ op: 'add', path: pointer(path), value: { [key]: value } }];
  return [
    // Testing values is not enough: they match again after a revert, so a delayed attempt would set the override a
    // second time. A resourceVersion never repeats.
    testResourceVersion(object),
    ...add,
    addAnnotation(object, overrideAnnotation, serializeRecord({ ...override, before })),
  ];
}

function isRecorded(object: unknown, { id, target }: Override): boolean {
  const record = readOverrideRecord(object);
  return typeof record === 'object' && record.id === id && record.target === target;
}

export type RevertDecision =
  | { is: 'ours'; patch: JsonPatch; sentence: string }
  | { is: 'gone'; sentence: string }
  /** `keyRemains`: the key is still set. `patch` removes this override's stale annotation. */
  | { is: 'foreign'; keyRemains: boolean; evidence: string[]; patch?: JsonPatch };

/** Determines how to revert the override without changing values that others wrote. */
export function decideRevert(object: unknown, override: Override): RevertDecision {
  const { parent: path, key } = overrideTargets[override.target];
  const parent = valueAt(object, path);
  const holder = fieldsOf(parent);
  const keyRemains = holder !== undefined && Object.hasOwn(holder, key);
  const record = readOverrideRecord(object);
  if (record === 'none' && !keyRemains)
    return { is: 'gone', sentence: `${key} is not set, and no override is recorded` };
  const evidence = [describeCurrentValue(parent, override), describeAnnotation(object)];
  if (typeof record !== 'object' || !isRecorded(object, override))
    return { is: 'foreign', keyRemains, evidence };
  const text = { op: 'test' as const, path: annotationPath, value: rawAnnotation(object) };
  if (!keyRemains) {
    const patch: JsonPatch = [testResourceVersion(object), text, { op: 'remove', path: annotationPath }];
    // The key was removed externally. The empty field blocks upgrades, but cpr no longer owns it, so it is reported.
    if (holder && Object.keys(holder).length === 0 && record.before === 'absent')
      evidence.push('an empty field remains that did not exist before the override');
    return { is: 'foreign', keyRemains, evidence, patch };
  }
  if (!hasOverrideValue(parent, override)) return { is: 'foreign', keyRemains, evidence };
  const { patch, sentence } = revertPatch(holder, record.before, override);
  return { is: 'ours', patch: [text, ...patch, { op: 'remove', path: annotationPath }], sentence };
}

/** Never writes other keys. */
function revertPatch(
  parent: Record<string, unknown>,
  before: PreviousState,
  override: Override,
): { patch: JsonPatch; sentence: string } {
  const { parent: path, key, value } = overrideTargets[override.target];
  const field = pointer(path);
  const others = Object.keys(parent).filter((name) => name !== key);
  if (others.length > 0) {
    const patch = removalPatch([...path, key], value);
    return { patch, sentence: `${key} is removed; ${others.join(', ')} left unchanged` };
  }
  const alone = { op: 'test' as const, path: field, value: { [key]: value } };
  if (before !== 'absent' && (before.value === null || Object.keys(before.value).length === 0)) {
    const sentence = `${key} is removed; ${field} is ${JSON.stringify(before.value)} again`;
    return { patch: [alone, { op: 'replace', path: field, value: before.value }], sentence };
  }
  // Never leave `{}` behind: the operator would still block upgrades.
  return { patch: removalPatch(path, alone.value), sentence: `${key} is removed, along with ${field}` };
}

export type OverrideReading =
  | { state: 'free' }
  /** Set and recorded by the same override, whose owner may still be running. `back` describes the revert. */
  | { state: 'held'; lease: Override; back: string }
  /** `noted`: the object has an override annotation. */
  | { state: 'foreign'; evidence: string[]; noted?: true };

export function readOverrideIn(object: unknown, target: OverrideTargetName): OverrideReading {
  const record = readOverrideRecord(object);
  const { parent: path, key } = overrideTargets[target];
  const parent = valueAt(object, path);
  const isSet = fieldsOf(parent) !== undefined && Object.hasOwn(fieldsOf(parent)!, key);
  if (record === 'none' && !isSet) return { state: 'free' };
  if (typeof record === 'object' && record.target === target) {
    const { before: _, ...override } = record;
    const decision = decideRevert(object, override);
    if (decision.is === 'ours') return { state: 'held', lease: override, back: decision.sentence };
  }
  const evidence = [describeCurrentValue(parent, { target }), describeAnnotation(object)];
  return { state: 'foreign', evidence, ...(record === 'none' ? {} : { noted: true }) };
}
