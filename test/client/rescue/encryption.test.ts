import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { defaultPayloadConverter, type Payload, type SerializationContext } from '@temporalio/common';
import { createCodec, KEY_BYTES } from '../../../client/rescue/encryption/codec.ts';
import { openEncryption } from '../../../client/rescue/encryption/encryption.ts';
import { plainPayloadId } from '../../../client/rescue/encryption/plain-payloads.ts';
import { databaseOf, type RescueRecord } from '../../../client/rescue/state.ts';
import { unreadable } from '../../../domain/approvals/input.ts';
import { stateIn } from './support/state.ts';

const context = { type: 'workflow', namespace: 'default', workflowId: 'recovery/prod' } as const;
const activity = { ...context, type: 'activity', isLocal: false } as const;
const plain = defaultPayloadConverter.toPayload({ node: 'master-0' });

describe("a rescue's codec", () => {
  const key = randomBytes(KEY_BYTES);
  const codec = createCodec(key);
  const encode = async (payload = plain, at: SerializationContext = context) =>
    (await codec.encode([payload], at))[0]!;
  const decode = async (payload: Payload, at: SerializationContext = context, using = codec) =>
    defaultPayloadConverter.fromPayload((await using.decode([payload], at))[0]!);

  it('returns every kind of value, and never shows or repeats it', async () => {
    for (const value of [undefined, null, '', 'a\nb', { node: 'master-0' }, new Uint8Array([10, 0, 255])])
      assert.deepEqual(await decode(await encode(defaultPayloadConverter.toPayload(value))), value);
    assert.ok(!Buffer.from((await encode()).data!).includes('master-0'));
    assert.notDeepEqual(await encode(), await encode());
  });

  it('reads the payload of an activity without its ID', async () => {
    const encoded = await encode(plain, { ...activity, activityId: '7', isLocal: true });
    assert.deepEqual(await decode(encoded, activity), { node: 'master-0' });
  });

  it('replaces a payload that is plain, altered or cut short', async () => {
    const { metadata, data } = await encode();
    const altered = [...data!.keys()].flatMap((at) => [
      data!.with(at, data![at]! ^ 1),
      data!.subarray(0, at),
    ]);
    for (const payload of [
      plain,
      {},
      ...[...altered, null].map((bytes) => ({ metadata: metadata!, data: bytes })),
    ])
      assert.deepEqual(await decode(payload), unreadable);
  });

  it('replaces a payload from another workflow, namespace, kind of owner or key', async () => {
    const encoded = await encode();
    for (const other of [{ ...context, workflowId: 'other' }, { ...context, namespace: 'other' }, activity])
      assert.deepEqual(await decode(encoded, other), unreadable);
    assert.deepEqual(await decode(encoded, context, createCodec(randomBytes(KEY_BYTES))), unreadable);
  });

  it('accepts a listed plain payload only in its own workflow', async () => {
    const listed = plainPayloadId(context.workflowId, plain);
    const lenient = createCodec(key, (id, payload) => plainPayloadId(id, payload) === listed);
    assert.deepEqual(await decode(plain, context, lenient), { node: 'master-0' });
    assert.deepEqual(await decode(plain, { ...context, workflowId: 'other' }, lenient), unreadable);
    assert.deepEqual(await decode(defaultPayloadConverter.toPayload('new'), context, lenient), unreadable);
  });
});

function blankState(t: TestContext, fields: Partial<RescueRecord> = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-key-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return { state: stateIn(directory, fields), file: join(directory, 'payload-key') };
}

describe("a rescue's key", () => {
  it('is private, and stays the same for the next command', async (t) => {
    const { state, file } = blankState(t);
    await openEncryption(state);
    const first = readFileSync(file, 'utf8');
    writeFileSync(databaseOf(state), '');
    assert.equal((await openEncryption(state)).hasPlainRuns, false);
    assert.deepEqual([statSync(file).mode & 0o777, readFileSync(file, 'utf8')], [0o600, first]);
    assert.ok(existsSync(databaseOf(state)));
  });

  it('is not replaced while its database exists', async (t) => {
    const { state, file } = blankState(t, { isRepairing: true });
    await openEncryption(state);
    writeFileSync(databaseOf(state), '');
    const refusal = { message: /payload-key is missing, unreadable or damaged/, next: /--resolve discard/ };
    for (const text of ['damaged', '0'.repeat(2 * KEY_BYTES)]) {
      writeFileSync(file, text);
      await assert.rejects(openEncryption(state), refusal);
    }
    rmSync(file);
    await assert.rejects(openEncryption(state), refusal);
    assert.ok(!existsSync(file));
    rmSync(databaseOf(state));
    await openEncryption(state);
  });

  it('does not leave a finished database of 0.4.0 to be served', async (t) => {
    const { state } = blankState(t, { planned: { runId: 'dry run', request: '' } });
    writeFileSync(databaseOf(state), '');
    assert.equal((await openEncryption(state)).hasPlainRuns, false);
    assert.deepEqual([existsSync(databaseOf(state)), state.record.planned], [false, undefined]);
  });
});
