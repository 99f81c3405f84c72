import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { expectApiInsideCluster } from '../support/rescue/addons.ts';
import { approve, openRescueLab } from '../support/rescue/rescue-lab.ts';

const { lab, sh, host, admin, expectRescued } = await openRescueLab({
  platform: 'kubeadm',
  masters: 3,
  addons: true,
});

test('a machine with a blocked API port is refused, and after its replacement pods reach every API server', async (t) => {
  await sh('master-2', 'kubeadm reset -f');
  const person = await admin();
  const command = `cpr rescue ${host()} --replace master-2`;

  const rule = 'INPUT -i eth0 -p tcp --dport 6443 -j DROP';
  await sh('master-2', `iptables -A ${rule}`);
  const refused = await person.sh(`${command} --dry-run`);
  assert.match(refused.text, /:6443 unreachable: check the firewall/);
  assert.equal(refused.code, exitCodes.refused);
  await sh('master-2', `iptables -D ${rule}`);

  const terminal = person.start(command);
  await approve(terminal, 'MasterReplacement');
  await expectRescued(t, person, terminal);
  await expectApiInsideCluster(lab);
});
