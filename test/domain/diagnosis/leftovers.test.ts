import assert from 'node:assert/strict';
import { test } from 'node:test';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { withKubeadmKubelets } from '../../support/kubelet/kubeadm.ts';
import { leavePaused, retainedEtcdData } from '../../support/leftovers.ts';
import { healthyObservation, kubeletOf } from '../../support/observations.ts';

const nothingOpen = known({ runs: [], leaseWatched: false }, 'Temporal');

test('a paused health check is a leftover only after its run has finished', () => {
  const observation = healthyObservation();
  leavePaused(observation, '0123456789ab');
  const [finding] = diagnose(observation, nothingOpen);
  assert.deepEqual([finding?.severity, finding?.remedy], ['warning', { runbook: 'Cleanup', target: 'lab' }]);
  assert.match(finding?.evidence[0]?.fact ?? '', /openshift-machine-api\/masters.*0123456789ab/);
  const open = known({ runs: ['0123456789ab'], leaseWatched: false }, 'Temporal');
  assert.deepEqual(diagnose(observation, open), []);
  const [undecided] = diagnose(observation, unknown('deadline exceeded', 'Temporal'));
  assert.deepEqual([undecided?.severity, 'page' in undecided!.remedy], ['info', true]);
});

test('data retained by an etcd recovery is reported with its path, size, age and delete command', () => {
  const observation = healthyObservation();
  const path = '/var/lib/etcd/quarantine-0b1c2d3e4f50';
  const { traces } = kubeletOf(observation, 'master-1');
  traces.etcd = [retainedEtcdData(), retainedEtcdData({ kind: 'quarantine', path })];
  const [finding] = diagnose(observation, nothingOpen);
  assert.deepEqual([finding?.severity, finding?.remedy], ['info', { page: 'docs/findings.md#etcddatakept' }]);
  const facts = finding?.evidence.map(({ fact }) => fact) ?? [];
  assert.match(
    facts[0] ?? '',
    /snapshot.*run 0b1c2d3e4f50.*105 MiB.*3 days.*sudo rm -rf -- \/var\/lib\/etcd-recovery\/0b1c2d3e4f50$/,
  );
  assert.match(facts[1] ?? '', /^\/var\/lib\/etcd\/quarantine-0b1c2d3e4f50: .*unhealthy/);

  traces.etcd = [retainedEtcdData({ kind: 'quarantine', path, manifestOut: true })];
  const [out] = diagnose(observation, nothingOpen);
  assert.equal(out?.severity, 'warning');
  assert.doesNotMatch(out?.evidence[0]?.fact ?? '', /rm -rf/, 'it contains the only copy of the manifest');
  const open = known({ runs: ['0b1c2d3e4f50'], leaseWatched: false }, 'Temporal');
  assert.deepEqual(diagnose(observation, open), []);
});

test('on kubeadm, nobody is told to restore a quarantined manifest, which could start a second cluster', () => {
  const observation = withKubeadmKubelets(healthyObservation());
  kubeletOf(observation, 'master-0').traces.etcd = [
    retainedEtcdData({ kind: 'quarantine', manifestOut: true }),
  ];
  const finding = diagnose(observation, nothingOpen).find(({ code }) => code === 'EtcdDataKept');
  assert.match(finding?.evidence[0]?.fact ?? '', /leave it.*`cpr recover`/);
});

test('data that the etcd pod archived from a removed member is also reported, without a run', () => {
  const observation = healthyObservation();
  const { runId: _, ...archive } = retainedEtcdData({
    kind: 'archive',
    path: '/var/lib/etcd/member-removed-archive-2026-11-22-121500',
  });
  kubeletOf(observation, 'master-1').traces.etcd = [archive];
  const [finding] = diagnose(observation, nothingOpen);
  assert.match(
    finding?.evidence[0]?.fact ?? '',
    /^\/var\/lib\/etcd\/member-removed-archive-2026-11-22-121500: (?!.*\brun\b).*removed member.*105 MiB/,
  );
});
