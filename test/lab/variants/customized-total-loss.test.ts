import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { identityOf } from '../support/backups/backup-lab.ts';
import { giveFile, takeBackup } from '../support/drills/backups.ts';
import { bootBlankMachine } from '../support/drills/machines.ts';
import { approve, openRescueLab } from '../support/rescue/rescue-lab.ts';

const { lab, sh, host, admin, expectRescued } = await openRescueLab({
  platform: 'kubeadm',
  masters: 1,
  customized: true,
});

test('with other paths, ports and keys, an abort leaves the machine blank, and the next rebuild succeeds', async (t) => {
  await lab.kubectl(['create', 'secret', 'generic', 'drill', '--from-literal=key=value']);
  const { path } = await takeBackup(lab);
  await bootBlankMachine(lab, 'master-0', { hostname: 'server-b' });
  const person = await admin();
  giveFile(person, identityOf(lab), 'key');
  giveFile(person, path, 'backup.age');
  const command = `cpr rescue ${host()} --from backup.age --backup-key key`;
  // Fails once, after the files have been unpacked.
  await sh(
    'master-0',
    `mkdir -p /data/etcd/lost+found; cd /usr/local/bin
    printf '%s\\n' '#!/bin/bash' '/usr/bin/tar "$@" || exit' '[ "$1" != -xpf ] || { rm "$0"; exit 1; }' >tar; chmod +x tar`,
  );

  const aborted = person.start(command);
  await approve(aborted, 'ControlPlaneRebuild');
  await aborted.answer(/or quit: /, 'abort');
  await aborted.exits(exitCodes.usage);
  t.diagnostic(aborted.screen());
  assert.equal(await sh('master-0', 'find /etc/kubernetes /data/etcd -type f'), '');

  const terminal = person.start(command);
  await approve(terminal, 'ControlPlaneRebuild');
  await expectRescued(t, person, terminal);
  assert.equal(await lab.kubectl(['get', 'secret', 'drill', '-o', 'jsonpath={.data.key}']), btoa('value'));
});
