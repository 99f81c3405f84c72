import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { get } from 'node:https';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { listCsrs, SERVING_SIGNER } from '../../../lab/cluster/api/signing-requests.ts';
import { changeAddress } from '../../../lab/faults/etcd/address-change.ts';
import { faultNamed } from '../../../lab/faults/index.ts';
import { setRelease } from '../../../lab/faults/platform/platform-objects.ts';
import { isEtcdHealthy } from '../../../lab/faults/shared/etcd-members.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { labDown, labUp, openLab } from '../../../lab/lab.ts';
import { ETCD, type EtcdResource } from '../../../lab/operator/own-status.ts';
import { type MachineObject, MACHINES } from '../../../lab/platform/machines.ts';
import { CLUSTER_VERSIONS } from '../../../lab/platform/objects/cluster.ts';
import { isPlatformRunning, stopPlatform } from '../../../lab/platform/process.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { hostState } from '../support/checks/host-state.ts';
import { useLab } from '../support/use-lab.ts';

const NODE = 'master-2';
const INFRASTRUCTURE = '/apis/config.openshift.io/v1/infrastructures/cluster';
const POOL = '/apis/machineconfiguration.openshift.io/v1/machineconfigpools/master';
const options = { progress: silentProgress() };
const host = await hostState();
const wasRunning = process.env['CPR_TEST_SHARE_LABS'] === undefined && (await openLab()) !== undefined;
const lab = await useLab({ platform: '4.16' });

test('the cluster reports release 4.16, and the release can be changed', async () => {
  const version = () =>
    lab.api.get<{ status: { desired: { version: string } } }>(
      '/apis/config.openshift.io/v1/clusterversions/version',
    );
  assert.equal((await version()).status.desired.version, '4.16.0');
  await setRelease(lab, '4.16.7');
  assert.equal((await version()).status.desired.version, '4.16.7');
});

test('every etcd pod serves readyz on port 9980', async () => {
  for (const node of lab.masters) assert.equal(await statusOf(lab.address(node)), 200, node);
});

test('lab up restarts a killed platform and refuses a different platform', async () => {
  await stopPlatform(lab.settings);
  assert.equal(isPlatformRunning(lab.settings), false);
  await labUp(options);
  await waitUntil('the platform runs', async () => isPlatformRunning(lab.settings) || 'not yet', {
    withinMs: 10_000,
  });
  await assert.rejects(labUp({ ...options, platform: 'main' }), /platform 4\.16 is already up/);
});

for (const name of ['etcd-data-lost', 'etcd-data-corrupt', 'etcd-bad-certificate', 'etcd-bad-manifest']) {
  test(`${name}: the fault is idempotent, and the member cannot start until it is reverted`, async () => {
    const fault = faultNamed(name);
    await fault.break(lab, NODE, options);
    await fault.break(lab, NODE, options);
    assert.equal(await isEtcdHealthy(lab, NODE), false);
    await fault.healByForce(lab, NODE, options);
    assert.equal(await isEtcdHealthy(lab, NODE), true);
  });
}

const states: Record<string, [path: string, broken: RegExp]> = {
  'operator-unmanaged': [ETCD, /"managementState":"Unmanaged"/],
  'override-foreign': [
    ETCD,
    /"unsupportedConfigOverrides":{"useUnsupportedUnsafeNonHANonProductionUnstableEtcd":true}/,
  ],
  'upgrade-in-progress': [`${CLUSTER_VERSIONS}/version`, /"state":"Partial"/],
  'release-unknown': [`${CLUSTER_VERSIONS}/version`, /"desired":{[^}]*"version":"4\.13\.9"/],
  'machine-config-updating': [POOL, /"status":"True","type":"Updating"/],
  'topology-single': [INFRASTRUCTURE, /"controlPlaneTopology":"SingleReplica"/],
};

for (const [name, [path, broken]] of Object.entries(states)) {
  test(`${name}: the fault is idempotent and visible in the object until it is reverted`, async () => {
    const fault = faultNamed(name);
    const text = async () => JSON.stringify(await lab.api.get(path));
    assert.doesNotMatch(await text(), broken);
    await fault.break(lab, NODE, options);
    await fault.break(lab, NODE, options);
    assert.match(await text(), broken);
    await fault.healByForce(lab, NODE, options);
    assert.doesNotMatch(await text(), broken);
  });
}

