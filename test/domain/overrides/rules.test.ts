import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { patched } from '../../../activities/simulator/overrides.ts';
import { overrideAnnotation } from '../../../domain/overrides/annotation.ts';
import { type Override, overrideTargets } from '../../../domain/overrides/override.ts';
import { decideRevert, decideSet, readOverrideIn } from '../../../domain/overrides/rules.ts';

const { key } = overrideTargets['etcd-unsafe-override'];
const override: Override = {
  target: 'etcd-unsafe-override',
  id: 'lease-1',
  owner: { workflow: 'recovery/lab', run: 'run-1' },
  deadline: '2026-11-22T21:00:00.000Z',
};

interface Etcd {
  metadata: { name: string; resourceVersion: string; annotations?: Record<string, string> };
  spec: { managementState: string; unsupportedConfigOverrides?: unknown };
}

/** The operator's object. Without an argument, the overrides field is absent. */
function etcd(...overrides: unknown[]): Etcd {
  const spec: Etcd['spec'] = { managementState: 'Managed' };
  if (overrides.length > 0) [spec.unsupportedConfigOverrides] = overrides;
  return { metadata: { name: 'cluster', resourceVersion: '7', annotations: { 'a/b': 'theirs' } }, spec };
}

function set(object: Etcd, by = override): Etcd {
  const decision = decideSet(object, by);
  assert.ok(decision.may === 'set', JSON.stringify(decision));
  const after = patched(object, decision.patch);
  assert.ok(after, 'the patch applies to the object it was made for');
  return written(after);
}

function restore(object: Etcd, by = override): Etcd {
  const decision = decideRevert(object, by);
  assert.ok(decision.is === 'ours', JSON.stringify(decision));
  const after = patched(object, decision.patch);
  assert.ok(after);
  return written(after);
}

/** Every write increments the resourceVersion. */
function written(object: Etcd): Etcd {
  const { metadata } = object;
  return {
    ...object,
    metadata: { ...metadata, resourceVersion: String(Number(metadata.resourceVersion) + 1) },
  };
}

function overridesOf(object: Etcd): unknown {
  return object.spec.unsupportedConfigOverrides;
}

/** Serializes without the resourceVersion, so that `{}` differs from an absent field and key order matters. */
function text({ metadata, spec }: Etcd): string {
  return JSON.stringify({ metadata: { ...metadata, resourceVersion: '' }, spec });
}

interface ConcurrentChange {
  kind: 'set' | 'remove' | 'annotate' | 'edit';
  name: string;
  value: unknown;
}

/** A small set, so that changes often hit the same key. */
const anyName = fc.constantFrom('theirs', 'a/b', 'm~n', '', 'constructor', key.slice(0, 10));
const anyValue = fc.jsonValue({ maxDepth: 3 });

const anyChange = fc.record<ConcurrentChange>({
  kind: fc.constantFrom('set', 'remove', 'annotate', 'edit'),
  name: anyName,
  value: anyValue,
});

const anyOverrides = fc.oneof(
  fc.constantFrom(undefined, null, {}),
  fc.tuple(anyName, anyValue).map(([name, value]) => ({ [name]: value })),
);

const anyEtcd = fc.tuple(anyOverrides, fc.boolean()).map(([overrides, hasAnnotations]) => {
  const object = overrides === undefined ? etcd() : etcd(overrides);
  if (!hasAnnotations) delete object.metadata.annotations;
  return object;
});

