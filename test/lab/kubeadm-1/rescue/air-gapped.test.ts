import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connectNode, disconnectNode, namespaceOf } from '../../../../lab/node/network.ts';
import { WORKER } from '../../../../lab/settings.ts';
import { mustRun } from '../../../../lib/process.ts';
import { sharedArchive } from '../../../installed/support/archive.ts';
import { onlyPrograms } from '../../../installed/support/user.ts';
import { newPerson } from '../../support/rescue/person.ts';
import { approve, hostKeyPrompt, rescuesOn } from '../../support/rescue/rescue-lab.ts';
import { exclusive, labs, useLab } from '../../support/use-lab.ts';

// `cpr` needs the first two, and the test the others.
const path = await onlyPrograms('ssh', 'ssh-keygen', 'sha256sum', 'cp', 'script', 'stty', 'grep');
const archive = await sharedArchive();
const { lab, host, apply, expectRescued } = rescuesOn(await useLab(exclusive(labs['kubeadm-1'])), path);

test('on a bastion without outside access, the archive and an SSH key repair a master', async (t) => {
  // This lab has no worker node, so the bastion takes its place on the switch. Its only route is to the lab's subnet.
  const bastion = namespaceOf(lab.settings, WORKER);
  t.after(() => disconnectNode(lab.settings, WORKER));
  await connectNode(lab.settings, WORKER);
  await mustRun(['ip', '-n', bastion, 'route', 'del', 'default']);
  const ada = await newPerson(lab, path, { network: `/run/netns/${bastion}` });
  const unpacked = await ada.sh(
    `cp ${archive.file} ${archive.file}.sha256 . && sha256sum -c *.sha256 && tar -xzf *.tar.gz`,
  );
  assert.equal(unpacked.code, 0, unpacked.text);

  await apply('certificates-expired-after-shutdown');
  const terminal = ada.start(`${archive.name}/bin/cpr rescue ${host()}`);
  await terminal.answer(hostKeyPrompt, 'yes');
  await approve(terminal, 'ControlPlaneCertificates');
  assert.doesNotMatch(await expectRescued(t, ada, terminal), /Fetching|download/);
});
