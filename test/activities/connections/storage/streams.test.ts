import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { describe, it } from 'node:test';
import { Decrypter, generateHybridIdentity, identityToRecipient } from 'age-encryption';
import { startEncryption } from '../../../../activities/connections/storage/encrypt.ts';
import { createSnapshotReader } from '../../../../activities/connections/storage/snapshot-reader.ts';
import {
  archiveOf,
  identity,
  resourcesName,
  sha256,
  snapshotName,
  snapshotOf,
  tarOf,
} from '../../../support/backups/backups.ts';

function chunksOf(bytes: Buffer, size: number): Buffer[] {
  return Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) =>
    bytes.subarray(index * size, (index + 1) * size),
  );
}

async function roundTrip(key: string, plain: Buffer, size: number, keys = [key]): Promise<Buffer> {
  const encryption = await startEncryption(...(await Promise.all(keys.map(identityToRecipient))));
  const parts = [
    ...chunksOf(plain, size).flatMap((chunk) => encryption.update(chunk)),
    ...encryption.final(),
  ];
  const decrypter = new Decrypter();
  decrypter.addIdentity(key);
  return Buffer.from(await decrypter.decrypt(Buffer.concat(parts)));
}

describe('encryption', () => {
  it("is read by the library's own cipher, around every chunk boundary and past 256 chunks", async () => {
    for (const length of [0, 1, 65_535, 65_536, 65_537, 131_072, 258 * 65_536]) {
      const plain = randomBytes(length);
      for (const size of length > 1e6 ? [1e6] : [1000, 65_536, 200_000])
        assert.ok(
          (await roundTrip(identity, plain, size)).equals(plain),
          `${length} bytes in chunks of ${size}`,
        );
    }
  });

  it('works with a post-quantum key', async () => {
    const plain = randomBytes(70_000);
    assert.deepEqual(await roundTrip(await generateHybridIdentity(), plain, 5000), plain);
  });

  it('works with an ordinary key and a post-quantum key together, which an inventory may list', async () => {
    const plain = randomBytes(100);
    const keys = [identity, await generateHybridIdentity()];
    for (const key of keys) assert.deepEqual(await roundTrip(key, plain, 100, keys), plain);
  });
});

async function read(kind: 'snapshot' | 'backup', plain: Buffer, size = 65_536) {
  const reader = createSnapshotReader(kind);
  for (const chunk of chunksOf(plain, size)) await reader.write(chunk);
  return reader.finish();
}

describe('reading a snapshot', () => {
  const snapshot = snapshotOf(4096);
  it('gives the same digest for any chunk size, bare or in an archive', async () => {
    const expected = { sha256: sha256(snapshot), bytes: snapshot.length, trailerMatches: true };
    for (const size of [1, 31, 32, 33, 4100, 1e6]) {
      assert.deepEqual(await read('snapshot', snapshot, size), expected);
      assert.deepEqual(await read('backup', await archiveOf(snapshot), size), expected);
    }
  });

  it('notices a wrong trailer', async () => {
    assert.equal((await read('snapshot', snapshot.subarray(1))).trailerMatches, false);
  });

  it('refuses an archive that is truncated, incomplete, or names a path', async () => {
    const large = snapshotOf(1e6);
    await assert.rejects(read('backup', (await archiveOf(large)).subarray(0, 500_000)), /end of data/);
    await assert.rejects(read('backup', await tarOf({ [resourcesName]: snapshot })), /no snapshot/);
    const escaping = await tarOf({ [resourcesName]: snapshot, [`../${snapshotName}`]: large });
    await assert.rejects(read('backup', escaping), /unexpected file/);
  });
});
