import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { cpr } from '../support/cpr.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { labs } from '../support/use-lab.ts';

const { fixture, lab, sh, restartWorker, complete, losingNoWrite } = await openKubeadmLab(labs['kubeadm-3']);
const example = join(import.meta.dirname, '../../../examples/rolling-restart/runbook.ts');
const apiServers = () =>
  Promise.all(lab.masters.map((node) => sh(node, 'crictl ps -q --name kube-apiserver')));

test('the example runbook restarts three masters, and loses no write', async (t) => {
  appendFileSync(fixture.inventory, `runbooks: ${JSON.stringify([example])}\n`);
  await restartWorker();
  const before = await apiServers();
  await cpr(fixture, ['recover', lab.name, '--runbook=RollingRestart'], exitCodes.waiting);
  await losingNoWrite(t, () => complete(t));
  assert.deepEqual(
    (await apiServers()).filter((id) => before.includes(id)),
    [],
  );
  await assertHealthyAndClean(fixture);
});
