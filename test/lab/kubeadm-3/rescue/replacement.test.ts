import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../../client/exit-codes.ts';
import { powerOff } from '../../../../lab/faults/shared/power.ts';
import { commandIn, expectNoKeys, openDrillLab } from '../../support/drills/drill-lab.ts';
import { bootBlankMachine } from '../../support/drills/machines.ts';
import { approve, hostKeyPrompt } from '../../support/rescue/rescue-lab.ts';
import { labs } from '../../support/use-lab.ts';

const { lab, sh, host, admin, expectMaster, expectRescued, startWriting } = await openDrillLab(
  labs['kubeadm-3'],
);
const rescue = `cpr rescue ${host()}`;
const members = async () => (await lab.etcdctl('master-0', ['member', 'list'])).trim().split('\n');

/** Puts a script in front of a program on the node, until the returned function is called. */
async function intercept(node: string, program: string, script: string) {
  const file = `/usr/local/bin/${program}`;
  await sh(
    node,
    `printf '%s\\n' '#!/bin/bash' '${script}' 'exec /usr/bin/${program} "$@"' >${file}; chmod +x ${file}`,
  );
  return () => sh(node, `rm ${file}`);
}

/** The worst case: the member already votes. */
const failAfterJoining = '[ "$1" != join ] || { /usr/bin/kubeadm "$@"; echo error: injected; exit 1; }';

test('after kubeadm reset: bad machines are refused, a failed join is aborted, and the next one succeeds', async (t) => {
  const person = await admin();
  const expectNoLoss = await startWriting(t);
  await sh('master-2', 'kubeadm reset -f');
  const expectRefusal = async (flags: string, pattern: RegExp) => {
    const { code, text, stdout } = await person.sh(`${rescue} --replace master-2 ${flags}`);
    t.diagnostic(stdout);
    assert.match(text, pattern);
    assert.equal(code, exitCodes.refused);
  };
  await expectRefusal(`--with ${lab.address('master-1')}`, /belongs to a cluster or holds etcd data/);
  let undo = await intercept('master-2', 'kubelet', 'echo Kubernetes v1.20.0; exit');
  await expectRefusal('', /kubelet is v1\.20\.0/);
  await undo();

  undo = await intercept('master-2', 'kubeadm', failAfterJoining);
  const failing = person.start(rescue);
  await approve(failing, 'MasterReplacement');
  await failing.answer(/or quit: /, 'abort');
  await failing.exits(exitCodes.usage);
  t.diagnostic(failing.screen());
  assert.equal((await members()).length, 2);
  assert.equal(
    await sh('master-2', 'find /etc/kubernetes /var/lib/etcd -name "*.key" -o -name "*.conf" -o -name db'),
    '',
  );
  await undo();

  const terminal = person.start(rescue);
  await approve(terminal, 'MasterReplacement');
  await expectRescued(t, person, terminal);
  await expectMaster('master-2');
  await expectNoLoss();
});

test('two masters are gone for good: a join is retried with one survivor, and cpr is killed in the next', async (t) => {
  const person = await admin();
  const expectNoLoss = await startWriting(t);
  await person.sh(`cpr diagnose ssh://${host()}`);
  await powerOff(lab, ['master-1', 'master-2']);
  await bootBlankMachine(lab, 'master-1');
  const refusal = await person.sh(`cpr diagnose ssh://${host()}`);
  t.diagnostic(refusal.text);
  await person.sh(commandIn(refusal.text, /^ssh-keygen .*-R/));

  const undo = await intercept('master-1', 'kubeadm', failAfterJoining);
  const first = person.start(`${rescue} --off master-1,master-2 --confirmation-wait 10s`);
  await first.answer(hostKeyPrompt, 'yes');
  await approve(first, 'EtcdQuorumRestore');
  await approve(first, 'MasterReplacement');
  await first.expect(/or quit: /);
  await undo();
  first.type('retry\r');
  const next = commandIn(await first.exits(exitCodes.findings), /--replace master-2/);
  t.diagnostic(first.screen());

  await bootBlankMachine(lab, 'master-2', { hostname: 'master-3', address: `${lab.settings.subnet}.23` });
  const command = `${next} --with ${lab.address('master-2')}`;
  const killed = person.start(command);
  await killed.answer(hostKeyPrompt, 'yes');
  await approve(killed, 'MasterReplacement');
  await killed.expect(/for kubeadm to join/);
  killed.signal('SIGKILL');
  await killed.exits(137);
  assert.doesNotMatch(await expectRescued(t, person, person.start(command)), /OldMemberGuard/);
  assert.equal((await members()).length, 3);
  for (const node of ['master-1', 'master-2']) await expectMaster(node);
  await expectNoKeys(person);
  await expectNoLoss();
});
