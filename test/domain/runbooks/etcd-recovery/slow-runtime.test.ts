import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberView } from '../../../../domain/cluster/etcd/observation.ts';
import { unknown } from '../../../../domain/cluster/reading.ts';
import { decideEtcd, outcomeOf } from '../../../support/etcd/decisions.ts';
import { addressChanged, certificateBroken, dataCorrupt, dataLost } from '../../../support/etcd/faults.ts';
import { etcdMaster, healthyCluster } from '../../../support/etcd/observations.ts';

const queries = ['self', 'members', 'status', 'read', 'reach', 'alarms'] as const;
const timedOut: (readonly Exclude<keyof MemberView, 'isEmpty'>[])[] = [
  ...queries.map((one) => [one]),
  queries,
];
const slowMasters = [['master-0'], ['master-0', 'master-1'], ['master-0', 'master-1', 'master-2']];

for (const observe of [addressChanged, certificateBroken, dataCorrupt, dataLost, healthyCluster]) {
  test(`${observe.name}: a query that times out never causes a different diagnosis, and its error is quoted`, () => {
    const usual = outcomeOf(decideEtcd(observe()));
    for (const failing of timedOut) {
      for (const masters of slowMasters) {
        const observation = observe();
        for (const name of masters)
          for (const query of failing)
            etcdMaster(observation, name).view[query] = unknown('timed out after 13 s', `ssh ${name}`);
        const verdict = decideEtcd(observation);
        if (outcomeOf(verdict) === usual) continue;
        const context = `${failing.join()} on ${masters.join()}`;
        assert.equal(outcomeOf(verdict), 'refuse EvidenceIncomplete', context);
        assert.match(JSON.stringify(verdict.evidence), /timed out after 13 s/, context);
      }
    }
  });
}

test('the error is also quoted when the failed master itself cannot be read', () => {
  const observation = dataLost();
  etcdMaster(observation, 'master-2').host = unknown('timed out after 13 s', 'ssh master-2');
  assert.match(JSON.stringify(decideEtcd(observation).evidence), /timed out after 13 s/);
});
