import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import type { Verdict } from '../../../domain/run/verdict.ts';
import { checkBeforeRestart } from '../../../domain/runbooks/kubelet-auth-recovery/before-restart.ts';
import { decideChanged } from '../../support/decisions.ts';
import { listOnly, makeSingleNode, withKubeadmKubelets } from '../../support/kubelet/kubeadm.ts';
import { restartVerdict } from '../../support/kubelet/stalls.ts';
import { apiUnreachable, incidentOn, masterOf } from '../../support/observations.ts';

const node = 'master-1';
type Shape = (observation: Observation, node: string) => void;

const incidents: Record<string, (shape: Shape) => Verdict | Promise<Verdict>> = {
  'KubeletAuthRecovery on OpenShift': (shape) => decideChanged((observation) => shape(observation, node)),
  'KubeletAuthRecovery on kubeadm': (shape) =>
    decideChanged((observation, _, decision) => {
      decision.scripts = { ...decision.scripts, 'issue-kubelet-certificate.sh': 'c1'.repeat(32) };
      shape(withKubeadmKubelets(observation), node);
    }),
  'KubeletRestart on OpenShift': (shape) =>
    restartVerdict({ [node]: { hangs: 'kubelet' } }, ({ observation }) => shape(observation, node)),
  'KubeletRestart on kubeadm': (shape) =>
    restartVerdict({ [node]: { hangs: 'kubelet' } }, ({ observation }) =>
      shape(withKubeadmKubelets(observation), node),
    ),
};

const memberIsSilent: Shape = (observation) => {
  makeSingleNode(observation, node);
  masterOf(observation, node).member!.members = unknown('connection refused', 'etcd');
};

const hasUnlistedMaster: Shape = (observation) => {
  makeSingleNode(observation, node);
  observation.workers = known(
    [{ name: 'master-0', ready: 'True', cordoned: false, isMaster: true }],
    'GET nodes',
  );
};

for (const [name, verdictOn] of Object.entries(incidents)) {
  test(`${name} states the downtime on a single node, and only there`, async () => {
    for (const [shape, isStated] of [
      [makeSingleNode, true],
      [() => {}, false],
    ] as const) {
      const verdict = await verdictOn(shape);
      assert.ok(verdict.kind === 'proceed', verdict.because);
      assert.equal(
        verdict.plan.residualRisk.some((risk) => risk.startsWith('Downtime:')),
        isStated,
      );
    }
  });

  test(`${name} refuses one listed master unless etcd and the Nodes confirm that it is the only one`, async () => {
    for (const shape of [listOnly, memberIsSilent, hasUnlistedMaster]) {
      const verdict = await verdictOn(shape);
      assert.equal(verdict.kind === 'refuse' && verdict.reason, 'OtherMasterUnknown');
    }
  });
}

test('the check before a restart makes the same distinction', () => {
  const [single, incomplete] = [incidentOn(node), incidentOn(node)];
  makeSingleNode(single, node);
  listOnly(incomplete, node);
  assert.equal(checkBeforeRestart(single, node), undefined);
  assert.match(checkBeforeRestart(incomplete, node) ?? '', /master-0, master-1, master-2/);
});

test('the only runtime is restarted although expired certificates hide the API and the member list', async () => {
  const verdict = await restartVerdict({ [node]: { hangs: 'runtime' } }, ({ observation }) =>
    memberIsSilent(apiUnreachable(observation), node),
  );
  assert.equal(verdict.kind, 'proceed', verdict.because);
});

test('a member that lists others shows an incomplete inventory, even without the API', async () => {
  const verdict = await restartVerdict({ [node]: { hangs: 'runtime' } }, ({ observation }) =>
    listOnly(apiUnreachable(observation), node),
  );
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'OtherMasterUnknown');
});
