import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { FileChange } from '../../../domain/cluster/host/changes.ts';
import type { Difference, MasterDifferences } from '../../../domain/cluster/host/differences.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { causesIn } from '../../../domain/diagnosis/repairs/causes.ts';
import { whatChanged } from '../../../domain/diagnosis/what-changed.ts';
import { configurationRollback as rollback } from '../../../domain/runbooks/configuration-rollback/runbook.ts';
import {
  degradePool,
  differencesOf,
  drifted,
  driftError,
  registries,
  stopComponents,
  withConfiguration,
} from '../../support/faults/rhcos.ts';
import { crash, hostOf, logError } from '../../support/hosts.ts';
import { healthyObservation, masterOf } from '../../support/observations.ts';
import { stepsOrRefusal } from '../../support/repairs.ts';

function compared(differences: MasterDifferences | undefined): Observation {
  const observation = healthyObservation();
  withConfiguration(observation);
  if (differences)
    masterOf(observation, 'master-1').differences = known(differences, 'read-managed-files.sh');
  return observation;
}

function exits(observation: Observation, unit: 'kubelet' | 'runtime', error: string): Observation {
  const failing = { activeState: 'activating', subState: 'auto-restart', restarts: 7, recentFailures: 7 };
  Object.assign(hostOf(observation).units[unit], failing, { lastExit: 'status=1/FAILURE', error });
  return observation;
}

const blamedIn = (observation: Observation) =>
  causesIn(observation).map(({ code, differences }) => [code, differences?.blamed.map(({ id }) => id)]);

const revert = ['revert', 'control-plane', 'check-changes'].map((step) => `${step}-master-1`);

const reported = (message: string, ...items: Difference[]) => {
  const observation = compared(differencesOf(...items));
  degradePool(observation, `Node master-1 is reporting: "${message}"`);
  return observation;
};

describe('drift', () => {
  const chrony = drifted({ id: 'chrony', path: '/etc/chrony.conf', readBy: [] });
  const added = drifted({
    id: 'added',
    path: '/etc/crio/crio.conf.d/99',
    reference: 'defaults',
    change: 'added',
  });

  it("that the daemon reports is reverted in all of the MachineConfig's files, and no others", () => {
    const observation = reported(driftError, drifted(), chrony, added);
    assert.deepEqual(blamedIn(observation), [['ConfigurationDiffers', ['drifted', 'chrony']]]);
    assert.deepEqual(stepsOrRefusal(rollback, observation), revert);
  });

  it('on a working master is not reverted while another master is unhealthy', () => {
    const observation = reported(driftError, drifted());
    stopComponents(observation, 'master-2');
    assert.equal(stepsOrRefusal(rollback, observation), 'PreflightCheckFailed');
  });

  it('that breaks a master is reverted although another master is unhealthy', () => {
    const observation = exits(compared(differencesOf(drifted({ defect: 'is empty' }))), 'runtime', 'invalid');
    for (const node of ['master-1', 'master-2']) stopComponents(observation, node);
    assert.deepEqual(stepsOrRefusal(rollback, observation), revert);
  });

  it('is not reverted without the choice of the user if that has a consequence', () =>
    assert.equal(
      stepsOrRefusal(rollback, reported(driftError, drifted({ consequence: 'paused' }))),
      'NoNodeSelected',
    ));

  it('is not blamed for a drain that fails, and is no fault by itself', () => {
    assert.deepEqual(blamedIn(reported('failed to drain node', drifted())), [
      ['ConfigurationStuck', undefined],
    ]);
    assert.deepEqual(blamedIn(compared(differencesOf(drifted()))), []);
  });
});

it('a missing manifest is restored, and the errors of its former pod are not quoted', () => {
  const path = '/etc/kubernetes/manifests/kube-apiserver-pod.yaml';
  const missing = { path, sha256: 'missing', defect: 'is missing', found: [], expected: [] };
  const observation = compared(
    differencesOf(drifted({ ...missing, reference: 'revision', revision: 8, readBy: ['kube-apiserver'] })),
  );
  masterOf(observation, 'master-1').apiServer = known({ healthy: false, detail: 'connection refused' }, '');
  logError(observation, 'kube-apiserver', 'an earlier fault');
  assert.deepEqual(
    causesIn(observation).map(({ code, errors }) => [code, errors]),
    [['ConfigurationDiffers', undefined]],
  );
  assert.deepEqual(stepsOrRefusal(rollback, observation), revert);
});

