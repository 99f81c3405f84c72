import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { powerOff } from '../../../lab/faults/shared/power.ts';
import { machineSet } from '../../../lab/platform/machine-set.ts';
import { startPlatform, stopPlatform } from '../../../lab/platform/process.ts';
import { commandIn, expectNoKeys, openSite } from '../support/drills/drill-lab.ts';
import { createMachine, deleteMachine } from '../support/drills/openshift-machines.ts';
import { editApiServer, withAddresses } from '../support/etcd/servers.ts';
import { approve, hostKeyPrompt, openRescueLab } from '../support/rescue/rescue-lab.ts';
import { labs } from '../support/use-lab.ts';
import { assertWritesKept, startWriter } from '../support/writer.ts';

const { lab, sh, host, admin } = await openRescueLab(labs.openshift);
const { done, waiting, findings } = exitCodes;
const { subnet } = lab.settings;

const operatorSpec = () => lab.kubectl(['get', 'etcd', 'cluster', '-o', 'jsonpath={.spec}']);
const apply = (object: object) => lab.kubectl(['apply', '-f', '-'], { input: JSON.stringify(object) });

async function startWriting(t: TestContext) {
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  return async () => assertWritesKept(t, await writer.finish());
}

async function setUp(t: TestContext) {
  const person = await admin();
  // The kubeconfig on the masters has a host name that only they resolve.
  writeFileSync(join(person.home, 'admin.conf'), readFileSync(join(lab.dir, 'admin.kubeconfig')));
  const site = await openSite(t, person, host());
  const instruction = async (pattern: RegExp) =>
    commandIn(await site.until('cpr status prod', pattern), pattern);
  return { person, site, instruction };
}

test('a dead master is replaced under another name and address, although the worker is killed during the wait', async (t) => {
  const { person, site, instruction } = await setUp(t);
  const expectNoLoss = await startWriting(t);
  const before = await operatorSpec();
  await powerOff(lab, ['master-2']);
  const advised = commandIn(await site.until('cpr diagnose prod', /--replace master-2/), /--replace/);
  assert.match(await site.run(`${advised} --dry-run`, done), /delete the old master/);
  await apply(machineSet('Inactive'));
  await site.run(advised, waiting);
  await site.approve();

  await deleteMachine(lab, 'master-2', await instruction(/delete machine/));
  await instruction(/get machine/);
  await site.crash();
  assert.equal(await operatorSpec(), before);
  assert.doesNotMatch(await lab.kubectl(['get', 'secrets', '-n', 'openshift-etcd']), /master-2/);
  const address = `${subnet}.33`;
  await createMachine(lab, 'master-2', await instruction(/get machine/), { name: 'master-3', address });
  const setup = commandIn(await site.run('cpr watch prod', done), /^cpr setup/);

  assert.equal(await operatorSpec(), before);
  assert.deepEqual([site.masters()['master-2'], site.masters()['master-3']], [undefined, { address }]);
  await site.until('cpr diagnose prod', /host key of master-3/);
  const [, fingerprint] = (await sh('master-2', 'ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub')).split(
    ' ',
  );
  assert.ok((await site.until(`${setup} --kubeconfig admin.conf --yes`, /./)).includes(fingerprint!));
  assert.doesNotMatch(await site.run('cpr diagnose prod', done), /host key|Forbidden/);
  await expectNoKeys(person);
  await expectNoLoss();
});

test('a rescue replaces a master under its name at another address, although the operator misses the deletion', async (t) => {
  // In place of the kube-apiserver operator. After a second move, this API server would know only its own member.
  const etcd = lab.masters.map((node) => lab.address(node));
  await editApiServer(lab, 'master-0', (manifest) =>
    withAddresses(manifest, { own: lab.address('master-0'), etcd }),
  );
  const person = await admin();
  const expectNoLoss = await startWriting(t);
  await powerOff(lab, ['master-1']);
  const terminal = person.start(`cpr rescue ${host()} --replace master-1`);
  await approve(terminal, 'MasterReplacement');
  const instruction = async (pattern: RegExp) => {
    await terminal.expect(pattern);
    return commandIn(terminal.screen().replaceAll(/\s+/g, ' '), pattern);
  };
  const deletion = await instruction(/delete\s+machine/);
  await stopPlatform(lab.settings);
  await deleteMachine(lab, 'master-1', deletion);
  await createMachine(lab, 'master-1', await instruction(/get\s+machine/), { address: `${subnet}.32` });
  await startPlatform(lab);
  assert.match(await terminal.exits(findings), /master-1 was replaced.*SSH host key of master-1/);
  t.diagnostic(terminal.screen());

  assert.match(await operatorSpec(), /"forceRedeploymentReason":"control-plane-recovery/);
  assert.doesNotMatch(await operatorSpec(), /UnstableEtcd/);
  const login = person.start(`ssh ${host('master-1')} true`);
  await login.answer(hostKeyPrompt, 'yes');
  await login.exits(0);
  assert.match(await person.start(`cpr rescue ${host()}`).exits(done), /is healthy|: healthy/);
  await expectNoLoss();
});

test('a run is aborted during the wait, and a second one accepts a master with the same name and address', async (t) => {
  const { person, site, instruction } = await setUp(t);
  const expectNoLoss = await startWriting(t);
  const start = () => site.run('cpr recover prod --replace master-1', waiting).then(() => site.approve());
  const before = await operatorSpec();
  await powerOff(lab, ['master-1']);
  await start();
  await deleteMachine(lab, 'master-1', await instruction(/delete machine/));
  await instruction(/get machine/);
  await site.until('cpr abort prod --by ada --key .ssh/id_ed25519 --reason later', /./);
  await site.until('cpr status prod', /ada aborted the run/);
  await start();
  await createMachine(lab, 'master-1', await instruction(/get machine/));
  const setup = `${commandIn(await site.run('cpr watch prod', done), /^cpr setup/)} --kubeconfig admin.conf --yes`;

  assert.equal(await operatorSpec(), before);
  const forget = commandIn(await site.until(setup, /differs from the recorded one/), /ssh-keygen -R/);
  await person.sh(forget.replace('FILE', '$(find .config -name "*known_hosts")'));
  await site.until(setup, /Verify these host keys/);
  assert.doesNotMatch(await site.run('cpr diagnose prod', done), /host key/);
  await expectNoLoss();
});
