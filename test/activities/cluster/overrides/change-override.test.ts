import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { readLease, restoreLease, setLease } from '../../../../activities/cluster/overrides/override.ts';
import { failure, isFailure } from '../../../../activities/common/failure.ts';
import { type Override, overrideTargets } from '../../../../domain/overrides/override.ts';
import type { ActivityErrorType } from '../../../../domain/run/error-types.ts';
import { overrideObject, type OverrideObject } from '../../support/override-object.ts';
import { shortenPauses } from '../../support/short-pauses.ts';
import { stubTransport } from '../../support/stub-transport.ts';

const target = 'etcd-unsafe-override';
const { key } = overrideTargets[target];
const override: Override = {
  target,
  id: 'lease-1',
  owner: { workflow: 'recovery/lab', run: 'run-1' },
  deadline: '2026-11-22T21:00:00.000Z',
};
const found = { spec: { managementState: 'Managed', unsupportedConfigOverrides: { theirs: [1, null] } } };

const never = new AbortController().signal;
/** Overrides use only the API. */
const transport = stubTransport(() =>
  Promise.reject(failure('NodeUnreachable', 'no node access is expected')),
);
const watched = () => Promise.resolve();
const unwatched = () => Promise.reject(failure('LeaseOver', 'no watchdog is running'));

function set({ connection }: OverrideObject, requireWatched: (one: Override) => Promise<void> = watched) {
  return setLease({ cluster: connection, transport, signal: never }, override, requireWatched);
}

function restore({ connection }: OverrideObject) {
  return restoreLease({ cluster: connection, transport, signal: never }, override);
}

type Read = ReturnType<OverrideObject['read']>;

function overridesIn(fields: Read): Record<string, unknown> {
  return (fields['spec'] as { unsupportedConfigOverrides: Record<string, unknown> })
    .unsupportedConfigOverrides;
}

function overrides(object: OverrideObject): Record<string, unknown> {
  return overridesIn(object.read());
}

async function rejects(done: Promise<unknown>, type: ActivityErrorType): Promise<void> {
  await assert.rejects(done, (error) => isFailure(error, type) || assert.fail(String(error)));
}

describe('setting an override', { concurrency: 4 }, () => {
  shortenPauses();

  it('writes once, is idempotent, and reads back as held', async (t) => {
    const object = await overrideObject(t, target, found);
    assert.equal((await set(object)).changed, true);
    assert.equal((await set(object)).changed, false);
    assert.equal(object.patches().length, 1);
    assert.deepEqual(overrides(object), { theirs: [1, null], [key]: true });
    const back = `${key} is removed; theirs left unchanged`;
    assert.deepEqual(await readLease({ cluster: object.connection, transport, signal: never }, target), {
      state: 'held',
      lease: override,
      back,
    });
  });

  it('counts as reverted if the object was deleted, but not if its kind is unknown', async (t) => {
    const object = await overrideObject(t, target, found);
    object.interfere = () => ({ status: 404, body: { kind: 'Status', reason: 'NotFound', details: {} } });
    await rejects(restore(object), 'PreconditionFailed');
    object.interfere = () => undefined;
    object.gone = true;
    assert.equal((await restore(object)).outcome, 'already-gone');
  });

  it('reads back to confirm a write whose response was lost', async (t) => {
    const object = await overrideObject(t, target, found);
    object.interfere = ({ method }) => (method === 'PATCH' ? 'after' : undefined);
    assert.equal((await set(object)).changed, true);
    assert.equal(object.patches().length, 1);
  });

  it('reports the API as unreachable if the request was lost and nothing was written', async (t) => {
    const object = await overrideObject(t, target, found);
    object.interfere = ({ method }) => (method === 'PATCH' ? 'cut' : undefined);
    await rejects(set(object), 'ApiUnreachable');
  });

  it('rereads after a conflict, and keeps changes by others', async (t) => {
    const object = await overrideObject(t, target, found);
    let changes = 3;
    await set(object, async () => {
      if (changes-- > 0) object.change(({ spec }) => Object.assign(spec as object, { round: changes }));
    });
    assert.deepEqual((object.read()['spec'] as { round: number }).round, 0);
    assert.equal(overrides(object)[key], true);
  });

  it('gives up without writing if the object changes on every attempt', async (t) => {
    const object = await overrideObject(t, target, found);
    const busy = async () => object.change(() => {});
    await rejects(set(object, busy), 'ApiUnreachable');
    assert.equal(object.patches().length, 10);
    assert.deepEqual(overrides(object), { theirs: [1, null] });
  });

  it('writes nothing without a watchdog, over a foreign override, or if the object is missing', async (t) => {
    const object = await overrideObject(t, target, found);
    await rejects(set(object, unwatched), 'LeaseOver');
    object.change((next) => void (overridesIn(next)[key] = true));
    await rejects(set(object), 'LeaseForeign');
    object.gone = true;
    await rejects(set(object), 'PreconditionFailed');
    assert.equal(object.patches().length, 0);
  });

  it('writes nothing if it passed the watchdog check but stalled until the override was reverted', async (t) => {
    const object = await overrideObject(t, target, found);
    const before = object.text();
    let checks = 0;
    const zombie = set(object, async () => {
      checks += 1;
      if (checks > 1) return unwatched();
      // Another attempt of the same activity sets the override, which is then reverted.
      await set(object);
      await restore(object);
    });
    await rejects(zombie, 'LeaseOver');
    assert.equal(object.text(), before);
  });

  it('reports a validation error from the API server', async (t) => {
    const object = await overrideObject(t, target, found);
    const body = { reason: 'Invalid', details: { causes: [{ reason: 'FieldValueInvalid' }] } };
    object.interfere = ({ method }) => (method === 'PATCH' ? { status: 422, body } : undefined);
    await rejects(set(object), 'PreconditionFailed');
    assert.equal(object.patches().length, 1);
  });
});

