import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REGISTRY_UNIT } from '../../../lab/rhcos/registry.ts';
import { INFRA } from '../../../lab/settings.ts';
import { openOpenShiftOutages } from '../support/rescue/openshift-outages.ts';
import { approve } from '../support/rescue/rescue-lab.ts';
import { labs } from '../support/use-lab.ts';
import { startWriter } from '../support/writer.ts';

const outages = await openOpenShiftOutages(labs.openshift);
const { lab, sh, ada, host, node, apply, inject, heal, causes, expectCause, expectRepaired, refusalOf } =
  outages;

const pause = (paused: boolean) =>
  lab.kubectl(['patch', 'machineconfigpool', 'master', '--type=merge', `-p={"spec":{"paused":${paused}}}`]);

test('damaged image storage is wiped, but only while every image can be pulled again', async (t) => {
  await apply('image-storage-damaged', node);
  t.after(() => sh(INFRA, `systemctl start ${REGISTRY_UNIT}`));
  await sh(INFRA, `systemctl stop ${REGISTRY_UNIT}`);
  const unproven = await expectCause('ContainerRuntimeFailing');
  assert.deepEqual(
    [unproven.misconfiguration?.kind, 'runbook' in unproven.remedy],
    ['storage-damaged', false],
  );
  assert.match(unproven.fix!, /lab\.local\S+ cannot be pulled again/);
  await sh(INFRA, `systemctl start ${REGISTRY_UNIT}`);
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  await expectRepaired(t, 'ConfigurationRepair');
  assert.deepEqual((await writer.finish()).lost, []);
});

test('drift is restored, unless the pool is paused', async (t) => {
  await inject(t, 'machine-config-drift');
  await pause(true);
  assert.ok('page' in (await expectCause('ConfigurationDiffers')).remedy);
  await pause(false);
  const terminal = ada.start(`cpr rescue ${host()}`);
  await approve(terminal, 'ConfigurationRollback');
  await sh(
    node,
    `timeout 120 sh -c 'while grep -q transports /etc/containers/policy.json; do sleep 1; done'`,
  );
  // The daemon would now clear its report.
  await heal('machine-config-drift');
  await outages.expectRescued(t, ada, terminal);
});

test('a stuck installer gets one new revision', async (t) => {
  t.after(() => heal('installer-stuck'));
  await apply('installer-stuck', lab.masters[0]);
  await expectCause('RevisionStuck');
  await expectRepaired(t, 'StaticPodRevision');
});

test('the etcd member is not moved to an address that the node chose by mistake', async (t) => {
  await inject(t, 'machine-status-stuck');
  t.after(() => heal('node-ip-misselected'));
  await apply('node-ip-misselected', node);
  await expectCause('NodeAddressMisselected');
  assert.equal(await refusalOf('EtcdRecovery'), 'NodeAddressMisselected');
});

test('a healthy cluster shows no fault and no change during a rollout', async (t) => {
  await inject(t, 'etcd-rolling-out');
  for (let round = 0; round < 5; round++) {
    const { stdout } = await ada.sh(`cpr diagnose ssh://${host()} -o json`);
    assert.equal(JSON.parse(stdout).changes, undefined);
  }
  assert.deepEqual(await causes(), []);
});
