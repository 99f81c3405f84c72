import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseInventory } from '../../../worker/config/inventory.ts';

/** `test/fuzz/inventory.test.ts` tries random damage. */

const parse = (text: string) => parseInventory(text, { file: 'clusters.yaml', baseDir: '/etc/cpr' });

test('nesting that is too deep for the YAML library is refused', () => {
  for (const opening of ['[', '- ', 'a: '])
    assert.throws(() => parse(`clusters:\n  ${opening.repeat(20_000)}\nnotify: {}\n`), {
      name: 'InventoryError',
      message: /^clusters.yaml: .*nested/,
    });
});

test('a cluster whose name JavaScript reserves is refused, and not dropped', () => {
  assert.throws(() => parse('clusters:\n  __proto__: { simulated: ./state.json }\n'), {
    name: 'InventoryError',
  });
});
