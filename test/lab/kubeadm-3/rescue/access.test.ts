import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { exitCodes } from '../../../../client/exit-codes.ts';
import type { Person } from '../../support/rescue/person.ts';
import { hostKeyPrompt, openRescueLab } from '../../support/rescue/rescue-lab.ts';

// The ways to log in, against real sshd and sudo. Nothing is repaired.
const { lab, sh, host, stranger, admin } = await openRescueLab({
  platform: 'kubeadm',
  masters: 3,
  worker: true,
});
const [first, second, third] = lab.masters.map((node) => lab.address(node));
const diagnose = `cpr diagnose ssh://${host()}`;

async function expectAllMasters(person: Person, command: string): Promise<void> {
  const { code, stdout, text } = await person.sh(`${command} -o json`);
  assert.equal(code, 0, text);
  const { masters, warnings, healthy } = JSON.parse(stdout);
  assert.deepEqual([Object.keys(masters), warnings, healthy], [lab.masters, [], true]);
}

async function change(
  t: TestContext,
  nodes: readonly string[],
  script: string,
  revert: string,
): Promise<void> {
  t.after(() => Promise.all(nodes.map((node) => sh(node, revert))));
  await Promise.all(nodes.map((node) => sh(node, script)));
}

test('a diagnosis needs no Temporal, and stores nothing', async () => {
  const ada = await admin();
  await expectAllMasters(ada, `TEMPORAL_CLI_PATH=/nonexistent ${diagnose}`);
  assert.equal((await ada.sh('test -e .local')).code, 1);
});

test('a worker node is refused, alone or beside a master', async (t) => {
  const ada = await admin();
  ada.trustHostKeys(lab.workers);
  for (const hosts of [host('worker-0'), `${host()} ${host('worker-0')}`]) {
    const terminal = ada.start(`cpr rescue ${hosts}`);
    assert.match(await terminal.exits(exitCodes.refused), /\(worker-0\) is a worker node.* Name a master/);
    t.diagnostic(terminal.screen());
  }
});

test('an unknown host key is never accepted silently, whatever the SSH configuration says', async () => {
  const ada = await stranger();
  await ada.sh('echo StrictHostKeyChecking no >.ssh/config');
  const { code, text } = await ada.sh(diagnose);
  assert.equal(code, exitCodes.authentication, text);
  const terminal = ada.start(diagnose);
  await terminal.answer(hostKeyPrompt, 'no');
  await terminal.exits(exitCodes.authentication);
  assert.equal((await ada.sh('cat .ssh/known_hosts')).text, '');
});

test("a jump host's key is confirmed too", async () => {
  const terminal = (await stranger()).start(`${diagnose} -J ${host('master-2')}`);
  for (const _ of lab.masters) await terminal.answer(hostKeyPrompt, 'yes');
  await terminal.exits(0);
});

test('a changed host key is refused', async () => {
  const ada = await admin();
  await ada.sh(`sed -i '/^${first} /d; s/^${second} /${first} /' .ssh/known_hosts`);
  assert.match(await ada.start(diagnose).exits(exitCodes.refused), /has changed/);
});

test('-i, -p, -J, an agent, and the settings of an alias apply to every master', async () => {
  const ada = await admin();
  await expectAllMasters(ada, `cpr rescue -J ${host('master-2')} ${host()}`);
  await ada.sh('mv .ssh/id_ed25519 "my key"');
  assert.equal((await ada.sh(diagnose)).code, exitCodes.authentication);
  await expectAllMasters(ada, `cpr rescue -i 'my key' -p 22 ${host()} ${host('master-1')}`);
  await expectAllMasters(ada, `ssh-agent sh -c 'ssh-add -q "my key"; "$@"' sh ${diagnose}`);
  await ada.sh(
    `printf 'Host prod\nHostName ${first}\nUser core\nIdentityFile "~/my key"\nRemoteCommand tmux\n' >other`,
  );
  await expectAllMasters(ada, 'cpr rescue -F other prod');
});

test('masters that accept SSH only from within the cluster are reached through the first', async (t) => {
  const rule = `INPUT -p tcp --dport 22 ! -s ${first} ! -i lo -j DROP`;
  await change(t, ['master-1', 'master-2'], `iptables -I ${rule}`, `iptables -D ${rule}`);
  await expectAllMasters(await admin(), diagnose);
});

test('an unreachable master is listed, with the reason', async (t) => {
  const rule = 'INPUT -p tcp --dport 22 -j DROP';
  await change(t, ['master-2'], `iptables -I ${rule}`, `iptables -D ${rule}`);
  const terminal = (await admin()).start(`cpr rescue ${host()}`);
  assert.match(
    await terminal.exits(exitCodes.findings),
    new RegExp(`Warning master-2: Cannot log in to ${third}`),
  );
  t.diagnostic(terminal.screen());
});

test('the API is reached although sshd forbids forwarding', async (t) => {
  const keys = '/home/core/.ssh/authorized_keys';
  await change(t, lab.masters, `sed -i 's/^/restrict /' ${keys}`, `sed -i 's/^restrict //' ${keys}`);
  await expectAllMasters(await admin(), diagnose);
});

test('a sudo password is asked for once, and is neither shown nor stored', async (t) => {
  const [file, password] = ['/etc/sudoers.d/zz-test', 'se cr$et!'];
  await change(
    t,
    lab.masters,
    `chpasswd <<<'core:${password}'; echo 'core ALL=(ALL) PASSWD:ALL' >${file}`,
    `rm ${file}`,
  );
  const ada = await admin();
  assert.match((await ada.sh(diagnose)).text, /set CPR_SUDO_PASSWORD/);
  await expectAllMasters(ada, `CPR_SUDO_PASSWORD='${password}' ${diagnose}`);
  const terminal = ada.start(`cpr rescue ${host()}`);
  await terminal.answer(/password on \S+: /, 'wrong');
  await terminal.answer(/password on \S+: /, password);
  assert.doesNotMatch(await terminal.exits(0), /wrong|se cr/);
  t.diagnostic(terminal.screen());
  assert.equal((await ada.sh(`grep -rF '${password}' .`)).code, 1);
});
