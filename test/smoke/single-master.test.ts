import assert from 'node:assert/strict';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { exitCodes } from '../../client/exit-codes.ts';
import { isOwnIdentity } from '../../lab/faults/shared/kubelet-credential.ts';
import { run } from '../../lib/process.ts';
import { root } from '../installed/support/install.ts';
import { testBackups } from '../lab/support/backups/backup-lab.ts';
import { assertHealthyAndClean } from '../lab/support/checks/end-state.ts';
import { openKubeadmLab } from '../lab/support/kubeadm/kubeadm-lab.ts';
import { repair } from '../lab/support/kubeadm/kubelets.ts';
import { assertRepeated, repeating } from '../lab/support/repeat.ts';
import { labs } from '../lab/support/use-lab.ts';

// The real recovery in `npm test`, through the `cpr` command. Every mutating activity runs twice.
const kubeadm = await openKubeadmLab(labs['kubeadm-1'], {}, repeating);
const { lab, apply, sh } = kubeadm;
const node = 'master-0';

test('KubeletAuthRecovery replaces a lost client certificate on a single kubeadm master', async (t) => {
  await apply('kubelet-certificate-missing');
  const containers = await lab.containers(node);
  await t.test('before that, cpr rescue plans the repair, starts it and rolls it back', startAndAbortRescue);
  const { acts } = await repair(t, kubeadm, ['KubeletAuthRecovery', node]);
  assertRepeated([kubeadm.worker()], ['backUpKubelet', 'restartKubelet']);
  assert.deepEqual(
    acts.map((act) => act.split(/\W/)[0]),
    ['backed', 'issued', 'linked', 'restarted', 'concluded'],
    'each change was made once',
  );
  assert.ok(await isOwnIdentity(lab, node));
  assert.deepEqual(await lab.containers(node), containers, 'every container kept running');
  await assertHealthyAndClean(kubeadm.fixture);
});

testBackups(kubeadm.fixture);

/** The first step is made to fail, because a whole repair takes minutes. See test/lab/kubeadm-1/rescue for those. */
async function startAndAbortRescue(): Promise<void> {
  await using state = await mkdtempDisposable(join(tmpdir(), 'cpr-state-'));
  async function rescue(expected: number, ...flags: string[]) {
    const argv = [
      join(root, 'bin/cpr'),
      'rescue',
      '-F',
      join(lab.dir, 'ssh/config'),
      node,
      '-o',
      'json',
      ...flags,
    ];
    const { code, stdout, stderr } = await run(argv, { env: { XDG_STATE_HOME: state.path } });
    assert.equal(code, expected, stdout + stderr);
    return JSON.parse(stdout);
  }
  const { digest } = await rescue(exitCodes.done, '--dry-run');
  await sh(node, 'mkdir -p /var/lib/kubelet-recovery; mount -o bind,ro /var/lib/kubelet-recovery{,}');
  const blocked = await rescue(exitCodes.waiting, '--digest', digest);
  assert.match(blocked.runs[0].state.blocked.error, /Read-only file system/);
  await sh(node, 'umount /var/lib/kubelet-recovery');
  const aborted = await rescue(exitCodes.usage, '--resolve', 'abort');
  assert.equal(aborted.runs[0].state.outcome.status, 'aborted');
}
