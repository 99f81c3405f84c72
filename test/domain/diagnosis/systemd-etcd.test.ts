import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  apiUnreachable,
  healthyObservation,
} from '../../../activities/simulator/observations/control-plane.ts';
import type { Difference } from '../../../domain/cluster/host/differences.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { missingFile } from '../../support/faults/differences.ts';

function etcdFindings(down: number, membersAreMasters = true, items: Difference[] = []) {
  const observation = down > 1 ? apiUnreachable(healthyObservation()) : healthyObservation();
  observation.installation = { externalEtcd: [], systemdEtcd: { membersAreMasters } };
  for (const [at, master] of observation.masters.entries()) {
    master.etcd = known({ healthy: at >= down, detail: 'probed', isExternal: true }, 'ssh');
    master.differences = known({ items }, 'read-settings.sh');
    delete master.member;
  }
  return diagnose(observation, known({ runs: [], leaseWatched: false }, '')).filter(({ code }) =>
    code.startsWith('Etcd'),
  );
}

for (const [down, code] of [
  [1, 'EtcdMemberUnhealthy'],
  [2, 'EtcdQuorumLost'],
] as const)
  test(`${code} under systemd names the unit, and no runbook`, () => {
    assert.deepEqual(
      etcdFindings(down).map((one) => [one.code, 'runbook' in one.remedy, one.commands?.[0]]),
      [[code, false, 'systemctl status etcd']],
    );
  });

test('quorum is not judged from the masters if there are other members', () => {
  assert.deepEqual(etcdFindings(2, false), []);
});

test("the kubelet's files do not explain the failure of a unit that does not depend on it", () => {
  const lost = missingFile('kubelet', '/var/lib/kubelet/config.yaml');
  for (const down of [1, 2]) assert.deepEqual(etcdFindings(down, true, [lost]), etcdFindings(down));
});
