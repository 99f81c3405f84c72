import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type LabVariant, whyUnsupported } from '../../../lib/lab-variants.ts';

const platform = 'kubeadm';
const cases: [LabVariant, RegExp][] = [
  [{ kubernetes: '1.34' }, /^supported/],
  [{ platform, kubernetes: '1.29', masters: 1, worker: true }, /^supported/],
  [{ platform, customized: true, masters: 1 }, /^supported/],
  [{ platform: 'main', kubernetes: '1.37' }, /^--kubernetes 1.37 requires --platform kubeadm/],
  [{ customized: true }, /^--customized requires --platform kubeadm/],
  [{ platform, customized: true, masters: 3 }, /on one master/],
  [{ platform, customized: true, worker: true }, /without a worker/],
  [{ platform, customized: true, kubernetes: '1.29' }, /installs Kubernetes 1.34/],
];

test('a combination of options that no lab has is refused with the reason', () => {
  for (const [variant, expected] of cases)
    assert.match(whyUnsupported(variant)?.what ?? 'supported', expected);
});
