import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { powerOff } from '../../../lab/faults/shared/power.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { MACHINE_SETS, machineSet } from '../../../lab/platform/machine-set.ts';
import { listMachines, MACHINES } from '../../../lab/platform/machines.ts';
import { machineName } from '../../../lab/platform/objects/machines.ts';
import { commandIn, expectNoKeys } from '../support/drills/drill-lab.ts';
import { startInstance } from '../support/drills/openshift-machines.ts';
import { openOpenShiftOutages } from '../support/rescue/openshift-outages.ts';
import { labs } from '../support/use-lab.ts';
import { assertWritesKept, startWriter } from '../support/writer.ts';

const { lab, sh, ada, openSite } = await openOpenShiftOutages(labs.openshift);
const { done, refused, waiting } = exitCodes;
const { api, settings } = lab;

const machineNames = async () => (await listMachines(api)).map(({ metadata }) => metadata.name);
const waitFor = (what: string, check: () => Promise<boolean>) =>
  waitUntil(what, async () => (await check()) || 'not yet', { withinMs: 300_000, everyMs: 2000 });

test('a dead master under an active ControlPlaneMachineSet is replaced by deleting its Machine', async (t) => {
  const site = await openSite(t);
  await api.send('POST', MACHINE_SETS, machineSet('Active'));
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  const [before, old] = [await machineNames(), machineName(settings, 'master-2')];
  await powerOff(lab, ['master-2']);
  const advised = commandIn(await site.until('cpr diagnose prod', /--replace master-2/), /--replace/);
  assert.ok((await site.run(`${advised} --dry-run`, done)).includes(old));

  // This is how an update of another master begins.
  const labels = { 'machine.openshift.io/cluster-api-machine-role': 'master' };
  const surplus = { apiVersion: 'machine.openshift.io/v1beta1', kind: 'Machine', spec: {} };
  await api.send('POST', MACHINES, { ...surplus, metadata: { name: 'surplus-0', labels } });
  assert.match(await site.run(advised, refused), /MachineSetUpdating/);
  await api.send('DELETE', `${MACHINES}/surplus-0`);

  await site.run(advised, waiting);
  await site.approve();
  await waitFor(`${old} is gone`, async () => !(await machineNames()).includes(old));
  await site.crash();
  const added = async () => (await machineNames()).filter((name) => !before.includes(name));
  await waitFor('a new Machine', async () => (await added()).length > 0);
  const [machine] = await added();
  const address = `${settings.subnet}.33`;
  await startInstance(lab, 'master-2', { machine: machine!, name: 'master-3', address });
  const setup = commandIn(await site.run('cpr watch prod', done), /^cpr setup/);

  assert.deepEqual(
    new Set(await machineNames()),
    new Set([...before.filter((name) => name !== old), machine]),
  );
  assert.deepEqual([site.masters()['master-2'], site.masters()['master-3']], [undefined, { address }]);
  await site.until('cpr diagnose prod', /host key of master-3/);
  const key = await sh('master-2', 'ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub');
  assert.ok((await site.until(`${setup} --kubeconfig admin.conf --yes`, /./)).includes(key.split(' ')[1]!));
  assert.doesNotMatch(await site.run('cpr diagnose prod', done), /host key|Forbidden/);
  await expectNoKeys(ada);
  assertWritesKept(t, await writer.finish());
});
