import assert from 'node:assert/strict';
import { test } from 'node:test';
import { faultNamed, faults } from '../../../lab/faults/index.ts';

test('every fault has a full sentence for its description, symptom and repair', () => {
  for (const { sentence, symptom, heal } of faults) {
    for (const text of [sentence, symptom, heal]) assert.match(text, /^\w.{10,}\.$/s);
  }
});

test('fault names are unique', () => {
  assert.equal(new Set(faults.map(({ name }) => name)).size, faults.length);
});

test('the error for an unknown fault lists all faults', () => {
  assert.throws(() => faultNamed('gremlin'), /Unknown fault gremlin.*kubelet-anonymous/);
});