describe('reverting an override', { concurrency: 4 }, () => {
  it('restores every byte, once', async (t) => {
    const object = await overrideObject(t, target, found);
    const before = object.text();
    await set(object);
    assert.equal((await restore(object)).outcome, 'restored');
    assert.equal(object.text(), before);
    assert.deepEqual(await restore(object), {
      outcome: 'already-gone',
      changed: false,
      keyRemains: false,
      sentence: `${key} is not set, and no override is recorded`,
      evidence: [],
    });
    assert.equal(object.patches().length, 2);
  });

  it('reads back to confirm a write whose response was lost', async (t) => {
    const object = await overrideObject(t, target, found);
    await set(object);
    object.interfere = ({ method }) => (method === 'PATCH' ? 'after' : undefined);
    assert.equal((await restore(object)).outcome, 'restored');
  });

  it('keeps concurrent changes by others', async (t) => {
    const object = await overrideObject(t, target, { spec: { managementState: 'Managed' } });
    await set(object);
    let once = true;
    object.interfere = ({ method }) => {
      if (method === 'PATCH' && once) {
        once = false;
        object.change((next) => void (overridesIn(next)['theirs'] = 1));
      }
      return undefined;
    };
    assert.equal((await restore(object)).outcome, 'restored');
    assert.deepEqual(overrides(object), { theirs: 1 });
  });

  it('reports a change by someone else, and leaves it in place', async (t) => {
    const object = await overrideObject(t, target, found);
    await set(object);
    object.change((next) => void (overridesIn(next)[key] = 'yes'));
    const before = object.text();
    const end = await restore(object);
    assert.equal(end.outcome, 'foreign');
    assert.equal(end.keyRemains, true);
    assert.match(end.evidence.join('; '), /is "yes" in \/spec\/unsupportedConfigOverrides/);
    assert.equal(object.text(), before);
  });

  it('removes its own annotation if someone else removed the key', async (t) => {
    const object = await overrideObject(t, target, found);
    const before = object.text();
    await set(object);
    object.change((next) => delete overridesIn(next)[key]);
    const end = await restore(object);
    assert.deepEqual([end.outcome, end.changed, end.keyRemains], ['foreign', true, false]);
    assert.equal(object.text(), before);
  });
});
