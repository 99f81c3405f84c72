import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { FileChange } from '../../../domain/cluster/host/changes.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { causesIn } from '../../../domain/diagnosis/repairs/causes.ts';
import { evaluateConditions } from '../../../domain/run/scripted/conditions.ts';
import { configurationRepair as repair } from '../../../domain/runbooks/configuration-repair/runbook.ts';
import { configurationRollback as rollback } from '../../../domain/runbooks/configuration-rollback/runbook.ts';
import {
  blocker,
  blockUnits,
  differencesOf,
  drifted,
  withConfiguration,
} from '../../support/faults/rhcos.ts';
import { hostOf, programsOf } from '../../support/hosts.ts';
import { withKubeadmKubelets } from '../../support/kubelet/kubeadm.ts';
import { healthyObservation, incidentOn, kubeletOf, masterOf } from '../../support/observations.ts';
import { stepsOrRefusal } from '../../support/repairs.ts';

const platforms = {
  OpenShift: () => healthyObservation(),
  kubeadm: () => withKubeadmKubelets(healthyObservation()),
};

function blocked(observation: Observation = healthyObservation(), unit = blocker): Observation {
  blockUnits(observation, unit);
  return observation;
}

const summaryOf = (observation: Observation) =>
  causesIn(observation).map(({ code, node, remedy }) => [code, node, 'runbook' in remedy && remedy.runbook]);

const onlyBlocked = [['UnitBlocked', 'master-1', false]];

describe('a unit that blocks the kubelet', () => {
  for (const [platform, healthy] of Object.entries(platforms)) {
    for (const state of ['waiting', 'failed', 'masked', 'not-found'] as const)
      it(`is the only cause on ${platform}, without a runbook, if its state is ${state}`, () => {
        const observation = blocked(healthy(), { ...blocker, state });
        assert.deepEqual(summaryOf(observation), onlyBlocked);
        assert.ok(causesIn(observation)[0]!.errors?.[0]?.fact.includes(blocker.error!));
      });

    it(`keeps ConfigurationRepair from starting a disabled kubelet on ${platform}`, () => {
      const observation = blocked(healthy());
      hostOf(observation).configuration!.kubelet.unitFile = 'disabled';
      assert.equal(stepsOrRefusal(repair, observation), 'NoNodeSelected');
    });
  }

  it('fails the preflight of ConfigurationRepair for another fault', () => {
    const outcomes = [blocker, undefined].map((unit) => {
      const observation = blocked(platforms.kubeadm());
      Object.assign(kubeletOf(observation, 'master-1'), { blocker: unit });
      const master = masterOf(observation, 'master-1');
      return evaluateConditions(repair.definition!.preflight!, master, observation).missing.length === 0;
    });
    assert.deepEqual(outcomes, [false, true]);
  });

  it('explains a lost credential, which the kubelet cannot renew', () =>
    assert.deepEqual(summaryOf(blocked(incidentOn('master-1'))), onlyBlocked));

  it('is repaired only by restoring its own files', () => {
    const unrelated = drifted({ defect: 'is missing' });
    const own = drifted({
      id: 'own',
      path: '/usr/local/bin/ovs.sh',
      readBy: ['kubelet'],
      symptoms: [blocker.name],
    });
    const blamed = [[unrelated], [unrelated, own]].map((items) => {
      const observation = blocked();
      masterOf(observation, 'master-1').differences = known(differencesOf(...items), '');
      const [cause] = causesIn(observation);
      return [cause?.differences?.blamed.map(({ id }) => id), stepsOrRefusal(rollback, observation)[0]];
    });
    assert.deepEqual(blamed[0]![0], undefined);
    assert.deepEqual(blamed[1], [['own'], 'revert-master-1']);
  });

  for (const [role, path, runbook] of [
    ['unit', '/etc/systemd/system/kubelet.service.d/20-site.conf', rollback.name],
    ['configuration', '/var/lib/kubelet/config.yaml', false],
  ] as const)
    it(`is ${runbook ? '' : 'not '}blamed on an edit of the kubelet's ${role} on kubeadm`, () => {
      const observation = blocked(platforms.kubeadm());
      const baseline = { origin: 'record', sha256: 'good', copy: '/copy' } as const;
      const file: FileChange = {
        path,
        role,
        baseline,
        readBy: ['kubelet'],
        change: 'modified',
        sha256: 'new',
        isSymbolicLink: false,
      };
      const facts = { versions: {} };
      const record = { state: 'present', generation: '1', at: observation.at, facts } as const;
      hostOf(observation).changes = { record, current: facts, packages: [], files: [file] };
      assert.deepEqual(summaryOf(observation), [['UnitBlocked', 'master-1', runbook]]);
    });
});

describe('a stopped runtime whose unit is disabled', () => {
  for (const [platform, kind] of [
    ['OpenShift', 'unit-stopped'],
    ['kubeadm', 'unit-disabled'],
  ] as const)
    it(`is ${kind} on ${platform}`, () => {
      const observation = platforms[platform]();
      withConfiguration(observation);
      hostOf(observation).units.runtime.activeState = 'inactive';
      delete programsOf(observation).containers;
      const [cause] = causesIn(observation);
      assert.deepEqual(cause?.misconfiguration, { kind, unit: 'crio' });
    });
});
