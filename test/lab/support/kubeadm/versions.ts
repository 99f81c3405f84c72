import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RELEASES } from '../../../../lab/kubeadm/releases.ts';
import type { KubernetesMinor } from '../../../../lib/lab-variants.ts';
import { testOneBackup } from '../backups/backup-lab.ts';
import { labs } from '../use-lab.ts';
import { openKubeadmLab } from './kubeadm-lab.ts';
import { restoreNewestData } from './newest-data.ts';

/** What must work on every supported version. Each case needs a healthy lab and leaves one, so it can run alone. */
export async function testVersion(kubernetes: KubernetesMinor): Promise<void> {
  const kubeadm = await openKubeadmLab({ ...labs['kubeadm-3'], kubernetes });
  const { fixture, lab } = kubeadm;
  const { etcd } = RELEASES[kubernetes];

  test(`the lab runs Kubernetes ${kubernetes} with etcd ${etcd}`, async () => {
    const { gitVersion } = await lab.api.get<{ gitVersion: string }>('/version');
    assert.ok(gitVersion.startsWith(`v${kubernetes}.`), gitVersion);
    const status = await lab.etcdctl('master-0', ['endpoint', 'status', '-w', 'json']);
    assert.ok(status.includes(`"version":"${etcd}.`), status);
  });

  testOneBackup(fixture);

  test('a restore picks the newest of three data directories', (t) =>
    restoreNewestData(t, kubeadm, { rotatesWal: false }));

  test('a restore picks the newest data with a rotated WAL', (t) =>
    restoreNewestData(t, kubeadm, { rotatesWal: true }));
}
