import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { remainingEtcdFault } from '../../../domain/diagnosis/hidden-etcd-fault.ts';
import { priorFaultsOf } from '../../../domain/run/prior-faults.ts';
import { chooseRunbook } from '../../../domain/runbooks/choose-runbook.ts';
import { checkBeforeRestart } from '../../../domain/runbooks/kubelet-auth-recovery/before-restart.ts';
import { decide } from '../../support/decisions.ts';
import { fullCluster } from '../../support/etcd/space.ts';
import { withKubeadmKubelets } from '../../support/kubelet/kubeadm.ts';
import { restartPlanIn, restartVerdict } from '../../support/kubelet/stalls.ts';
import {
  apiUnreachable,
  incidentOn,
  kubeletOf,
  masterOf,
  unreachableBySsh,
} from '../../support/observations.ts';

const hung = { 'master-1': { hangs: 'kubelet' } } as const;
const findingsIn = (observation: Observation) =>
  diagnose(observation, known({ runs: [], leaseWatched: false }, ''));

function failMembers(observation: Observation, ...nodes: string[]): Observation {
  for (const node of nodes) masterOf(observation, node).etcd = known({ healthy: false, detail: '503' }, '');
  return observation;
}

test('both kubelet runbooks plan around a failed member elsewhere, and say so', async () => {
  const restart = await restartVerdict(hung, ({ observation }) => failMembers(observation, 'master-2'));
  for (const verdict of [restart, decide(failMembers(incidentOn('master-1'), 'master-2'))]) {
    assert.ok(verdict.kind === 'proceed', verdict.because);
    assert.partialDeepStrictEqual(verdict.plan.pins, { failedMasters: ['master-2'] });
    assert.match(verdict.plan.residualRisk.join(), /etcd on master-2 is not healthy/);
    assert.match(verdict.plan.proof.join(), /the Node is Ready/);
  }
});

const check = (...failed: string[]) =>
  checkBeforeRestart(failMembers(incidentOn('master-1'), ...failed), 'master-1', 'newBootstrapToken', [
    'master-2',
  ]);

test('a member that fails after the approval still stops the restart', () => {
  assert.equal(check('master-2'), undefined);
  assert.match(check('master-0')!, /etcd member on master-0/);
});

const verdictWith = (...failed: string[]) =>
  restartVerdict(hung, ({ observation }) =>
    unreachableBySsh(failMembers(apiUnreachable(observation), ...failed), 'master-2'),
  );

test('an unreachable master is tolerated only if the target serves nothing', async () => {
  assert.partialDeepStrictEqual(await verdictWith(), { reason: 'OtherMasterUnknown' });
  assert.deepEqual(restartPlanIn(await verdictWith('master-1')).proof, ['the kubelet responds']);
});

test('beside a kubelet without a certificate, only the hung runtime is restarted', async () => {
  const verdict = await restartVerdict({
    'master-1': { hangs: 'runtime', certificate: 'missing', kubeletActive: false },
  });
  assert.deepEqual(
    restartPlanIn(verdict).steps.map(({ id }) => id),
    ['keep-traces', 'restart-runtime', 'verify'],
  );
});

test('a kubeadm master without its member cannot report, unless that only waits for the kubelet', () => {
  const observation = failMembers(withKubeadmKubelets(incidentOn('master-1')), 'master-1');
  const master = masterOf(observation, 'master-1');
  // Only a diagnosis reads the containers.
  delete master.programs;
  assert.deepEqual(priorFaultsOf(master, observation), { cannotReport: true });
  for (const manifest of kubeletOf(observation, 'master-1').manifests) delete manifest.runningHash;
  assert.deepEqual(priorFaultsOf(master, observation), {});
});

const otherFaults: Record<string, () => Observation> = {
  'a lost certificate': () => incidentOn('master-1'),
  'a full etcd': () => fullCluster().observation,
  'a lost quorum': () =>
    failMembers(apiUnreachable(incidentOn('master-1')), 'master-0', 'master-1', 'master-2'),
};

for (const [name, observe] of Object.entries(otherFaults))
  test(`a hung runtime is repaired before ${name}`, () => {
    const observation = observe();
    kubeletOf(observation, 'master-1').runtime = 'silent';
    assert.equal(chooseRunbook(findingsIn(observation))?.runbook.name, 'KubeletRestart');
  });

test('a renewal stops waiting only for an etcd fault of its own masters, and only once nothing is expired', () => {
  const [full] = findingsIn(fullCluster().observation);
  assert.equal(remainingEtcdFault([full!], ['master-0'])?.code, 'EtcdOutOfSpace');
  for (const findings of [
    [full!, { ...full!, code: 'ControlPlaneCertificatesExpired' }],
    [{ ...full!, code: 'EtcdMemberDataLost', node: 'master-1' }],
    [{ ...full!, code: 'EtcdMemberUnhealthy', node: 'master-0' }],
  ] as const)
    assert.equal(remainingEtcdFault([...findings], ['master-0']), undefined);
});
