import { fieldsOf } from '../people/input.ts';
import { excerpt } from '../text.ts';
import { type Lease, type LeaseTarget, type LeaseTargetName, leaseTargets } from './lease.ts';
import {
  type Before,
  hasOurValue,
  noteOf,
  notePath,
  noteText,
  noteWith,
  pointer,
  rawNote,
  valueAt,
  versionOf,
  whatStands,
  whoseNote,
} from './note.ts';

/** RFC 6902. The API server applies a patch atomically, so a failed `test` prevents the change. */
export type JsonPatch = { op: 'test' | 'add' | 'remove' | 'replace'; path: string; value?: unknown }[];

export type SetJudgement =
  | { may: 'set'; patch: JsonPatch }
  /** This override has already set the key. */
  | { may: 'held' }
  /** The key was set externally, or the object has an unexpected shape. Nothing is written. */
  | { may: 'foreign'; evidence: string[] };

/** Whether the override's key can be set on this object, and with which patch. */
export function judgeSet(object: unknown, lease: Lease): SetJudgement {
  const parent = valueAt(object, targetOf(lease).parent);
  if (isNoted(object, lease) && hasOurValue(parent, lease)) return { may: 'held' };
  const evidence = objections(object, parent, lease);
  return evidence.length > 0 ? { may: 'foreign', evidence } : { may: 'set', patch: setPatch(object, lease) };
}

/** Finds another override's annotation, an externally set key, or an unexpected object shape. */
function objections(object: unknown, parent: unknown, lease: Lease): string[] {
  const { parent: path, key } = targetOf(lease);
  const holder = fieldsOf(parent);
  if (noteOf(object) !== 'none') return [whoseNote(object), whatStands(parent, lease)];
  if (holder && Object.hasOwn(holder, key)) return [whatStands(parent, lease), whoseNote(object)];
  if (parent !== undefined && parent !== null && !holder)
    return [`${pointer(path)} is not an object: ${excerpt(parent)}`];
  const around = path.slice(0, -1);
  if (!fieldsOf(valueAt(object, around))) return [`${pointer(around) || 'the object'} is missing`];
  return versionOf(object) === undefined ? ['the object has no resourceVersion'] : [];
}

function setPatch(object: unknown, lease: Lease): JsonPatch {
  const { parent: path, key, value } = targetOf(lease);
  const parent = valueAt(object, path);
  const holder = fieldsOf(parent);
  const before: Before = parent === undefined ? 'absent' : { value: holder ?? null };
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
    { op: 'test', path: '/metadata/resourceVersion', value: versionOf(object) },
    ...add,
    noteWith(object, noteText({ ...lease, before })),
  ];
}

function isNoted(object: unknown, { id, target }: Lease): boolean {
  const note = noteOf(object);
  return typeof note === 'object' && note.id === id && note.target === target;
}

export type RestoreJudgement =
  | { is: 'ours'; patch: JsonPatch; sentence: string }
  | { is: 'gone'; sentence: string }
  /** `keyRemains`: the key is still set. `patch` removes this override's stale annotation. */
  | { is: 'foreign'; keyRemains: boolean; evidence: string[]; patch?: JsonPatch };

/** Determines how to revert the override without changing values that others wrote. */
export function judgeRestore(object: unknown, lease: Lease): RestoreJudgement {
  const { parent: path, key } = targetOf(lease);
  const parent = valueAt(object, path);
  const keyRemains = fieldsOf(parent) !== undefined && Object.hasOwn(fieldsOf(parent)!, key);
  const note = noteOf(object);
  if (note === 'none' && !keyRemains)
    return { is: 'gone', sentence: `${key} is not set, and no override is recorded` };
  const evidence = [whatStands(parent, lease), whoseNote(object)];
  if (typeof note !== 'object' || !isNoted(object, lease)) return { is: 'foreign', keyRemains, evidence };
  const text = { op: 'test' as const, path: notePath, value: rawNote(object) };
  if (!keyRemains) {
    const version = { op: 'test' as const, path: '/metadata/resourceVersion', value: versionOf(object) };
    const patch: JsonPatch = [version, text, { op: 'remove', path: notePath }];
    return { is: 'foreign', keyRemains, evidence: [...evidence, ...left(parent, note.before)], patch };
  }
  if (!hasOurValue(parent, lease)) return { is: 'foreign', keyRemains, evidence };
  const { patch, sentence } = takeBack(fieldsOf(parent)!, note.before, lease);
  return { is: 'ours', patch: [text, ...patch, { op: 'remove', path: notePath }], sentence };
}

/** Never writes other keys. */
function takeBack(
  parent: Record<string, unknown>,
  before: Before,
  lease: Lease,
): { patch: JsonPatch; sentence: string } {
  const { parent: path, key, value } = targetOf(lease);
  const field = pointer(path);
  const ours = pointer([...path, key]);
  const others = Object.keys(parent).filter((name) => name !== key);
  if (others.length > 0) {
    const patch: JsonPatch = [
      { op: 'test', path: ours, value },
      { op: 'remove', path: ours },
    ];
    return { patch, sentence: `${key} is removed; ${others.join(', ')} left unchanged` };
  }
  const alone = { op: 'test' as const, path: field, value: { [key]: value } };
  if (before !== 'absent' && (before.value === null || Object.keys(before.value).length === 0)) {
    const sentence = `${key} is removed; ${field} is ${JSON.stringify(before.value)} again`;
    return { patch: [alone, { op: 'replace', path: field, value: before.value }], sentence };
  }
  // Never leave `{}` behind: the operator would still block upgrades.
  return {
    patch: [alone, { op: 'remove', path: field }],
    sentence: `${key} is removed, along with ${field}`,
  };
}

/** The key was removed externally. The empty field blocks upgrades, but cpr no longer owns it, so it is reported. */
function left(parent: unknown, before: Before): string[] {
  const isEmpty = fieldsOf(parent) !== undefined && Object.keys(fieldsOf(parent)!).length === 0;
  return isEmpty && before === 'absent'
    ? ['an empty field remains that did not exist before the override']
    : [];
}

export type LeaseReading =
  | { state: 'free' }
  /** Set and recorded by the same override, whose owner may still be running. `back` describes the revert. */
  | { state: 'held'; lease: Lease; back: string }
  /** `noted`: the object has an override annotation. */
  | { state: 'foreign'; evidence: string[]; noted?: true };

export function readLeaseIn(object: unknown, target: LeaseTargetName): LeaseReading {
  const note = noteOf(object);
  const { parent: path, key } = leaseTargets[target];
  const parent = valueAt(object, path);
  const isSet = fieldsOf(parent) !== undefined && Object.hasOwn(fieldsOf(parent)!, key);
  if (note === 'none' && !isSet) return { state: 'free' };
  if (typeof note === 'object' && note.target === target) {
    const { before: _, ...lease } = note;
    const judged = judgeRestore(object, lease);
    if (judged.is === 'ours') return { state: 'held', lease, back: judged.sentence };
  }
  const evidence = [whatStands(parent, { target }), whoseNote(object)];
  return { state: 'foreign', evidence, ...(note === 'none' ? {} : { noted: true }) };
}

function targetOf({ target }: Lease): LeaseTarget {
  return leaseTargets[target];
}
