import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parse, stringify } from 'yaml';
import { observationFile } from '../../../client/must-gather/gathered-observation.ts';
import { filesOf } from '../../../client/must-gather/write/write.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import {
  type Files,
  healthyGathering,
  inDirectory,
  readGathered,
  standardFiles,
} from './support/archives.ts';

const runs = { seed: 1, numRuns: 25 };

const junk = fc.oneof(
  fc.constantFrom<unknown>(null, '', [], {}, [null], { a: null }, -1, '2026-13-45T99:99:99Z'),
  fc.jsonValue({ maxDepth: 1 }),
);

/** The value with about 3% of its fields, at any depth, replaced by junk. */
function corrupted(value: unknown): fc.Arbitrary<unknown> {
  return fc.oneof({ arbitrary: withCorruptedFields(value), weight: 32 }, { arbitrary: junk, weight: 1 });
}

function withCorruptedFields(value: unknown): fc.Arbitrary<unknown> {
  if (Array.isArray(value)) return fc.tuple(...value.map(corrupted));
  if (typeof value !== 'object' || value === null) return fc.constant(value);
  return fc.record(Object.fromEntries(Object.entries(value).map(([key, one]) => [key, corrupted(one)])));
}

function corruptedFile([path, text]: Files[0]): fc.Arbitrary<Files[0]> {
  return corrupted(parse(String(text))).map((value) => [
    path,
    path.endsWith('.yaml') ? stringify(value) : JSON.stringify(value),
  ]);
}

function corrupting(files: Files, shouldCorrupt: (path: string) => boolean): fc.Arbitrary<Files> {
  return fc.tuple(...files.map((file) => (shouldCorrupt(file[0]) ? corruptedFile(file) : fc.constant(file))));
}

test('a malformed observation file is skipped, and the other files are read', async (t) => {
  const mustGathers = corrupting(filesOf(healthyGathering()), (path) => path === observationFile);
  await fc.assert(
    fc.asyncProperty(mustGathers, async (files) => {
      const { observation, open, etcd } = await readGathered(inDirectory(t, files));
      assert.ok(Array.isArray(diagnose(observation, open, etcd)));
    }),
    runs,
  );
});

test('a must-gather with malformed objects is read as far as possible', async (t) => {
  const mustGathers = corrupting(standardFiles(), (path) => path !== 'timestamp');
  await fc.assert(
    fc.asyncProperty(mustGathers, async (files) => {
      const read = await readGathered(inDirectory(t, files)).catch((error: Error) => {
        if (error.name === 'MustGatherError') return undefined;
        throw error;
      });
      if (read) assert.ok(Array.isArray(diagnose(read.observation, read.open, read.etcd)));
    }),
    runs,
  );
});
