import assert from 'node:assert/strict';
import { test } from 'node:test';
import { verifyOperatorsSettled } from '../../../../domain/runbooks/etcd-quorum-restore/postconditions.ts';
import { type BreakableMaster, observeOutage } from '../../../support/faults/outage.ts';

const exited = (on: BreakableMaster) => on.exit('kube-scheduler', 'connection refused');
const unmet = (...masters: (typeof exited)[]) =>
  verifyOperatorsSettled(observeOutage(...masters).observation).missing.join();

test('a restore is not verified until one scheduler runs', () => {
  assert.match(unmet(exited, exited, exited), /a scheduler is running/);
  assert.doesNotMatch(
    unmet(exited, exited, () => {}),
    /scheduler/,
  );
});
