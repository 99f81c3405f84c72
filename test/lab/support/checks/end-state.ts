import assert from 'node:assert/strict';
import { exitCodes } from '../../../../client/exit-codes.ts';
import { on } from '../../../../lab/faults/shared/node-health.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';
import { layoutOf } from '../../../../lab/kubeadm/paths.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { runCpr } from '../cpr.ts';
import type { LabFixture } from '../lab-fixture.ts';

/** What etcd, its pod on OpenShift and the file system create in the data directory. */
const DATA_ENTRIES = /^(member|member-removed-archive-[\d-]+|revision\.json|\.revision\.new|lost\+found)$/;

const TEMPORARY_FILES = `shopt -s nullglob
find /etc/kubernetes /var/lib/kubelet/{pki,kubeconfig*} /var/lib/*-recovery -ignore_readdir_race \\
  '(' -name '*.cpr-*' -o -name 'cpr-etcd-tools*' -o -name '*.unfinished*' -o -name '.snapshot.*' ')' -prune -print
find /var/lib -maxdepth 1 -name cpr-backup`;

/** The last assertion of a recovery test: the masters have no leftovers, and `cpr diagnose` reports a healthy cluster. */
export async function assertHealthyAndClean(fixture: LabFixture, dataDirectory?: string): Promise<void> {
  const { lab } = fixture;
  await assertNoLeftovers(lab, dataDirectory);
  const worker = fixture.hasWorker() ? undefined : await fixture.startWorker();
  const isHealthy = async () => {
    const { code, stdout, stderr } = await runCpr(fixture, ['diagnose', lab.name]);
    return code === exitCodes.done || stdout + stderr;
  };
  try {
    // Components that the fault crashed may still be in their back-off.
    await waitUntil('a healthy diagnosis', isHealthy, { withinMs: 5 * 60_000, everyMs: 2000 });
  } finally {
    await worker?.kill();
  }
}

export async function assertNoLeftovers(lab: Lab, dataDirectory = layoutOf(lab).etcdData): Promise<void> {
  const leftovers = await Promise.all(lab.masters.map((node) => leftoversOn(lab, node, dataDirectory)));
  assert.deepEqual(leftovers.flat(), [], 'nothing is left on the masters');
}

export async function leftoversOn(
  lab: Lab,
  node: string,
  dataDirectory = layoutOf(lab).etcdData,
): Promise<string[]> {
  const lines = async (...argv: string[]) => (await on(lab, node, ...argv)).split('\n').filter(Boolean);
  // Data cannot be renamed out of a mount point, so its quarantine stays inside.
  const isMountPoint = (await lab.sh(node, ['mountpoint', '-q', dataDirectory])).code === 0;
  const extra = (await lines('ls', '-A', dataDirectory))
    .filter((name) => !DATA_ENTRIES.test(name) && !(isMountPoint && name.startsWith('quarantine-')))
    .map((name) => `${dataDirectory}/${name}`);
  return [...extra, ...(await lines('bash', '-ec', TEMPORARY_FILES))].map((path) => `${node}: ${path}`);
}