for (const component of ['kube-controller-manager', 'kube-scheduler'] as const)
  it(`the manifest of ${component} is blamed if the pod runs, but its mirror pod is rejected`, () => {
    const edit = { found: ['namespace: oepnshift'], expected: ['namespace: openshift'], symptoms: [] };
    const path = `/etc/kubernetes/manifests/${component}-pod.yaml`;
    const observation = compared(
      differencesOf(drifted({ ...edit, path, reference: 'revision', revision: 8, readBy: [component] })),
    );
    masterOf(observation, 'master-1').mirrorPods = known([], '');
    logError(observation, 'kubelet', 'Failed creating a mirror pod: namespaces "oepnshift" not found');
    assert.deepEqual(blamedIn(observation), [['ConfigurationDiffers', ['drifted']]]);
    assert.deepEqual(stepsOrRefusal(rollback, observation), revert);
  });

describe('a wrong MachineConfig', () => {
  const dropIn = '/etc/systemd/system/kubelet.service.d/20-site.conf';
  const mirrors = `${registries}.d/99-mirrors.conf`;
  const managed = { name: 'rendered-master-a', files: [registries, mirrors, dropIn] };
  const intact = { items: [], machineConfig: managed };
  const cases: [string, 'kubelet' | 'runtime', string, MasterDifferences | undefined, string | undefined][] =
    [
      ['CRI-O rejects its file', 'runtime', registries, intact, registries],
      ['the kubelet rejects its drop-in', 'kubelet', dropIn, intact, '20-site.conf'],
      ["the file's path starts with that of another", 'runtime', mirrors, intact, mirrors],
      [
        'the file has drifted',
        'runtime',
        registries,
        { ...intact, items: [drifted({ choice: 'keep' })] },
        undefined,
      ],
      ['it does not define the file', 'runtime', '/etc/containers/policy.json', intact, undefined],
      ['it could not be read', 'runtime', registries, { items: [], incomplete: 'missing' }, undefined],
      ['the files were not compared', 'runtime', registries, undefined, undefined],
    ];
  for (const [when, unit, path, differences, searched] of cases)
    it(`is ${searched ? '' : 'not '}blamed if ${when}`, () => {
      const [cause] = causesIn(exits(compared(differences), unit, `loading "${path}": invalid`));
      assert.equal(/contains\("(.*)"\)/.exec(cause?.commands?.join() ?? '')?.[1], searched);
      assert.equal(cause?.sentence.includes(managed.name), searched !== undefined);
      assert.ok(cause && 'page' in cause.remedy);
    });

  it('is blamed for the file that sets a rejected flag', () => {
    const observation = exits(compared(intact), 'kubelet', 'unknown flag: --typo');
    hostOf(observation).configuration!.kubelet.flags = [{ flag: '--typo', file: dropIn }];
    const [cause] = causesIn(observation);
    assert.deepEqual(
      [cause?.commands?.at(-1)?.includes('20-site.conf'), cause?.commandsOn],
      [true, undefined],
    );
  });
});

describe('"Changed" on OpenShift', () => {
  const etcdManifest = '/etc/kubernetes/manifests/etcd-pod.yaml';
  const written = { change: 'modified', sha256: 'now', isSymbolicLink: false } as const;
  const baseline = { origin: 'record', sha256: 'good', copy: '/copy' } as const;
  const files: FileChange[] = [
    { ...written, path: etcdManifest, readBy: ['etcd'], role: 'manifest' },
    { ...written, path: registries, readBy: ['runtime'], role: 'configuration', baseline },
  ];
  const edited = drifted({ path: etcdManifest, readBy: ['etcd'], reference: 'revision', revision: 8 });
  const cases: [string, MasterDifferences | undefined, string[]][] = [
    ["nothing if every file is as the node's own copy", differencesOf(), []],
    ['a file that differs from its copy', differencesOf(edited), [etcdManifest]],
    ['only what the record shows if the files were not compared', undefined, [registries]],
    [
      'what the record shows if the MachineConfig is unreadable',
      { items: [], incomplete: 'missing' },
      [registries],
    ],
  ];
  for (const [what, differences, expected] of cases)
    it(`lists ${what}`, () => {
      const observation = compared(differences);
      stopComponents(observation);
      crash(observation, 'etcd', 'panic');
      hostOf(observation).changes = {
        record: { state: 'absent' },
        current: { versions: {} },
        packages: [],
        files,
      };
      const { changes } = whatChanged(observation, causesIn(observation));
      assert.deepEqual(
        changes?.items.map((one) => one.kind === 'file' && one.path),
        expected,
      );
    });
});