describe('A temporary override', () => {
  const shapes: [string, Etcd][] = [
    ['an absent field', etcd()],
    ['null', etcd(null)],
    ['an empty object', etcd({})],
    ['an unrelated key', etcd({ theirs: true })],
    [
      'nested, unusual and large values',
      etcd({ a: { b: [1, null, { c: '' }] }, '': 0, 'x/y~z': '…'.repeat(2000) }),
    ],
  ];
  for (const [name, found] of shapes) {
    it(`on ${name}: sets its key and reverts to the exact previous value`, () => {
      const held = set(found);
      assert.equal((overridesOf(held) as Record<string, unknown>)[key], true);
      const { sentence: back } = decideRevert(held, override) as { sentence: string };
      assert.deepEqual(readOverrideIn(held, override.target), { state: 'held', lease: override, back });
      assert.equal(text(restore(held)), text(found));
    });
  }

  it('leaves no annotation on an object that had none', () => {
    const found = etcd({ theirs: 1 });
    delete found.metadata.annotations;
    const after = restore(set(found));
    assert.deepEqual(after.metadata.annotations, {});
    assert.deepEqual(after.spec, found.spec);
  });

  it('preserves any concurrent changes by others, byte for byte', () =>
    fc.assert(
      fc.property(anyEtcd, fc.array(anyChange, { maxLength: 3 }), (found, changes) => {
        const withUs = set(structuredClone(found));
        const withoutUs = structuredClone(found);
        for (const change of changes) {
          applyChange(withUs, change);
          applyChange(withoutUs, change);
        }
        const after = restore(withUs);
        const left = overridesOf(withoutUs) ?? {};
        // If no key remains, the field is restored only if it was empty before; otherwise it is removed.
        const first = overridesOf(found);
        const wasEmpty = first !== undefined && Object.keys(first ?? {}).length === 0;
        const expected = Object.keys(left).length > 0 ? left : wasEmpty ? first : undefined;
        assert.equal(JSON.stringify(overridesOf(after)), JSON.stringify(expected));
        // The API server does not distinguish empty annotations from absent ones.
        assert.deepEqual(after.metadata.annotations ?? {}, withoutUs.metadata.annotations ?? {});
        assert.equal(after.spec.managementState, withoutUs.spec.managementState);
      }),
      { seed: 4, numRuns: 2_000 },
    ));

  it('is not set again if it is already in place', () => {
    assert.deepEqual(decideSet(set(etcd()), override), { may: 'held' });
  });

  const foreign: [string, Etcd][] = [
    ['the same value set by someone else', etcd({ [key]: true })],
    ['a different value', etcd({ [key]: false })],
    ['the value as a string', etcd({ [key]: 'true' })],
    ['another override', set(etcd(), { ...override, id: 'lease-0' })],
    [
      'an unreadable annotation',
      { ...etcd(), metadata: { ...etcd().metadata, annotations: { [overrideAnnotation]: '{' } } },
    ],
    ['its own annotation without the key', withoutKey(set(etcd({ theirs: 1 })))],
    ['a list instead of an object', etcd([])],
    ['a string instead of an object', etcd('x')],
    ['a missing spec', { metadata: etcd().metadata } as Etcd],
    ['a missing resourceVersion', { ...etcd(), metadata: { name: 'cluster', resourceVersion: '' } }],
  ];
  for (const [name, object] of foreign) {
    it(`is refused on ${name}`, () => {
      const decision = decideSet(object, override);
      assert.ok(decision.may === 'foreign');
      assert.ok(decision.evidence.length > 0);
    });
  }

  it('cannot be set by a delayed request from before it was reverted', () => {
    for (const [name, found] of shapes) {
      const early = decideSet(found, override);
      assert.ok(early.may === 'set');
      assert.equal(patched(restore(set(found)), early.patch), undefined, name);
    }
  });

  it('cannot overwrite a concurrent change', () => {
    const early = decideSet(etcd(null), override);
    assert.ok(early.may === 'set');
    assert.equal(patched(written(etcd({ theirs: 1 })), early.patch), undefined);
    const annotated = etcd();
    delete annotated.metadata.annotations;
    const before = decideSet(annotated, override);
    assert.ok(before.may === 'set');
    assert.equal(patched(written(etcd()), before.patch), undefined);
  });
});

