import assert from 'node:assert/strict';
import { test } from 'node:test';
import { podDigest } from '../../../../activities/cluster/kubelet/parse/pod-digest.ts';

const digestWith = (variable: object) =>
  podDigest({ spec: { containers: [{ env: [{ name: 'A', ...variable }] }] } });
const from = (fieldRef: object) => digestWith({ valueFrom: { fieldRef } });

test('a manifest matches its mirror pod despite the defaults of environment variables', () => {
  assert.equal(from({ fieldPath: 'metadata.name' }), from({ apiVersion: 'v1', fieldPath: 'metadata.name' }));
  assert.notEqual(from({ fieldPath: 'metadata.name' }), from({ fieldPath: 'status.hostIP' }));
  assert.equal(digestWith({ value: '' }), digestWith({}));
});
