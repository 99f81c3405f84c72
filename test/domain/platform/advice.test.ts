import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gapsIn } from '../../../client/must-gather/gaps.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { headlineOf } from '../../../domain/diagnosis/finding.ts';
import { platformRefusals } from '../../../domain/run/decide.ts';
import { runbooks } from '../../../domain/runbooks/index.ts';
import { componentFaults } from '../../support/faults/components.ts';
import { etcdFaults } from '../../support/faults/etcd.ts';
import { hostFaults } from '../../support/faults/hosts.ts';
import { nodeFaults } from '../../support/faults/nodes.ts';
import { permissionFaults } from '../../support/faults/permissions.ts';
import { platformFaults } from '../../support/faults/platform.ts';
import { podFaults } from '../../support/faults/pods.ts';
import { healthyObservation, kubeletOf } from '../../support/observations.ts';

const openShiftTerms = /\boc [a-z]|openshift-|\bcore@|\bcrio\b|machine[- ]config/i;
const faults = [
  hostFaults,
  componentFaults,
  etcdFaults,
  nodeFaults,
  platformFaults,
  podFaults,
  permissionFaults,
].flat();
const none = known('none' as const, 'the inventory');

test('no finding on kubeadm sends the user to a command or namespace of OpenShift', () => {
  const advice = faults.flatMap(([, , change]) => {
    const openshift = healthyObservation();
    change(openshift, kubeletOf(openshift, 'master-1'));
    const { remediators } = openshift.platform;
    const platform = {
      remediators,
      operators: none,
      clusterOperators: none,
      metal3: none,
      version: none,
      pools: none,
      hosts: none,
    };
    // Names that come from the cluster are not advice.
    const renamed = JSON.stringify({ ...openshift, platform })
      .replaceAll('openshift-', '')
      .replaceAll('"crio"', '"containerd"');
    const observation = { ...(JSON.parse(renamed) as typeof openshift), platformName: 'kubeadm' as const };
    const open = known({ runs: [], leaseWatched: false }, 'Temporal');
    const findings = diagnose(observation, open);
    return [
      ...findings.flatMap((one) =>
        [headlineOf(one), one.sentence, one.commands ?? [], one.consequences ?? []].flat(),
      ),
      ...gapsIn({ observation, open }, findings).map(({ ask }) => ask),
    ];
  });
  assert.ok(advice.length > faults.length);
  assert.deepEqual([...new Set(advice.filter((text) => openShiftTerms.test(text)))], []);
});

/** These need an operator or an object that only OpenShift has. */
const onlyOnOpenShift = new Set(['BootstrapSecretMissing', 'RollOutInProgress', 'MachineSetUpdating']);

test('no refusal that kubeadm can cause does either', () => {
  const all = [platformRefusals, ...runbooks.map(({ refusals }) => refusals)].flatMap((table) =>
    Object.entries(table),
  );
  const wrong = all.filter(
    ([name, { nextStep }]) => !onlyOnOpenShift.has(name) && openShiftTerms.test(nextStep),
  );
  assert.deepEqual(wrong, []);
});
