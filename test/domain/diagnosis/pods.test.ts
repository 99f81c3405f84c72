import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FailingPod } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { crashing, logFailingPods, unresponsiveGuard } from '../../support/faults/pods.ts';
import { healthyObservation } from '../../support/observations.ts';

function messagesFor(...pods: FailingPod[]): string[] {
  const observation = healthyObservation();
  logFailingPods(observation, ...pods);
  const findings = diagnose(observation, known({ runs: [], leaseWatched: false }, 'none'));
  return findings.map(({ severity, sentence }) => `${severity}: ${sentence}`);
}

test('a static pod that was restarted is only informational', () => {
  assert.deepEqual(messagesFor(unresponsiveGuard), [
    'info: The static pod etcd on master-1 failed 4 health checks, most recently at 2026-11-22T11:50:00.000Z, and has responded since. This happens on every restart.',
  ]);
});

test('crash-looping pods are reported together, without those that have recovered', () => {
  const [one, other, over] = ['openshift-x/a', 'openshift-x/b', 'openshift-x/c'].map(crashing);
  assert.deepEqual(messagesFor(one!, other!, { ...over!, goesOn: false }), [
    'info: The kubelet on master-1 keeps restarting openshift-x/a and openshift-x/b (CrashLoopBackOff).',
  ]);
});
