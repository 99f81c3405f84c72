import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Finding } from '../../../domain/diagnosis/finding.ts';
import { openOpenShiftOutages } from '../support/rescue/openshift-outages.ts';
import { labs } from '../support/use-lab.ts';

// With one master, most of these faults also take the API down.
const { sh, node, apply, inject, expectCause, expectRepaired, refusalOf } = await openOpenShiftOutages({
  ...labs['openshift-1'],
  diskBytes: 2 ** 31,
});
const blamedBy = ({ differences }: Finding) => differences?.blamed.map(({ path }) => path);

test('a full disk is freed of dangling images only', async (t) => {
  await sh(
    node,
    String.raw`cd /var/tmp; store() { tar -cf layer.tar data; skopeo copy -q tarball:layer.tar containers-storage:localhost/$1; }
    head -c 400M /dev/zero >data; store tool:1; echo new >data; store tool:1; rm data layer.tar
    fallocate -l $(($(df -B1 --output=avail /var/lib | tail -1) - 60 * 2 ** 20)) /var/lib/ballast`,
  );
  t.after(() => sh(node, 'rm /var/lib/ballast'));
  const { sentence } = await expectCause('DiskFull');
  assert.match(sentence, /Largest: \/var\/lib\/ballast/);
  assert.doesNotMatch(sentence, /containers\/storage/);
  await expectRepaired(t, 'ConfigurationRepair');
  assert.equal((await sh(node, 'crictl images -q')).trim().split('\n').length, 4);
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

test('a failing api-int is named, and the master is not blamed', async (t) => {
  await inject(t, 'api-endpoint-down');
  assert.ok('page' in (await expectCause('ApiEndpointDown')).remedy);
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

test('damaged image storage is not wiped on the only master', async (t) => {
  await inject(t, 'image-storage-damaged');
  const { misconfiguration, remedy } = await expectCause('ContainerRuntimeFailing');
  assert.deepEqual([misconfiguration?.kind, 'page' in remedy], ['storage-damaged', true]);
});
