import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import { decodeTextFile } from '../../domain/text-file.ts';
import { valueAt } from '../../worker/config/defaults.ts';
import { parseInventory } from '../../worker/config/inventory.ts';
import { schemaKeys } from '../../worker/config/schema/problems.ts';
import { inventorySchema } from '../../worker/config/schema/schema.ts';
import { parseYaml, valuesOf } from '../../worker/config/yaml.ts';
import { assertNoInternalError, fuzz, unlessRefused } from './support/fuzz.ts';
import {
  mutateText,
  mutateValue,
  overwrite,
  type Path,
  pathsIn,
  repeatedly,
  withValue,
} from './support/mutate.ts';

const valid = readFileSync(new URL('support/clusters.yaml', import.meta.url), 'utf8');
const written = valuesOf(parseYaml(valid));

const parse = (text: string) => parseInventory(text, { file: 'clusters.yaml', baseDir: '/etc/cpr' });
const read = (text: string) => unlessRefused('InventoryError', () => parse(text));

test('the inventory that is mutated is valid, and has every key', () => {
  parse(valid);
  const paths = pathsIn(written).map((path) => path.join('.').replace(/^defaults/, 'clusters.prod'));
  const isUsed = (key: string) =>
    paths.some((path) => new RegExp(`^${key.replace('<name>', '[^.]+')}$`).test(path));
  assert.deepEqual(
    schemaKeys(inventorySchema).filter(
      (key) => !key.startsWith('defaults') && !isUsed(key.replace('masters.<name>', 'masters.master-0')),
    ),
    [],
  );
});

fuzz('a damaged inventory is refused, or read without losing a name', 60, async (random) => {
  const text = random.pick([
    () => repeatedly(random, valid, mutateText),
    () => mutateText(random, valid),
    () => decodeTextFile(overwrite(random, Buffer.from(valid, random.pick(['utf8', 'utf16le'])))),
  ])();
  const inventory = await read(text);
  if (!inventory) return;
  assertNoInternalError(inventory);
  const source = valuesOf(parseYaml(text));
  for (const path of namedMaps) {
    const count = (from: unknown): number => Object.keys(valueAt(from, path) ?? {}).length;
    assert.equal(count(inventory), count(source), `an entry of ${path.join('.')} was dropped`);
  }
});

const namedMaps: Path[] = [
  ['clusters'],
  ['notify'],
  ['triggers', 'callers'],
  ['clusters', 'prod', 'masters'],
  ['clusters', 'prod', 'alerts'],
];

fuzz('an invalid value in the inventory never selects the default', 60, async (random) => {
  const path = random.pick(pathsIn(written));
  const changed = mutateValue(random, written, path);
  const inventory = await read(stringify(changed));
  const value = valueAt(changed, path);
  if (typeof value === 'boolean' && typeof valueAt(written, path) === 'boolean') return;
  // An empty map, list or string is a way to write that nothing is set.
  if (!inventory || [undefined, {}, [], ''].some((empty) => isDeepStrictEqual(value, empty))) return;
  assertNoInternalError(inventory);
  const without = withValue(written, path, undefined);
  if (!isDeepStrictEqual(changed, without))
    assert.notDeepEqual(inventory, await read(stringify(without)), `${path.join('.')} was ignored`);
});
