import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { operandOn, redeploymentReason } from '../../../../domain/diagnosis/revisions.ts';
import { decideRunbook } from '../../../../domain/run/decide.ts';
import { defaultPolicy } from '../../../../domain/run/policy/policy.ts';
import type { DecisionInput } from '../../../../domain/run/runbook.ts';
import { checkBeforeForcing } from '../../../../domain/runbooks/static-pod-revision/preflight.ts';
import { staticPodRevision } from '../../../../domain/runbooks/static-pod-revision/runbook.ts';
import { digestOf } from '../../../../lib/digest.ts';
import { decisionOn, named } from '../../../support/decisions.ts';
import {
  apiUnreachable,
  incidentOn,
  kubeletOf,
  masterOf,
  masters,
  nodeOf,
  unreachableBySsh,
} from '../../../support/observations.ts';
import {
  installNormally,
  minutesAgo,
  type StuckChange,
  type StuckCluster,
  stuckCluster,
} from '../../../support/revisions.ts';

const script = { name: 'force-revision.sh', sha256: 'f'.repeat(64) };

function decide(change?: StuckChange, more: Partial<DecisionInput> = {}) {
  const input: DecisionInput = {
    ...decisionOn(stuckCluster(change).observation),
    scripts: { [script.name]: script.sha256 },
    ...more,
  };
  return decideRunbook(staticPodRevision, input, digestOf);
}

function proposal(change?: StuckChange) {
  const verdict = decide(change);
  assert.equal(verdict.kind, 'proceed', verdict.because);
  return verdict;
}

const down = known({ healthy: false, detail: 'connection refused' }, '');
const forbidden = unknown('Forbidden', '', 'ApiForbidden');
const podOn = ({ observation }: StuckCluster, node: string) =>
  operandOn(masterOf(observation, node), 'kubeapiserver')!;
const forcedAfter =
  (revision: number): StuckChange =>
  ({ operator }) =>
    (operator.forceRedeploymentReason = redeploymentReason({ runId: 'r0', revision }));
const updatingPool =
  (name: string): StuckChange =>
  ({ observation }) =>
    (observation.platform.pools = known([{ name, updating: true, since: minutesAgo(5) }], ''));

describe('the plan of StaticPodRevision', () => {
  it('forces one revision, which cannot be undone, and verifies it', () => {
    const { plan } = proposal();
    assert.partialDeepStrictEqual(plan.pins, {
      operator: 'kubeapiserver',
      revision: 9,
      node: 'master-1',
      masters,
    });
    assert.deepEqual(
      plan.steps.map(({ id, risk, pointOfNoReturn }) => [id, risk, pointOfNoReturn]),
      [
        ['force-revision', 'irreversible', true],
        ['verify', 'reversible', undefined],
      ],
    );
  });

  it('pins the script that makes the change', () => {
    const { steps, pins: params } = proposal().plan;
    assert.deepEqual([steps[0]?.script, params.scripts], [script, { [script.name]: script.sha256 }]);
  });

  it('makes the change on the first master that is not stuck', () => {
    const onFirst = proposal(({ operator, status }) => {
      operator.nodeStatuses[0]!.nodeName = 'master-1';
      status.nodeName = 'master-0';
    });
    assert.deepEqual([proposal().plan.pins.executor, onFirst.plan.pins.executor], ['master-0', 'master-1']);
    assert.match(onFirst.plan.steps[0]!.sentence, /admin kubeconfig of master-1/);
  });

  it('is the same for a cluster that is reached through pods', () => {
    assert.deepEqual(decide(undefined, { policy: { ...defaultPolicy, usesPods: true } }), proposal());
  });

  it('keeps its digest while the installer is retried', () => {
    const retried = {
      lastFailedCount: 10,
      lastFailedTime: minutesAgo(0),
      lastFailedRevisionErrors: ['timed out'],
    };
    assert.equal(proposal(({ status }) => Object.assign(status, retried)).digest, proposal().digest);
  });

  const tolerated: Record<string, StuckChange> = {
    'an earlier forced revision that every master has installed': forcedAfter(7),
    'a revision that an administrator forced': ({ operator }) =>
      (operator.forceRedeploymentReason = 'recovery-1'),
    'an update of the worker nodes': updatingPool('worker'),
    'the stuck component being down on its master': ({ observation }) =>
      (masterOf(observation, 'master-1').apiServer = down),
    'a second stuck component': ({ operators, operator }) =>
      operators.push({ ...operator, kind: 'kubescheduler' }),
  };
  for (const [name, change] of Object.entries(tolerated))
    it(`is proposed despite ${name}`, () =>
      assert.equal(proposal(change).plan.pins.operator, 'kubeapiserver'));
});

