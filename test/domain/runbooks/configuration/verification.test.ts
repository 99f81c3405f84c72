import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { checkRepair } from '../../../../activities/scripted/repair-activities.ts';
import { configurationRepair as repair } from '../../../../domain/runbooks/configuration-repair/runbook.ts';
import { knownValue } from '../../../support/etcd/observations.ts';
import { observeOutage } from '../../../support/faults/outage.ts';
import { secondsAfter, unreachableBySsh } from '../../../support/observations.ts';
import { type Break, healthy, missingFile, planned, rejects, swap } from './outages.ts';

const leaderlessFor =
  (seconds: number, restarted: 'kube-scheduler' | 'kube-apiserver'): Break =>
  ({ container, host, observation: { at, functions } }) => {
    host.units.kubelet.startedAt = secondsAfter(at, -seconds);
    container(restarted).startedAt = secondsAfter(at, -seconds);
    knownValue(functions!.scheduler).leaseRenewedAt = secondsAfter(at, -120);
  };

describe('the verification of a repair', () => {
  const action = planned(repair, rejects('--network-plugin')).plan.pins.actions['control-plane-master-0']!;
  const check = (...masters: Break[]) =>
    checkRepair(
      { cluster: 'c', runbook: repair.name, action, soakMs: 0 },
      observeOutage(...masters).observation,
    );

  it('passes on a healthy master', () =>
    assert.deepEqual([check(healthy).missing, check(healthy).remainingFault], [[], undefined]));

  it('fails while the program does, with the same error or an unknown one', () => {
    assert.match(check(rejects('--network-plugin')).missing.join(), /unknown flag/);
    assert.match(check((on) => on.fail('kubelet', 'something else')).missing.join(), /something else/);
  });

  for (const restarted of ['kube-scheduler', 'kube-apiserver'] as const) {
    it(`waits for the scheduler's election after ${restarted} restarts, but only for a minute`, () => {
      assert.match(check(leaderlessFor(5, restarted)).missing.join(), /the scheduler is down/);
      assert.deepEqual(check(leaderlessFor(90, restarted)).missing, []);
    });
  }

  it('names a fault that the repaired one was hiding', () => {
    assert.match(check(swap).remainingFault!, /swap is on/);
    assert.match(check(missingFile).remainingFault!, /needs a missing file/);
  });

  it('concludes nothing from an unreachable master', () =>
    assert.equal(check((on) => unreachableBySsh(on.observation, 'master-0')).isUnobserved, true));
});