describe('Reverting an override', () => {
  it('does nothing if no override is set', () => {
    assert.equal(decideRevert(etcd(), override).is, 'gone');
    assert.equal(decideRevert(etcd({ theirs: 1 }), override).is, 'gone');
    assert.equal(decideRevert({}, override).is, 'gone');
  });

  const held = set(etcd({ theirs: 1 }));
  const foreign: [string, Etcd, boolean][] = [
    ['the key changed', changedKey(held, false), true],
    ['the key is now a string', changedKey(held, 'true'), true],
    ['the annotation is gone', { ...held, metadata: { ...held.metadata, annotations: {} } }, true],
    ['the annotation belongs to another override', set(etcd(), { ...override, id: 'lease-2' }), true],
    ['the key is set without an annotation', etcd({ [key]: true }), true],
    [
      'only the annotation of another override is present',
      withoutKey(set(etcd(), { ...override, id: 'lease-2' })),
      false,
    ],
  ];
  for (const [name, object, keyRemains] of foreign) {
    it(`changes nothing and reports what it found when ${name}`, () => {
      const decision = decideRevert(object, override);
      assert.ok(decision.is === 'foreign');
      assert.equal(decision.patch, undefined);
      assert.equal(decision.keyRemains, keyRemains);
      assert.ok(decision.evidence.length > 0);
    });
  }

  it('removes only its annotation if someone else removed the key, and reports the empty field', () => {
    const object = withoutKey(set(etcd()));
    const decision = decideRevert(object, override);
    assert.ok(decision.is === 'foreign' && decision.patch);
    assert.match(decision.evidence.join('; '), /empty field/);
    const after = patched(object, decision.patch);
    assert.deepEqual(after?.metadata.annotations, { 'a/b': 'theirs' });
    assert.deepEqual(overridesOf(after), {});
  });

  it('fails if any of its preconditions changed in the meantime', () => {
    const alone = decideRevert(set(etcd()), override);
    assert.ok(alone.is === 'ours');
    assert.equal(patched(set(etcd({ theirs: 1 })), alone.patch), undefined, 'another key was added');
    assert.equal(patched(changedKey(set(etcd()), false), alone.patch), undefined, 'the key changed');
    assert.equal(
      patched(set(etcd(), { ...override, id: 'lease-2' }), alone.patch),
      undefined,
      'another override',
    );
  });

  it('names unrelated keys but never their values', () => {
    const secret = 'do-not-tell';
    const object = set(etcd({ theirs: secret }));
    const results = [
      decideRevert(changedKey(object, 1), override),
      readOverrideIn(changedKey(object, 1), override.target),
    ];
    assert.doesNotMatch(JSON.stringify(results), new RegExp(secret));
    const { sentence } = decideRevert(object, override) as { sentence: string };
    assert.match(sentence, /theirs left unchanged/);
    assert.doesNotMatch(sentence, new RegExp(secret));
  });
});

describe('Reading an override', () => {
  it('distinguishes free, held and foreign, whatever the annotation contains', () => {
    assert.deepEqual(readOverrideIn(etcd(), override.target), { state: 'free' });
    const manual = readOverrideIn(etcd({ [key]: true }), override.target);
    assert.deepEqual([manual.state, 'noted' in manual], ['foreign', false]);
    const changed = readOverrideIn(changedKey(set(etcd()), false), override.target);
    assert.deepEqual([changed.state, 'noted' in changed], ['foreign', true]);
    for (const note of [
      '',
      'null',
      '[]',
      '{}',
      '{"target":"__proto__"}',
      '{"target":"etcd-unsafe-override","id":1}',
    ]) {
      const object = { metadata: { annotations: { [overrideAnnotation]: note } }, spec: {} };
      assert.equal(readOverrideIn(object, override.target).state, 'foreign', note);
    }
    for (const object of [undefined, null, 1, 'x', []])
      assert.equal(readOverrideIn(object, override.target).state, 'free');
  });
});

function withoutKey(object: Etcd): Etcd {
  const { [key]: _, ...others } = overridesOf(object) as Record<string, unknown>;
  return { ...object, spec: { ...object.spec, unsupportedConfigOverrides: others } };
}

function changedKey(object: Etcd, value: unknown): Etcd {
  const overrides = { ...(overridesOf(object) as object), [key]: value };
  return { ...object, spec: { ...object.spec, unsupportedConfigOverrides: overrides } };
}

/** Another client sets or removes its own key, adds an annotation or changes another field. */
function applyChange({ metadata, spec }: Etcd, { kind, name, value }: ConcurrentChange): void {
  const overrides = spec.unsupportedConfigOverrides as Record<string, unknown> | null | undefined;
  if (kind === 'set') spec.unsupportedConfigOverrides = { ...overrides, [name]: value };
  if (kind === 'remove' && overrides) delete overrides[name];
  if (kind === 'annotate') (metadata.annotations ??= {})[name] = 'theirs';
  if (kind === 'edit') spec.managementState = name;
}
