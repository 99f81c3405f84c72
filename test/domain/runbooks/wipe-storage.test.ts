import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseLogLine } from '../../../activities/cluster/logs/log-line.ts';
import { healthyMembers } from '../../../activities/simulator/observations/etcd.ts';
import { isCrioStorageError } from '../../../domain/cluster/host/error-classes.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { causesIn } from '../../../domain/diagnosis/repairs/causes.ts';
import { configurationRepair as repair } from '../../../domain/runbooks/configuration-repair/runbook.ts';
import { knownValue } from '../../support/etcd/observations.ts';
import { failSandboxes, stopComponents, storageError } from '../../support/faults/rhcos.ts';
import { hostOf } from '../../support/hosts.ts';
import { withKubeadmKubelets } from '../../support/kubelet/kubeadm.ts';
import { healthyObservation, masterOf, nodeOf, unreachableBySsh } from '../../support/observations.ts';
import { stepsOrRefusal } from '../../support/repairs.ts';

const overlay = '/var/lib/containers/storage/overlay';

describe("an error shows damage to CRI-O's storage", () => {
  const sandbox = `k8s_POD_etcd-master-0_openshift-etcd_${'6'.repeat(32)}_0`;
  const real = `E0102 00:45:28.143100     269 kuberuntime_sandbox.go:71] "Failed to create sandbox for pod" err="rpc error: code = Unknown desc = failed to mount container ${sandbox} in pod sandbox ${sandbox}(${'a'.repeat(64)}): readlink ${overlay}/l: invalid argument" pod="openshift-etcd/etcd-master-0"`;
  const cases: [string, string, boolean][] = [
    ['a lost link', parseLogLine(real).message, true],
    ['a lost layer', 'error creating read-write layer: layer not known', true],
    ['a garbled index', `loading "${overlay}-layers/layers.json": invalid character '\\x00'`, true],
    [
      'a full disk',
      `recreating the missing symlinks: symlink ${overlay}/l/A: no space left on device`,
      false,
    ],
    ['a failing disk', `layer not known: read ${overlay}/1/link: input/output error`, false],
    ['a read-only disk', `recreating the missing symlinks: mkdir ${overlay}/l: read-only file system`, false],
    ['a missing file elsewhere', 'open /etc/kubernetes/audit.yaml: no such file or directory', false],
    [
      'a wrong mount in a manifest',
      `container create failed: error mounting "/etc/a" to rootfs at "/etc/b/c": open ${overlay}/1/merged/etc/b/c: no such file or directory`,
      false,
    ],
  ];
  for (const [what, error, expected] of cases)
    it(`${expected ? 'for' : 'not for'} ${what}`, () => assert.equal(isCrioStorageError(error), expected));
});

function damaged(observation = healthyObservation(), error = storageError): Observation {
  failSandboxes(observation, error);
  return observation;
}

const target = (observation: Observation) => masterOf(observation, 'master-1');
const wipe = ['check-images', 'wipe-storage', 'pulled'].map((step) => `${step}-master-1`);

describe('damaged storage', () => {
  it('is wiped after the images were checked, whether or not its etcd member still runs', () => {
    const stopped = damaged();
    stopComponents(stopped);
    for (const observation of [damaged(), stopped])
      assert.deepEqual(stepsOrRefusal(repair, observation), wipe);
  });

  it('is also wiped if it keeps CRI-O from starting', () => {
    const observation = damaged(healthyObservation(), 'connection refused');
    const exit = { activeState: 'failed', lastExit: 'status=1/FAILURE', error: 'layer not known' };
    Object.assign(hostOf(observation).units.runtime, exit);
    assert.deepEqual(stepsOrRefusal(repair, observation), wipe);
  });

  const manual: [string, (observation: Observation) => unknown][] = [
    ['on kubeadm', withKubeadmKubelets],
    ['on a single node', (observation) => (observation.masters = [target(observation)])],
    ['if the images were not checked', (observation) => delete target(observation).unavailableImages],
    [
      'if the check failed',
      (observation) => (target(observation).unavailableImages = unknown('timeout', '')),
    ],
    [
      'if an image is unavailable',
      (observation) => (target(observation).unavailableImages = known([{ image: 'a/b', error: '404' }], '')),
    ],
  ];
  for (const [when, change] of manual)
    it(`gets the manual steps instead of a runbook ${when}`, () => {
      const observation = damaged();
      change(observation);
      const cause = causesIn(observation).find(({ code }) => code === 'ContainerRuntimeFailing');
      assert.deepEqual(
        [cause?.misconfiguration?.kind, cause && 'page' in cause.remedy],
        ['storage-damaged', true],
      );
      assert.ok(cause?.commands?.includes('sudo crio wipe -f'));
      assert.equal(stepsOrRefusal(repair, observation), 'NoNodeSelected');
    });

  const refused: [string, (observation: Observation) => unknown][] = [
    ['another master is unhealthy', (observation) => stopComponents(observation, 'master-2')],
    ['another master is unreachable', (observation) => unreachableBySsh(observation, 'master-2')],
    [
      'the inventory has only three of five members',
      ({ masters }) => {
        const unlisted = healthyMembers([0, 1, 2, 3, 4].map((index) => `master-${index}`)).slice(3);
        for (const { member } of masters) knownValue(member!.members).push(...unlisted);
      },
    ],
    [
      'another master could not restart its containers either',
      (observation) => failSandboxes(observation, storageError, 'master-2'),
    ],
    [
      'another master is about to reboot for an update',
      (observation) => {
        observation.platform.pools = known([{ name: 'master', updating: true, since: observation.at }], '');
        nodeOf(observation, 'master-2').machineConfig = { current: 'a', desired: 'b' };
      },
    ],
  ];
  for (const [when, change] of refused)
    it(`is not wiped if ${when}`, () => {
      const observation = damaged();
      change(observation);
      assert.equal(stepsOrRefusal(repair, observation), 'PreflightCheckFailed');
    });

  const others: [string, (observation: Observation) => unknown][] = [
    ['a full disk', (observation) => damaged(observation, `mkdir ${overlay}/1: no space left on device`)],
    ["containerd's error", (observation) => (hostOf(damaged(observation)).units.runtime.name = 'containerd')],
    [
      'two errors that match only when joined',
      (observation) =>
        damaged(
          damaged(observation, `open ${overlay}/1: permission denied`),
          'pinns: no such file or directory',
        ),
    ],
  ];
  for (const [what, change] of others)
    it(`is not concluded from ${what}`, () => {
      const observation = healthyObservation();
      change(observation);
      assert.equal(causesIn(observation)[0]?.code, 'ContainerRuntimeFailing');
      assert.equal(stepsOrRefusal(repair, observation), 'NoNodeSelected');
    });
});
