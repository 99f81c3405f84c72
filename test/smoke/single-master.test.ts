import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isOwnIdentity } from '../../lab/faults/shared/kubelet-credential.ts';
import { testBackups } from '../lab-long/backups/support/backup-lab.ts';
import { openKubeadmLab } from '../lab-long/kubeadm/support/kubeadm-lab.ts';
import { repair } from '../lab-long/kubeadm/support/kubelets.ts';
import { assertHealthyAndClean } from '../lab/support/checks/end-state.ts';
import { assertRepeated, repeating } from '../lab/support/repeat.ts';

// The real recovery in `npm test`, through the `cpr` command. Every mutating activity runs twice.
const kubeadm = await openKubeadmLab(1, {}, repeating);
const { lab, apply } = kubeadm;
const node = 'master-0';

test('KubeletAuthRecovery replaces a lost client certificate on a single kubeadm master', async (t) => {
  await apply('kubelet-certificate-missing');
  const containers = await lab.containers(node);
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
