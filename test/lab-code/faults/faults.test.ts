import assert from 'node:assert/strict';
import { test } from 'node:test';
import { faultNamed, faults, faultsOf } from '../../../lab/faults/index.ts';
import { MASTERS } from '../../../lab/settings.ts';

const onKubeadm = faultsOf({ platform: 'kubeadm', masters: MASTERS });

test('every fault has a full sentence for its description, symptom and repair', () => {
  for (const { sentence, symptom, heal } of [...faults, ...onKubeadm]) {
    for (const text of [sentence, symptom, heal]) assert.match(text, /^\w.{10,}\.$/s);
  }
});

test('fault names are unique', () => {
  for (const list of [faults, onKubeadm, faultsOf()])
    assert.equal(new Set(list.map(({ name }) => name)).size, list.length);
});

test('the error for an unknown fault lists all faults', () => {
  assert.throws(() => faultNamed('gremlin'), /Unknown fault gremlin.*kubelet-anonymous/);
});
