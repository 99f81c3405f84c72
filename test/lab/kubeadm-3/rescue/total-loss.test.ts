import assert from 'node:assert/strict';
import { test } from 'node:test';
import { identityOf } from '../../support/backups/backup-lab.ts';
import { giveFile, takeBackup } from '../../support/drills/backups.ts';
import { openDrillLab } from '../../support/drills/drill-lab.ts';
import { bootBlankMachine } from '../../support/drills/machines.ts';
import { approve } from '../../support/rescue/rescue-lab.ts';
import { labs } from '../../support/use-lab.ts';

const { lab, host, admin, expectMaster, expectRescued } = await openDrillLab(labs['kubeadm-3']);

test("one command rebuilds three reinstalled masters, starting from another master's backup", async (t) => {
  const { path, record } = await takeBackup(lab);
  for (const node of lab.masters) await bootBlankMachine(lab, node);
  const person = await admin();
  giveFile(person, identityOf(lab), 'key');
  giveFile(person, path, 'backup.age');
  const first = lab.masters.find((node) => node !== record.node);
  const terminal = person.start(`cpr rescue ${host(first)} --from backup.age --backup-key key`);
  for (const runbook of ['ControlPlaneRebuild', 'MasterReplacement', 'MasterReplacement'])
    await approve(terminal, runbook);
  await expectRescued(t, person, terminal);
  for (const node of lab.masters) await expectMaster(node);
  assert.equal((await lab.kubectl(['get', 'nodes'])).match(/ Ready /g)?.length, 3);
});
