import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rebuildObservationOf } from '../../../activities/control-plane-rebuild/simulated.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { reinstallMaster } from '../../../activities/simulator/blank-master.ts';
import type { NewMachine } from '../../../domain/cluster/host/new-machine.ts';
import { valueOf } from '../../../domain/cluster/reading.ts';
import { defaultPolicy } from '../../../domain/run/policy/policy.ts';
import { decideRebuild } from '../../../domain/runbooks/control-plane-rebuild/decide.ts';
import {
  type BackupContents,
  nodeNameFor,
  oldPorts,
} from '../../../domain/runbooks/control-plane-rebuild/observation.ts';
import { healthyEtcd } from '../../activities/simulator/etcd/state.ts';

const now = '2026-11-28T06:00:00.000Z';

function observe() {
  const cluster = healthyEtcd('prod');
  for (const node of Object.keys(cluster.nodes)) reinstallMaster(cluster, node, new Date(now));
  return rebuildObservationOf(cluster, new Date(now));
}

function decide(machine: Partial<NewMachine>, backup: Partial<BackupContents> = {}) {
  const observation = observe();
  Object.assign(valueOf(observation.masters[0]!.machine)!, machine);
  Object.assign(observation.backup!, backup);
  const request = { cluster: 'prod', requester: 'ada', origin: 'cli' } as const;
  const verdict = decideRebuild({
    observation,
    request,
    policy: defaultPolicy,
    runId: 'r1',
    scripts: scriptHashes(),
    now,
  });
  return verdict.kind === 'proceed' ? { pins: verdict.plan.pins } : { reason: verdict.reason };
}

test('only a load balancer without a backend, or another cluster, may respond', () => {
  const endpoint = 'api.example.net:6443';
  assert.equal(
    decide({ ports: { [endpoint]: 'open', 'old:6443': 'other-cluster', 'old:2379': 'closed' } }).reason,
    undefined,
  );
  assert.equal(decide({ ports: { [endpoint]: 'this-cluster' } }).reason, 'OldControlPlaneResponds');
  assert.equal(decide({ ports: { 'old:2379': 'open' } }).reason, 'OldControlPlaneResponds');
  assert.equal(decide({ ports: { [endpoint]: 'unresolved' } }).reason, 'MachineNotPrepared');
  assert.ok(oldPorts(observe().backup!).includes('10.78.0.13:2380'));
});

test('renews what ends within 30 days, and refuses a CA that cannot sign', () => {
  const expiry = {
    apiserver: '2026-01-01',
    'admin.conf': '2026-12-20',
    'etcd-peer': '2027-01-01',
    ca: '2026-12-20',
  };
  assert.deepEqual(decide({}, { expiry }).pins?.renew, ['apiserver', 'admin.conf']);
  assert.equal(decide({}, { expiry: { 'etcd-ca': '2026-11-01' } }).reason, 'BackupCannotRebuild');
  assert.equal(decide({}, { externalCas: ['ca'] }).reason, 'BackupCannotRebuild');
});

test("prefers an old master's address, and never guesses between others", () => {
  assert.equal(
    decide({ addresses: ['10.1.0.5', '10.78.0.12'], sourceAddress: '10.1.0.5' }).pins?.machine.address,
    '10.78.0.12',
  );
  assert.equal(
    decide({ addresses: ['10.1.0.5', '10.2.0.5'], sourceAddress: '10.2.0.5' }).pins?.machine.address,
    '10.2.0.5',
  );
  assert.equal(
    decide({ addresses: ['10.1.0.5', '10.2.0.5'], sourceAddress: '' }).reason,
    'MachineNotPrepared',
  );
});

test('the machine takes the place of the master whose name or address it has', () => {
  const backup = observe().backup!;
  assert.equal(nodeNameFor(backup, 'master-2', ['10.78.0.12']), 'master-2');
  assert.equal(nodeNameFor(backup, 'spare', ['10.78.0.12']), 'master-1');
  assert.equal(nodeNameFor(backup, 'spare', ['10.1.0.5']), 'master-0');
});

test('refuses a machine on whose cgroups the kubelet would not start', () => {
  const { settings } = observe().backup!;
  assert.equal(decide({ hasCgroupV1: true }).reason, undefined);
  assert.equal(
    decide({ hasCgroupV1: true }, { settings: { ...settings, needsCgroupV2: true } }).reason,
    'MachineNotPrepared',
  );
});

test('a dual-stack cluster needs exactly one address of the other family', () => {
  const backup = { settings: { ...observe().backup!.settings, needsSecondAddress: true as const } };
  const withAddresses = (...more: string[]) => decide({ addresses: ['10.78.0.12', ...more] }, backup);
  assert.equal(withAddresses('fd00::12').pins?.machine.secondAddress, 'fd00::12');
  for (const more of [[], ['fd00::12', 'fd00::99']])
    assert.equal(withAddresses(...more).reason, 'MachineNotPrepared');
});
