import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FailingPod } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { crashing, logFailingPods, unresponsiveGuard } from '../../support/faults/pods.ts';
import { healthyObservation } from '../../support/observations.ts';

function findingsFor(...pods: FailingPod[]) {
  const observation = healthyObservation();
  logFailingPods(observation, ...pods);
  return diagnose(observation, known({ runs: [], leaseWatched: false }, 'none'));
}

test('a static pod that was restarted is only informational', () => {
  const [finding, ...others] = findingsFor(unresponsiveGuard);
  assert.deepEqual(
    [finding?.code, finding?.node, finding?.severity, others],
    ['StaticPodSilent', 'master-1', 'info', []],
  );
  assert.match(finding?.sentence ?? '', /pod etcd .* 4 .*2026-11-22T11:50:00/);
});

test('crash-looping pods are reported together, without those that have recovered', () => {
  const [one, other, over] = ['openshift-x/a', 'openshift-x/b', 'openshift-x/c'].map(crashing);
  const [finding, ...others] = findingsFor(one!, other!, { ...over!, goesOn: false });
  assert.deepEqual(
    [finding?.code, finding?.node, finding?.severity, others],
    ['PodsCrashLooping', 'master-1', 'info', []],
  );
  assert.deepEqual(finding?.sentence.match(/openshift-x\/\w/g), ['openshift-x/a', 'openshift-x/b']);
});
