import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Difference } from '../../../domain/cluster/host/differences.ts';
import type { Component } from '../../../domain/cluster/host/programs.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { difference } from '../../support/faults/differences.ts';
import { type BreakableMaster, diagnoseOutage } from '../../support/faults/outage.ts';
import { observedAt } from '../../support/observations.ts';

const secondsAgo = (seconds: number) => new Date(Date.parse(observedAt) - seconds * 1000).toISOString();

const edit = difference('bind-address', {
  readBy: ['kube-scheduler'],
  at: secondsAgo(3600),
  change: 'changed',
  history: 'deliberate',
  found: ['- --bind-address=0.0.0.0'],
  expected: ['- --bind-address=127.0.0.1'],
});

const apiServerEdit: Difference = {
  ...edit,
  id: 'cpu',
  path: '/etc/kubernetes/manifests/kube-apiserver.yaml',
  readBy: ['kube-apiserver'],
  setting: 'spec.containers.resources.requests.cpu',
  found: ['cpu: 300m'],
  expected: ['cpu: 250m'],
};

/** The scheduler crashes on the first master. */
function blamedAmong(items: Difference[], ...changes: ((on: BreakableMaster) => unknown)[]): Difference[] {
  const [first, ...others] = changes;
  const findings = diagnoseOutage(
    (on) => {
      on.exit('kube-scheduler', 'boom');
      on.master.differences = known({ items }, 'read-settings.sh');
      first?.(on);
    },
    ...others,
  );
  return findings.flatMap(({ differences }) => differences?.blamed ?? []);
}

const unchanged = () => undefined;
const failEtcd = (on: BreakableMaster) => on.exit('etcd', 'panic: failed to open database');
const restarted = (component: Component, seconds: number) => (on: BreakableMaster) =>
  (on.container(component).startedAt = secondsAgo(seconds));

test('a recent edit is a suspect although the pod was ready with it', () => {
  assert.deepEqual(blamedAmong([edit]), [edit]);
  assert.deepEqual(blamedAmong([edit], unchanged, unchanged, unchanged), [edit]);
});

test('edits with which the pods have worked are no suspects just after a restart of etcd', () => {
  assert.deepEqual(blamedAmong([edit, apiServerEdit], restarted('etcd', 60)), []);
  assert.deepEqual(blamedAmong([edit], restarted('etcd', 400)), [edit]);
});

test('such edits are no suspects while etcd is down on another master', () => {
  assert.deepEqual(blamedAmong([edit, apiServerEdit], unchanged, failEtcd, unchanged), []);
});

test('a restart of the API server does not clear its own edit', () => {
  assert.deepEqual(blamedAmong([edit, apiServerEdit], restarted('kube-apiserver', 60)), [apiServerEdit]);
});

test('a restart clears neither a later edit nor one with which no pod has worked', () => {
  for (const one of [
    { ...edit, at: secondsAgo(30) },
    { ...edit, history: 'new' as const },
  ])
    assert.deepEqual(blamedAmong([one], restarted('etcd', 60)), [one]);
});