test('override-foreign: reverting the fault preserves other overrides', async () => {
  const fault = faultNamed('override-foreign');
  const others = { controllers: { mine: 'kept' } };
  await lab.api.send('PATCH', ETCD, { spec: { unsupportedConfigOverrides: others } });
  await fault.break(lab, NODE, options);
  await fault.healByForce(lab, NODE, options);
  const { spec } = await lab.api.get<EtcdResource>(ETCD);
  assert.deepEqual(spec?.unsupportedConfigOverrides, others);
  await lab.api.send('PATCH', ETCD, { spec: { unsupportedConfigOverrides: null } });
});

test('etcd-learner-left: an unstarted fourth member exists until the fault is reverted', async () => {
  const fault = faultNamed('etcd-learner-left');
  const members = async () => (await lab.etcdctl('master-0', ['member', 'list'])).trim().split('\n');
  await fault.break(lab, NODE, options);
  await fault.break(lab, NODE, options);
  assert.equal((await members()).filter((line) => /, unstarted, .*true$/.test(line)).length, 1);
  await fault.healByForce(lab, NODE, options);
  assert.equal((await members()).length, 3);
});

test('etcd-no-space: writes are rejected until the fault is reverted', async () => {
  const fault = faultNamed('etcd-no-space');
  const write = () => lab.etcdctl('master-0', ['put', '/lab-test', 'x']);
  await fault.break(lab, NODE, options);
  await fault.break(lab, NODE, options);
  await assert.rejects(write, /database space exceeded/);
  await fault.healByForce(lab, NODE, options);
  await write();
  await lab.etcdctl('master-0', ['del', '/lab-test']);
});

test('after an address change, the serving CSR stays pending until the Machine is updated', async () => {
  const stuck = faultNamed('machine-status-stuck');
  await stuck.break(lab, NODE, options);
  await changeAddress(lab, NODE, { ...options, downMs: 0 });
  const pending = async () => {
    const csrs = await listCsrs(lab.api);
    return csrs.some((csr) => csr.signerName === SERVING_SIGNER && csr.node === NODE && csr.pending);
  };
  const hasCsr = async () => (await pending()) || 'no CSR';
  await waitUntil('a CSR for the new address', hasCsr, { withinMs: 120_000 });
  await sleep(15_000);
  // Retry, because an API server that just restarted does not serve every kind immediately.
  const unchanged = async () => {
    if (!(await pending())) return 'the CSR is no longer pending';
    return !(await machineAddresses()).includes(lab.address(NODE)) || 'the Machine was updated';
  };
  await waitUntil('the Machine is unchanged and the CSR is pending', unchanged, { withinMs: 60_000 });

  await stuck.healByForce(lab, NODE, options);
  const followed = async () => {
    const has = (await machineAddresses()).includes(lab.address(NODE));
    return (has && !(await pending())) || 'not yet';
  };
  await waitUntil('Machine and certificate', followed, { withinMs: 120_000 });
});

test('etcd-address-change: reverting the fault restores the original address and a healthy member', async () => {
  await faultNamed('etcd-address-change').healByForce(lab, NODE, options);
  assert.equal(lab.address(NODE), `${lab.settings.subnet}.13`);
  assert.equal(await isEtcdHealthy(lab, NODE), true);
});

test(
  'lab down stops the platform and restores the machine to its previous state',
  { skip: wasRunning && 'the lab was already running' },
  async () => {
    await labDown(options);
    assert.equal(isPlatformRunning(lab.settings), false);
    assert.ok(!existsSync(lab.dir));
    assert.deepEqual(await hostState(), host);
  },
);

function statusOf(address: string): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    // The guard pod's probe does not verify the certificate either.
    const request = get(`https://${address}:9980/readyz`, { rejectUnauthorized: false }, (response) => {
      response.resume();
      resolve(response.statusCode);
    });
    request.on('error', reject);
  });
}

async function machineAddresses(): Promise<string[]> {
  const { items } = await lab.api.get<{ items: MachineObject[] }>(MACHINES);
  const machine = items.find(({ status }) => status?.nodeRef?.name === NODE);
  return (machine?.status?.addresses ?? []).map(({ address }) => address);
}
