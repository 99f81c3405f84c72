import assert from 'node:assert/strict';
import { it } from 'node:test';
import { delayBeforeCheck, progressOf, waitLimit } from '../../activities/common/wait-until-stable.ts';
import { unknown } from '../../domain/cluster/reading.ts';
import { verifyEtcdRecovered } from '../../domain/run/etcd/postconditions.ts';
import { verifyPlatformOperators } from '../../domain/run/postconditions/platform.ts';
import { saysServiceIsBack } from '../../domain/run/postconditions/postcondition.ts';
import { evaluateConditions, nodeReady } from '../../domain/run/scripted/conditions.ts';
import { verifyRenewal } from '../../domain/runbooks/control-plane-certificates/postconditions.ts';
import {
  verifyOperatorsSettled,
  verifyServingState,
} from '../../domain/runbooks/etcd-quorum-restore/postconditions.ts';
import { verifyFinalized } from '../../domain/runbooks/kubelet-auth-recovery/postconditions.ts';
import { verifyKubeletServing } from '../../domain/runbooks/kubelet-restart/postconditions.ts';
import { useTimeLimits } from '../../lib/time-limits.ts';
import { planFor } from '../support/etcd/decisions.ts';
import { dataCorrupt } from '../support/etcd/faults.ts';
import { knownValue } from '../support/etcd/observations.ts';
import { apiUnreachable, healthyObservation } from '../support/observations.ts';

const timing = { pollMs: 3000, soakMs: 60_000 };

it('a wait checks often at first, and then backs off to its interval', () => {
  const delays = [0, 4000, 600_000].map((waitedMs) => delayBeforeCheck(timing, waitedMs, undefined));
  assert.deepEqual(delays, [250, 1000, 3000]);
});

it('a wait for a slow master lasts longer', () => {
  assert.equal(waitLimit(300_000), 300_000);
  using _ = useTimeLimits({ factor: 15 });
  assert.equal(waitLimit(300_000), 1_200_000);
});

it('the last check of a soak is at its end', () => {
  const delays = [0, 59_000, 61_000].map((stableMs) => delayBeforeCheck(timing, stableMs, stableMs));
  assert.deepEqual(delays, [3000, 1000, 0]);
});

it('the progress of every verification names each goal, not a failure', () => {
  const { at, masters } = healthyObservation();
  const { name, kubelet, node } = masters[0]!;
  const down = { healthy: false, detail: 'connection refused' };
  const restarted = {
    kubelet: knownValue(kubelet),
    node: knownValue(node),
    mirrorPods: [],
    etcd: down,
    apiServer: down,
  };
  const [unread, withoutApi] = [unknown('timed out', 'ssh'), apiUnreachable(healthyObservation())];
  const results = [
    verifyKubeletServing(restarted, { isMaster: true, apiAheadMs: 0 }),
    verifyFinalized(restarted, { node: name, server: 'https://other', since: at }),
    verifyPlatformOperators(withoutApi, name),
    verifyOperatorsSettled(withoutApi),
    verifyServingState({ apiServers: [], collected: unread, members: unread }),
    verifyEtcdRecovered(dataCorrupt(), [], { pins: planFor(dataCorrupt()).pins, raftGapAtMost: 0 }),
    verifyRenewal({ masters: [], leases: [{ name: 'kube-scheduler' }], hasControllerActed: false }),
    evaluateConditions([nodeReady], withoutApi.masters[0]!, withoutApi),
  ];
  const shown = results.map((result) => progressOf(result, { goal: 'for the fallback', soakMs: 0 }));
  assert.deepEqual(
    shown.map(({ length }) => length),
    results.map(({ missing }) => missing.length),
  );
  assert.doesNotMatch(shown.join(), /could not verify|expected that|fallback/);
  assert.ok(shown[0]!.includes('for 4 mirror pods'));
});

it('service is said to be back only while every check passes and no other fault remains', () => {
  const wait = { goal: 'for etcd', restored: 'etcd accepts writes', soakMs: 60_000 } as const;
  const shown = [
    progressOf({ missing: [] }, wait),
    progressOf({ missing: ['no leader'] }, wait),
    progressOf({ missing: [], remainingFault: 'a member is down' }, wait),
    progressOf({ missing: [] }, { ...wait, restored: undefined }),
  ];
  assert.deepEqual(
    shown.map((lines) => lines.some(saysServiceIsBack)),
    [true, false, false, false],
  );
});
