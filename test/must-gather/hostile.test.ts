import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse, stringify } from 'yaml';
import { diagnose } from '../../domain/diagnosis/diagnose.ts';
import { observationFile } from '../../must-gather/gathered-observation.ts';
import { filesOf } from '../../must-gather/write/write.ts';
import { seeded } from '../support/seeded.ts';
import { type Files, healthyLook, inDirectory, look, standardFiles } from './support/archives.ts';

const strange = [null, 7, '', 'x', true, [], {}, [null], { a: null }, ['x'], -1, '2026-13-45T99:99:99Z'];

/** The same with some fields replaced by something that no API server writes. */
function spoilt(value: unknown, random: () => number): unknown {
  if (random() < 0.03) return strange[Math.floor(random() * strange.length)];
  if (Array.isArray(value)) return value.map((one) => spoilt(one, random));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, spoilt(one, random)]));
}

test('a malformed observation file is skipped, and the other files are read', async (t) => {
  for (let seed = 1; seed <= 25; seed += 1) {
    const random = seeded(seed);
    const files = filesOf(healthyLook()).map(([path, text]): Files[0] => [
      path,
      path === observationFile ? JSON.stringify(spoilt(JSON.parse(text), random)) : text,
    ]);
    const { observation, open, etcd } = await look(inDirectory(t, files));
    assert.ok(Array.isArray(diagnose(observation, open, etcd)), `seed ${seed}`);
  }
});

test('a must-gather with malformed objects is read as far as possible', async (t) => {
  for (let seed = 1; seed <= 25; seed += 1) {
    const random = seeded(seed);
    const files = standardFiles().map(([path, text]): Files[0] => {
      const value = path === 'timestamp' ? text : spoilt(parse(String(text)), random);
      return [path, path.endsWith('.yaml') ? stringify(value) : JSON.stringify(value)];
    });
    const { observation, open, etcd } = await look(inDirectory(t, files)).catch((error: Error) => {
      if (error.name === 'MustGatherError')
        return { observation: undefined, open: undefined, etcd: undefined };
      throw new Error(`seed ${seed}`, { cause: error });
    });
    if (observation) assert.ok(Array.isArray(diagnose(observation, open, etcd)), `seed ${seed}`);
  }
});
