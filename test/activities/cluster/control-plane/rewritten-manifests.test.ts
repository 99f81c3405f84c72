import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { ApiSession } from '../../../../activities/cluster/control-plane/api-session.ts';
import { withoutRewrites } from '../../../../activities/cluster/control-plane/observe-master.ts';
import type { NodeObservation } from '../../../../activities/cluster/kubelet/parse/kubelet.ts';
import { parsePodDigests } from '../../../../activities/cluster/kubelet/parse/manifests.ts';
import { known, valueOf } from '../../../../domain/cluster/reading.ts';

/** A manifest that kubeadm 1.34 wrote, and the mirror pod that its kubelet created. */
const recorded = (file: string) => readFileSync(new URL(`recorded/${file}`, import.meta.url), 'utf8');
const manifest = recorded('kube-scheduler.yaml');
const mirror = JSON.parse(recorded('kube-scheduler-mirror.json')) as {
  metadata: { annotations: Record<string, string> };
};
const mirrorHash = mirror.metadata.annotations['kubernetes.io/config.mirror'];

async function isPendingChange(
  body: string,
  { runningHash = mirrorHash, items = [mirror] } = {},
): Promise<boolean> {
  const file = 'kube-scheduler.yaml';
  const observed = {
    kubelet: { nodeName: 'master-0', manifests: [{ file, runningHash, writtenSince: true }] },
    podDigests: parsePodDigests({ 'manifest.0.file': file, 'manifest.0.body': body }),
  } as NodeObservation;
  const session = { api: { get: async () => ({ items }) }, endpoint: Promise.resolve(known({}, '')) };
  // The fake session has only the members that withoutRewrites uses.
  const result = await withoutRewrites(known(observed, 'ssh'), session as unknown as ApiSession);
  return valueOf(result)?.kubelet.manifests[0]?.writtenSince === true;
}

test('a manifest that still describes the running pod is not a pending change', async () => {
  assert.equal(await isPendingChange(manifest), false);
  assert.equal(await isPendingChange(`# Managed by Ansible\n${manifest}`), false);
});

for (const [what, from, to] of [
  ['a flag', 'leader-elect=true', 'leader-elect=false'],
  ['the image', 'v1.34.3', 'v1.35.0'],
  ['a value that is now the default', 'scheme: HTTPS', 'scheme: HTTP'],
  ['a removed field', '  hostNetwork: true\n', ''],
  ['a volume', 'path: /etc/kubernetes/scheduler.conf', 'path: /srv/scheduler.conf'],
  ['an annotation', 'metadata:\n', 'metadata:\n  annotations: {restart: now}\n'],
] as const) {
  test(`a change to ${what} is pending`, async () => {
    assert.equal(await isPendingChange(manifest.replace(from, to)), true);
  });
}

test('without a mirror of the running pod, a rewritten manifest counts as changed', async () => {
  assert.equal(await isPendingChange(manifest, { items: [] }), true);
  assert.equal(await isPendingChange(manifest, { runningHash: 'an older pod' }), true);
});
