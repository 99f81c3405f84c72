import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { disableKubelet } from '../../../activities/configuration/simulated.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import {
  isPracticeFault,
  type PracticeFaultName,
  practiceFaults,
} from '../../../activities/simulator/faults.ts';
import { memberIds } from '../../../activities/simulator/observations/etcd.ts';
import type { RunbookName } from '../../../domain/run/plan.ts';
import type { RecoveryRequest, RunState } from '../../../domain/run/run.ts';
import { healthyEtcd, type TestEtcd } from '../../activities/simulator/etcd/state.ts';
import { approve } from '../support/approvals/commands.ts';
import { codesOf, latestRun } from '../support/approvals/health-checks.ts';
import { type Recovery, untilFinished, untilState } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

/** The sizes and platforms in the support matrix that no lab test covers. */

type Fault = PracticeFaultName | 'kubelet-disabled';

interface Case {
  /** Defaults to five. The platform is OpenShift, unless a fault exists only on kubeadm. */
  size?: number;
  /** The numbers of the masters that have each fault. */
  faults: Partial<Record<Fault, number[]>>;
  request?: Partial<RecoveryRequest>;
  /** Every change, in order. */
  effects?: string[];
  /** Some faults are not this runbook's to repair. Otherwise, the cluster must end healthy. */
  faultsRemain?: true;
  refusal?: string;
  status?: 'owed';
}

const all = [0, 1, 2, 3, 4];
const nameOf = (index: number) => `master-${index}`;
/** All of these actions on one master, then on the next. */
const on = (masters: number[], ...actions: string[]) =>
  masters.flatMap((index) => actions.map((action) => `${action} ${nameOf(index)}`));
const approvalsFor = (masters: number[]) => [
  ...on(masters, 'approve client', 'approve serving'),
  'approve client worker-0',
  'approve serving worker-0',
];
const renewals = (masters: number[]) =>
  ['back up certificates', 'renew certificates', 'restart control plane'].flatMap((one) => on(masters, one));
const replacement = (...effects: string[]) => [
  'snapshot through master-0',
  'copy off node',
  'pause masters',
  ...effects,
  'resume masters',
];

const cases: Partial<Record<RunbookName, Record<string, Case>>> = {
  KubeletAuthRecovery: {
    'repairs the last of five': {
      faults: { 'kubelet-anonymous': [4] },
      effects: [
        'back up master-4',
        'pause masters',
        ...on([4], 'install bootstrap', 'restart'),
        'approve uid-csr-1',
        'graduate master-4',
        'resume masters',
      ],
    },
    'refuses while another of five is off': {
      faults: { 'kubelet-anonymous': [0], 'node-off': [4] },
      refusal: 'OtherMasterUnknown',
    },
  },
  NodeCertificates: {
    'approves five masters in turn': { faults: { 'cluster-off-for-weeks': [0] }, effects: approvalsFor(all) },
    'approves a single master': {
      size: 1,
      faults: { 'cluster-off-for-weeks': [0] },
      effects: approvalsFor([0]),
    },
    'accepts three healthy members of five': {
      faults: { 'cluster-off-for-weeks': [0], 'etcd-data-lost': [0, 1] },
      effects: approvalsFor(all),
      faultsRemain: true,
    },
    'refuses two healthy members of five': {
      faults: { 'cluster-off-for-weeks': [0], 'etcd-data-lost': [2, 3, 4] },
      refusal: 'OtherMasterUnhealthy',
    },
  },
  KubeletRestart: {
    'restarts the last of five': {
      faults: { 'kubelet-hung': [4] },
      effects: on([4], 'keep traces', 'restart'),
    },
    'refuses while another of five is off': {
      faults: { 'kubelet-hung': [0], 'node-off': [4] },
      refusal: 'OtherMasterUnknown',
    },
  },
  EtcdSpace: {
    'defragments five members, the leader last': {
      faults: { 'etcd-full': [0] },
      effects: ['snapshot through master-0', 'compact', ...on([1, 2, 3, 4, 0], 'defragment'), 'disarm'],
    },
    'leaves out a failed member': {
      faults: { 'etcd-full': [0], 'etcd-data-lost': [4] },
      effects: ['snapshot through master-0', 'compact', ...on([1, 2, 3, 0], 'defragment'), 'disarm'],
      faultsRemain: true,
    },
    'refuses while three of five are off': {
      faults: { 'etcd-full': [0], 'node-off': [2, 3, 4] },
      refusal: 'EvidenceIncomplete',
    },
  },
  StaticPodRevision: {
    'forces one revision for five masters': {
      faults: { 'installer-stuck': [4] },
      effects: ['force revision'],
    },
    'refuses a single master': {
      size: 1,
      faults: { 'installer-stuck': [0] },
      refusal: 'TopologyNotSupported',
    },
  },
  ControlPlaneCertificates: {
    'restarts five masters in turn': { faults: { 'certificates-expiring': [0] }, effects: renewals(all) },
    'refuses an early renewal while one of five is off': {
      faults: { 'certificates-expiring': [0], 'node-off': [4] },
      refusal: 'OtherMasterUnknown',
    },
    'renews expired certificates while two of five are off': {
      faults: { 'certificates-expired': [0], 'node-off': [0, 1] },
      effects: renewals([2, 3, 4]),
      status: 'owed',
      faultsRemain: true,
    },
  },
  ConfigurationRepair: {
    'turns swap off on five masters': { faults: { 'swap-on': all }, effects: on(all, 'run disable-swap') },
    ...Object.fromEntries(
      [1, 3, 5].map((size) => [
        `starts ${size} of ${size} OpenShift masters without the API`,
        {
          size,
          faults: { 'kubelet-disabled': all.slice(0, size) },
          effects: on(all.slice(0, size), 'run start-units'),
        },
      ]),
    ),
  },
  ConfigurationRollback: {
    'restores three of five': {
      faults: { 'kubelet-config-edited': [0, 3, 4] },
      effects: on([0, 3, 4], 'run restore'),
    },
  },
  AddressChange: {
    'moves the last of five': {
      faults: { 'master-address-change': [4] },
      effects: on([4], 'run files', 'run peer URL', 'run ConfigMaps'),
    },
    'refuses if two of five have moved': {
      faults: { 'master-address-change': [3, 4] },
      refusal: 'PreflightCheckFailed',
    },
    'refuses while another of five is off': {
      faults: { 'master-address-change': [0], 'node-off': [4] },
      refusal: 'PreflightCheckFailed',
    },
  },
  MasterReplacement: {
    'replaces the last of five on kubeadm': {
      faults: { 'master-reinstalled': [4] },
      effects: replacement(...on([4], 'remove', 'install files on', 'start')),
    },
    'replaces the last of five on OpenShift': {
      faults: { 'node-off': [4] },
      request: { node: 'master-4', replace: {} },
      // Four members satisfy the operator's quorum guard, so it is not overridden.
      effects: replacement(
        `remove ${memberIds[4]}`,
        'delete secrets of master-4',
        'operator: add a000000000000001',
        'operator: promote a000000000000001',
      ),
    },
    'refuses if three of five are lost': {
      faults: { 'master-reinstalled': [2, 3, 4] },
      refusal: 'NoHealthyMaster',
    },
  },
};

