import assert from 'node:assert/strict';
import { test } from 'node:test';
import { known } from '../../../../domain/cluster/reading.ts';
import { verifyOperatorsSettled } from '../../../../domain/runbooks/etcd-quorum-restore/postconditions.ts';
import { type BreakableMaster, observeOutage } from '../../../support/faults/outage.ts';

const exited = (on: BreakableMaster) => on.exit('kube-scheduler', 'connection refused');
const unmet = (...masters: (typeof exited)[]) =>
  verifyOperatorsSettled(observeOutage(...masters).observation).missing.join();

test('a restore is not verified until one scheduler runs', () => {
  assert.match(unmet(exited, exited, exited), /scheduler is running/);
  assert.doesNotMatch(
    unmet(exited, exited, () => {}),
    /scheduler/,
  );
});

test('a restore is not verified while the Lease of the scheduler is the restored one', () => {
  const { observation } = observeOutage(() => {});
  const leaseRenewedAt = new Date(Date.parse(observation.at) - 300_000).toISOString();
  const lease = { leaseHolder: 'master-0_1', leaseRenewedAt, leaseDurationSeconds: 15 };
  observation.functions = { ...observation.functions!, scheduler: known(lease, 'test') };
  assert.match(verifyOperatorsSettled(observation).missing.join(), /no working leader/);
});
