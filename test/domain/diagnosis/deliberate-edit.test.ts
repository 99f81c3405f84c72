import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Difference } from '../../../domain/cluster/host/differences.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { diagnoseOutage } from '../../support/faults/outage.ts';
import { observedAt } from '../../support/observations.ts';

const edit: Difference = {
  id: 'bind-address',
  path: '/etc/kubernetes/manifests/kube-scheduler.yaml',
  sha256: 'now',
  readBy: ['kube-scheduler'],
  at: observedAt,
  reference: 'installer',
  change: 'changed',
  history: 'deliberate',
  setting: '--bind-address',
  found: ['- --bind-address=0.0.0.0'],
  expected: ['- --bind-address=127.0.0.1'],
  correction: 'only this is changed',
};

function blamedAfter(schedulerError: string): Difference[] {
  const findings = diagnoseOutage((on) => {
    on.exit('kube-scheduler', schedulerError);
    on.master.differences = known({ items: [edit] }, 'read-settings.sh');
  });
  return findings.flatMap(({ differences }) => differences?.blamed ?? []);
}

test('a recent edit is a suspect although the pod was ready with it', () => {
  assert.deepEqual(blamedAfter('boom'), [edit]);
});

test('an edit is no suspect if the controller was the leader with it', () => {
  assert.deepEqual(blamedAfter('Leaderelection lost: context deadline exceeded'), []);
});