function clusterFor(name: string, { size = 5, faults }: Case): TestEtcd {
  const masters = all.slice(0, size).map(nameOf);
  const cluster = { ...healthyEtcd(name, { masters }), scripts: scriptHashes() };
  for (const [fault, indexes] of Object.entries(faults))
    for (const node of indexes.map(nameOf))
      if (isPracticeFault(fault)) practiceFaults[fault].inject(cluster, node, new Date());
      else disableKubelet(cluster, node);
  return cluster;
}

const rows = Object.entries(cases).flatMap(([runbook, own]) =>
  Object.entries(own).map(([title, one], index) => ({
    // Object.entries widens the keys.
    runbook: runbook as RunbookName,
    title,
    one,
    name: `${runbook.toLowerCase()}-${index}`,
  })),
);

const perMaster = /^(approveNodes|defragmentNext|restartControlPlane|runRepairScript|verifyRepair)$/;

/** Read from the history, because simulated activities are too short to overlap reliably. */
async function mastersAtOnce(recovery: Recovery): Promise<number> {
  const open = new Set<string>();
  let most = 1;
  for (const event of (await recovery.fetchHistory()).events ?? []) {
    if (perMaster.test(event.activityTaskScheduledEventAttributes?.activityType?.name ?? ''))
      most = Math.max(most, open.add(String(event.eventId)).size);
    open.delete(String(event.activityTaskCompletedEventAttributes?.scheduledEventId));
  }
  return most;
}

function assertHealthy({ finalCheck }: RunState, size = 5): void {
  assert.ok(finalCheck);
  assert.deepEqual([codesOf(finalCheck), finalCheck.overview.masters.length], [[], size]);
}

describe('other topologies', { concurrency: 4, timeout: 600_000 }, () => {
  const recoveries = serveClusters([...rows.map(({ name }) => name), 'two-lost', 'all-lost']);

  async function run(cluster: TestEtcd, runbook: RunbookName, request?: Case['request']) {
    const recovery = await recoveries.start(cluster, request, runbook);
    const { outcome } = await untilState(recovery, (state) => Boolean(state.gate ?? state.outcome));
    if (!outcome) await approve(recovery);
    return await untilFinished(recovery);
  }

  for (const { runbook, title, one, name } of rows)
    it(`${runbook} ${title}`, async () => {
      const cluster = clusterFor(name, one);
      recoveries.host(cluster);
      const { size, request, refusal, effects = [], faultsRemain } = one;
      const { outcome, state } = await run(cluster, runbook, request);
      assert.equal(outcome.reason ?? outcome.status, refusal ?? one.status ?? 'healed', outcome.sentence);
      assert.deepEqual(cluster.effects, effects);
      assert.equal(await mastersAtOnce(latestRun(recoveries, name)), 1);
      if (!refusal && !faultsRemain) assertHealthy(state, size);
    });

  it('MasterReplacement refuses two of five, and replaces both once its advice is followed', async () => {
    const cluster = clusterFor('two-lost', { faults: { 'master-reinstalled': [3, 4] } });
    recoveries.host(cluster);
    const { outcome } = await run(cluster, 'MasterReplacement');
    assert.deepEqual([outcome.reason, cluster.effects], ['OtherMemberUnhealthy', []]);
    assert.match(outcome.handOver ?? '', /etcdctl member remove/);
    cluster.model.members = cluster.model.members.filter(({ id }) => !outcome.sentence.includes(id));
    assert.equal((await run(cluster, 'MasterReplacement')).outcome.nextRunbook, 'MasterReplacement');
    assertHealthy((await run(cluster, 'MasterReplacement')).state);
  });

  it('ControlPlaneRebuild restores one of five, and the other four join in turn', async () => {
    const cluster = clusterFor('all-lost', { faults: { 'master-reinstalled': all } });
    recoveries.host(cluster);
    let result = await run(cluster, 'ControlPlaneRebuild');
    for (const voters of [1, 2, 3, 4]) {
      assert.deepEqual(
        [result.outcome.nextRunbook, cluster.model.members.length],
        ['MasterReplacement', voters],
      );
      result = await run(cluster, 'MasterReplacement');
      assert.equal(result.report.includes('one more failure causes an outage'), voters < 3);
    }
    assertHealthy(result.state);
  });
});