describe('StaticPodRevision refuses, and its recheck objects', () => {
  const { pins: params } = proposal().plan;
  const cases: [reason: string, when: string, StuckChange][] = [
    ['ApiUnreachable', 'without the API', ({ observation }) => apiUnreachable(observation)],
    [
      'EvidenceIncomplete',
      'without the operators',
      ({ observation }) => (observation.platform.operators = forbidden),
    ],
    [
      'EvidenceIncomplete',
      'without the version',
      ({ observation }) => (observation.platform.version = forbidden),
    ],
    [
      'EvidenceIncomplete',
      'without the pools',
      ({ observation }) => (observation.platform.pools = forbidden),
    ],
    ['EvidenceIncomplete', 'without SSH', ({ observation }) => unreachableBySsh(observation, 'master-1')],
    [
      'NoRevisionStuck',
      'on kubeadm',
      ({ observation }) => (observation.platform.operators = known('none', '')),
    ],
    ['NoRevisionStuck', 'without a rollout', ({ operator }) => (operator.latestAvailableRevision = 8)],
    ['RollOutInProgress', 'during a normal rollout', installNormally],
    [
      'RollOutInProgress',
      'while another master installs the revision',
      ({ operator }) => (operator.nodeStatuses[0]!.targetRevision = 9),
    ],
    [
      'RollOutInProgress',
      'during a rollout of etcd',
      ({ operators }) => operators.push({ ...stuckCluster(installNormally).operator, kind: 'etcd' }),
    ],
    ['OperatorUnmanaged', 'if Unmanaged', ({ operator }) => (operator.managementState = 'Unmanaged')],
    ['OperatorUnmanaged', 'without a management state', ({ operator }) => delete operator.managementState],
    ['RevisionAlreadyForced', 'if the forced revision is stuck', forcedAfter(8)],
    ['RevisionAlreadyForced', 'if the operator has not created it yet', forcedAfter(9)],
    [
      'TopologyNotSupported',
      'on a single node',
      ({ operator, status }) => (operator.nodeStatuses = [status]),
    ],
    [
      'UpgradeInProgress',
      'during an upgrade',
      ({ observation }) =>
        (observation.platform.version = known(
          { version: '4.17.1', state: 'Partial', since: '', progressing: true },
          '',
        )),
    ],
    ['MachineConfigRollOut', 'during an update of the masters', updatingPool('master')],
    [
      'MasterCannotInstall',
      'if the master is down',
      ({ observation }) => (nodeOf(observation, 'master-1').ready = 'Unknown'),
    ],
    [
      'MasterCannotInstall',
      'if its kubelet has no certificate',
      ({ observation }) => incidentOn('master-1', observation),
    ],
    [
      'MasterCannotInstall',
      'if its runtime is hung',
      ({ observation }) => (kubeletOf(observation, 'master-1').runtime = 'silent'),
    ],
    [
      'MasterCannotInstall',
      'if its etcd is down',
      ({ observation }) => (masterOf(observation, 'master-1').etcd = down),
    ],
    [
      'OtherMasterUnhealthy',
      'if another pod is not ready',
      (cluster) => (podOn(cluster, 'master-2').ready = false),
    ],
    [
      'OtherMasterUnhealthy',
      'if another pod is terminating',
      (cluster) => (podOn(cluster, 'master-0').terminating = true),
    ],
    [
      'OtherMasterUnhealthy',
      'if another pod is missing',
      (cluster) => (podOn(cluster, 'master-0').name = 'other'),
    ],
    [
      'OtherMasterUnhealthy',
      'if the API server that would receive the patch is down',
      ({ observation }) => (masterOf(observation, 'master-0').apiServer = down),
    ],
    [
      'OtherMasterUnhealthy',
      'if another etcd is down',
      ({ observation }) => (masterOf(observation, 'master-0').etcd = down),
    ],
    [
      'OtherMasterUnhealthy',
      'if another kubelet is broken',
      ({ observation }) => incidentOn('master-2', observation),
    ],
    [
      'OtherMasterUnknown',
      'if another master is unreachable',
      ({ observation }) => unreachableBySsh(observation, 'master-2'),
    ],
    [
      'OtherMasterUnknown',
      'if the inventory lacks a master',
      ({ operator }) => operator.nodeStatuses.push({ ...operator.nodeStatuses[0]!, nodeName: 'master-3' }),
    ],
  ];
  for (const [reason, when, change] of cases)
    it(`with ${reason} ${when}`, () => {
      const verdict = decide(change);
      assert.partialDeepStrictEqual(verdict, { kind: 'refuse', reason });
      assert.ok(verdict.evidence.length > 0 || reason === 'NoRevisionStuck');
      assert.notEqual(checkBeforeForcing(stuckCluster(change).observation, params), undefined);
    });

  it('if another revision than the approved one is stuck', () => {
    const { observation } = stuckCluster();
    assert.equal(checkBeforeForcing(observation, params), undefined);
    for (const other of [{ revision: 8 }, { node: 'master-0' }, { operator: 'kubescheduler' as const }])
      assert.notEqual(checkBeforeForcing(observation, { ...params, ...other }), undefined);
  });
});

for (const [reason, more] of [
  ['EvidenceIncomplete', { scripts: {} }],
  ['NoRevisionStuck', named('master-0')],
  ['UnknownNode', named('worker-0')],
] satisfies [string, Partial<DecisionInput>][])
  it(`StaticPodRevision refuses a request with ${reason}`, () => {
    assert.partialDeepStrictEqual(decide(undefined, more), { kind: 'refuse', reason });
  });
