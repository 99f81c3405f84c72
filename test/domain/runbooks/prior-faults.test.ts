import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { remainingEtcdFault } from '../../../domain/diagnosis/hidden-etcd-fault.ts';
import { priorFaultsOf } from '../../../domain/run/prior-faults.ts';
import { chooseRunbook } from '../../../domain/runbooks/choose-runbook.ts';
import { checkBeforeRestart } from '../../../domain/runbooks/kubelet-auth-recovery/before-restart.ts';
import { decide } from '../../support/decisions.ts';
import { healthyCluster, knownValue } from '../../support/etcd/observations.ts';
import { fullCluster } from '../../support/etcd/space.ts';
import { stopOn } from '../../support/faults/certificates.ts';
import { withKubeadmKubelets } from '../../support/kubelet/kubeadm.ts';
import { restartPlanIn, restartVerdict } from '../../support/kubelet/stalls.ts';
import {
  apiUnreachable,
  healthyObservation,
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

/** Without quorum, an API server that keeps running reports its version, and every other request times out. */
function loseQuorum(observation: Observation): Observation {
  const { api, masters } = observation;
  stopOn(
    observation,
    masters.map(({ name }) => name),
  );
  return Object.assign(observation, { api });
}

describe('an API server that still responds without quorum', () => {
  const stopped = { 'master-1': { kubeletActive: false } };
  const verdictAfter = (change: (observation: Observation) => unknown, named?: string) =>
    restartVerdict(
      stopped,
      ({ observation, closer, on }) => {
        closer.nodesUnread = unknown('timed out', 'GET nodes', 'ApiUnreachable');
        on('master-1').api = { accepted: 'unknown', fault: 'timedOut', detail: 'timed out' };
        change(observation);
      },
      named,
    );

  for (const named of [undefined, 'master-1'])
    test(`does not keep ${named ?? 'a master'} from starting the kubelet that a restore needs`, async () => {
      assert.deepEqual(restartPlanIn(await verdictAfter(loseQuorum, named)).proof, ['the kubelet responds']);
    });

  test('does not make the plan wait for a master that is off', async () => {
    const verdict = await verdictAfter((observation) =>
      unreachableBySsh(loseQuorum(observation), 'master-2'),
    );
    assert.deepEqual(restartPlanIn(verdict).pins.failedMasters, ['master-0', 'master-2']);
  });

  test('is not assumed while a Lease is being renewed', async () => {
    const verdict = await verdictAfter((observation) => {
      const { signer } = observation;
      loseQuorum(observation).signer = signer;
    }, 'master-1');
    assert.partialDeepStrictEqual(verdict, { reason: 'NodeCutOff' });
  });

  test('is not assumed while the Nodes can be read', async () => {
    const verdict = await restartVerdict(stopped, ({ observation }) =>
      unreachableBySsh(loseQuorum(observation), 'master-2'),
    );
    assert.partialDeepStrictEqual(verdict, { reason: 'OtherMasterUnknown' });
  });

  test('does not put the restore before the kubelet, although its cache has a valid Lease', () => {
    const observation = healthyObservation();
    const { signer } = observation;
    loseQuorum(observation).signer = signer;
    Object.assign(kubeletOf(observation, 'master-1').unit, { activeState: 'inactive', subState: 'dead' });
    const etcd = healthyCluster();
    for (const master of etcd.masters) {
      master.node = unknown('timed out', '', 'ApiUnreachable');
      master.view.read = known({ healthy: false, detail: 'no leader' }, '');
      knownValue(master.host).log.dataCorrupt = 1;
    }
    const found = diagnose(observation, known({ runs: [], leaseWatched: false }, ''), etcd);
    assert.ok(found.some(({ code }) => code === 'EtcdDataUnreadable'));
    assert.equal(chooseRunbook(found)?.runbook.name, 'KubeletRestart');
  });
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
