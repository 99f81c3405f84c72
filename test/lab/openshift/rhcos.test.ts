import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Finding } from '../../../domain/diagnosis/finding.ts';
import { REGISTRY_UNIT } from '../../../lab/rhcos/registry.ts';
import { INFRA } from '../../../lab/settings.ts';
import { openOpenShiftOutages } from '../support/rescue/openshift-outages.ts';
import { approve } from '../support/rescue/rescue-lab.ts';
import { labs } from '../support/use-lab.ts';
import { startWriter } from '../support/writer.ts';

const outages = await openOpenShiftOutages(labs.openshift);
const { lab, sh, ada, host, node, apply, inject, heal, causes, expectCause, expectRepaired, refusalOf } =
  outages;
const blamedBy = ({ differences }: Finding) => differences?.blamed.map(({ path }) => path);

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

test('an invalid registries.conf is restored from the MachineConfig', async (t) => {
  await apply('registries-invalid', node);
  assert.deepEqual(blamedBy(await expectCause('ContainerRuntimeFailing')), [
    '/etc/containers/registries.conf',
  ]);
  await expectRepaired(t, 'ConfigurationRollback');
});

test('a missing manifest is restored from its revision', async (t) => {
  await apply('api-manifest-missing', node);
  const cause = await expectCause('ConfigurationDiffers');
  assert.deepEqual(blamedBy(cause), ['/etc/kubernetes/manifests/kube-apiserver-pod.yaml']);
  await expectRepaired(t, 'ConfigurationRollback');
});

test('drift is restored, unless the pool is paused', async (t) => {
  const pause = (paused: boolean) =>
    lab.kubectl(['patch', 'machineconfigpool', 'master', '--type=merge', `-p={"spec":{"paused":${paused}}}`]);
  await inject(t, 'machine-config-drift');
  await pause(true);
  assert.ok('page' in (await expectCause('ConfigurationDiffers')).remedy);
  await pause(false);
  const terminal = ada.start(`cpr rescue ${host()}`);
  await approve(terminal, 'ConfigurationRollback');
  await terminal.expect(/Check that nothing has reverted/);
  await sh(node, '! grep -q transports /etc/containers/policy.json');
  // The daemon would now clear its report.
  await heal('machine-config-drift');
  await outages.expectRescued(t, ada, terminal);
});

test('a wrong MachineConfig is named, and no repair is planned', async (t) => {
  await inject(t, 'machine-config-wrong');
  const { sentence, remedy } = await expectCause('ContainerRuntimeFailing');
  assert.match(sentence, /registries\.conf .* rendered-master-/);
  assert.ok('page' in remedy);
});

test('an OCI runtime that refuses every container is not blamed on etcd', async (t) => {
  await inject(t, 'oci-runtime-refuses');
  const { errors, remedy } = await expectCause('ContainerRuntimeFailing');
  assert.match(errors![0]!.fact, /CreateContainerError/);
  assert.ok('page' in remedy);
});

test('a unit that never finishes is named, and the kubelet is not restarted', async (t) => {
  await inject(t, 'node-ip-not-found');
  const { errors } = await expectCause('UnitBlocked');
  assert.match(errors![0]!.fact, /^nodeip-configuration\.service .*192\.0\.2\.10/);
  assert.equal(await refusalOf('KubeletRestart'), 'UnitBlocked');
});

test('a unit that has failed is named', async (t) => {
  await inject(t, 'ovs-configuration-failed');
  assert.match((await expectCause('UnitBlocked')).errors![0]!.fact, /^ovs-configuration\.service .*ens9/);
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
