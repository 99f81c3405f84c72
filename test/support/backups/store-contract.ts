import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { pruneBackups } from '../../../activities/backups/storage.ts';
import { eachCopy, nameOf, newestCopy } from '../../../activities/connections/storage/copies.ts';
import { type ObjectStore, writeText } from '../../../activities/connections/storage/object-store.ts';
import { discardUnfinished, storeCopy } from '../../../activities/connections/storage/store-copy.ts';
import { copyName } from '../../../domain/backups/record.ts';
import { backupDetails, recipient, snapshotOf, storeSample, untested } from './backups.ts';

const onDay = (day: number) => ({
  run: `eb-${day}`,
  time: `2026-11-${String(day).padStart(2, '0')}T06:00:00.000Z`,
});
const key = { cluster: 'lab', kind: 'backup', ...onDay(5) } as const;
const backup = backupDetails();
const namesIn = async (store: ObjectStore) => [...(await store.list('')).keys()].toSorted();
const runsIn = async (store: ObjectStore) =>
  await Array.fromAsync(eachCopy(store, 'lab'), ({ key: { run }, fault }) =>
    fault ? `${run} ${fault.status}` : run,
  );
const prune = (store: ObjectStore, day: number) =>
  pruneBackups(store, { name: 'lab', backups: { keep: { copies: 1 }, restoreTest: true } }, `eb-${day}`);

/** What must hold for a directory and for a bucket. `open` returns an empty store. */
export function testStore(open: (t: TestContext) => ObjectStore): void {
  it('stores a file and its record, and lists copies of both kinds by time', async (t) => {
    const store = open(t);
    const large = await storeSample(store, onDay(2), { backup, snapshot: snapshotOf(12 * 1024 ** 2) });
    assert.deepEqual(await namesIn(store), [nameOf(large), `${nameOf(large)}.json`]);
    await storeSample(store, onDay(3));
    await storeSample(store, onDay(1));
    await storeSample(store, { ...onDay(4), cluster: 'lab-2' });
    assert.deepEqual(await runsIn(store), ['eb-3', 'eb-2', 'eb-1']);
  });

  it('orders the copies of one second by their records', async (t) => {
    const store = open(t);
    for (const [run, ms] of Object.entries({ 'eb-a': 500, 'eb-b': 900, 'eb-c': 100 }))
      await storeSample(store, { run, time: `2026-11-28T06:00:00.${ms}Z` }, { backup });
    assert.deepEqual(await runsIn(store), ['eb-b', 'eb-a', 'eb-c']);
  });

  it('leaves nothing if the content fails halfway', async (t) => {
    const store = open(t);
    const storing = storeCopy(store, { ...key, recipient }, async (write) => {
      await write(Buffer.alloc(12 * 1024 ** 2));
      throw new Error('connection lost');
    });
    await assert.rejects(storing, /connection lost/);
    assert.deepEqual(await namesIn(store), []);
  });

  it('keeps no copy that reads back differently', async (t) => {
    const store = open(t);
    const altering: ObjectStore = {
      ...store,
      async *read(name) {
        for await (const chunk of store.read(name)) yield chunk.map((byte) => byte ^ 1);
      },
    };
    await assert.rejects(storeSample(altering, onDay(1), { backup }), /stored incorrectly: the SHA-256/);
    assert.deepEqual(await namesIn(store), []);
  });

  it('removes an upload without a record for its own run, or after a day, and only if cpr began it', async (t) => {
    const store = open(t);
    const killed = async (day: number, hour = '06') => {
      const began = { ...key, run: `eb-${day}`, time: onDay(day).time.replace('T06', `T${hour}`) };
      await writeText(store, `${copyName(began)}.unfinished`, JSON.stringify(began));
      await writeText(store, copyName(began), 'partial');
      return [copyName(began), `${copyName(began)}.unfinished`];
    };
    await killed(1);
    await killed(5);
    const stillRunning = await killed(4, '23');
    const foreign = copyName({ ...key, ...onDay(2) });
    await writeText(store, foreign, 'copied here by a person');
    // Killed between the record and the removal of the marker.
    const whole = nameOf(await storeSample(store, onDay(3), { backup }));
    await writeText(store, `${whole}.unfinished`, JSON.stringify({ ...key, ...onDay(3) }));
    assert.deepEqual(await runsIn(store), ['eb-3', 'eb-2 damaged']);
    await discardUnfinished(store, key);
    assert.deepEqual(await namesIn(store), [foreign, whole, `${whole}.json`, ...stillRunning]);
  });

  it('does not count a truncated backup as good, and keeps the tested one before it', async (t) => {
    const store = open(t);
    await storeSample(store, onDay(1), { backup });
    await storeSample(store, onDay(2), { backup });
    await writeText(store, nameOf(await storeSample(store, onDay(3), { backup })), 'truncated');
    assert.equal((await newestCopy(store, 'lab'))?.record.run, 'eb-2');
    await storeSample(store, onDay(4), { backup: untested });
    assert.deepEqual(await prune(store, 4), { deleted: 1 });
    assert.deepEqual(await runsIn(store), ['eb-4', 'eb-3 damaged', 'eb-2']);
  });

  it('keeps the record of a lost backup until it expires, and does not count it', async (t) => {
    const store = open(t);
    await storeSample(store, onDay(2), { backup });
    for (const day of [1, 3]) await store.remove(nameOf(await storeSample(store, onDay(day), { backup })));
    await storeSample(store, onDay(4), { backup: untested });
    assert.deepEqual(await prune(store, 4), { deleted: 0 });
    assert.deepEqual(await runsIn(store), ['eb-4', 'eb-3 missing', 'eb-2']);
  });

  it('deletes no file for a marker or a record that has another name', async (t) => {
    const store = open(t);
    const other = copyName({ ...key, ...onDay(1) });
    await writeText(store, copyName(key), 'copied here by a person');
    await writeText(store, `${other}.unfinished`, JSON.stringify(key));
    const record = await storeSample(store, onDay(9), { backup });
    await writeText(store, other, 'x'.repeat(record.fileBytes));
    await writeText(store, `${other}.json`, JSON.stringify(record));
    await prune(store, 9);
    assert.deepEqual(await runsIn(store), ['eb-9', 'eb-5 damaged', 'eb-1 damaged']);
  });

  it("prunes only this cluster's backups, and only after this run's backup is listed", async (t) => {
    const store = open(t);
    await storeSample(store, onDay(1));
    await storeSample(store, onDay(2), { backup: backupDetails({ authorities: ['another'] }) });
    await storeSample(store, onDay(3), { backup });
    await storeSample(store, onDay(4), { backup });
    const foreign = copyName({ ...key, ...onDay(1) });
    for (const name of [foreign, `${foreign}.json`]) await writeText(store, name, '{}');
    assert.deepEqual(await prune(store, 9), { deleted: 0 });
    assert.deepEqual(await prune(store, 4), { deleted: 1 });
    assert.deepEqual(await runsIn(store), ['eb-4', 'eb-2', 'eb-1 damaged', 'eb-1']);
    assert.equal((await namesIn(store)).length, 8);
  });
}
