import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EtcdMember, EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import { quorumGuardOf } from '../../../../domain/cluster/etcd/operator/kind.ts';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import {
  missingForRevision,
  missingForRollout,
  missingForVoter,
  waitsForMachine,
} from '../../../../domain/run/etcd/goals.ts';
import { planFor } from '../../../support/etcd/decisions.ts';
import { addressChanged } from '../../../support/etcd/faults.ts';
import {
  etcdObservedAt as at,
  certificatesFor,
  condition,
  etcdMaster,
  knownValue,
  podOf,
  replaceCondition,
} from '../../../support/etcd/observations.ts';
import { replaced } from '../../../support/etcd/recovered.ts';

const { pins: params } = planFor(addressChanged());
const node = 'master-2';

function target(seen: EtcdObservation) {
  return etcdMaster(seen, node);
}

test('a revision is complete when it is newer and, if the plan requires it, the certificates are current', () => {
  const seen = replaced({ pins: params });
  const stale = {
    secrets: certificatesFor(node, ['10.78.0.13']),
    inAllCerts: certificatesFor(node, params.target.addresses),
  };
  const withCertificates = {
    ...params,
    certificates: { cure: 'operator' as const, secrets: ['etcd-peer-master-2'] },
  };
  const missingAfter = (after: number, of = params) =>
    missingForRevision({ operator: seen.operator, target: target(seen) }, { after, pins: of, at });
  assert.deepEqual(missingAfter(4), []);
  assert.match(missingAfter(5).join(), /is 5, .* than 5/);
  assert.deepEqual(missingAfter(4, withCertificates), []);
  target(seen).certificates = known(stale, '');
  assert.deepEqual(missingAfter(4), []);
  assert.match(missingAfter(4, withCertificates).join(), /secret etcd-peer-master-2 covers 10.78.0.13/);
  target(seen).certificates = unknown('Forbidden', '');
  assert.match(missingAfter(4, withCertificates).join(), /Forbidden/);
  seen.operator = unknown('timed out', '');
  assert.match(missingAfter(4).join(), /etcds\/cluster/);
});

function rolloutAfter(change: (seen: EtcdObservation) => unknown): string {
  const seen = replaced({ pins: params });
  change(seen);
  return missingForRollout(seen.operator, target(seen).pod, params).join('; ');
}

test('a rollout is complete when the pod is at the latest revision and has the node’s addresses', () => {
  assert.equal(
    rolloutAfter(() => {}),
    '',
  );
  assert.match(
    rolloutAfter((seen) => (podOf(seen, node).revision = 4)),
    /at revision 4, not yet at 5/,
  );
  assert.match(
    rolloutAfter((seen) => (podOf(seen, node).terminating = true)),
    /being deleted/,
  );
  assert.match(
    rolloutAfter((seen) => (podOf(seen, node).env['NODE_master_2_IP'] = '10.78.0.13')),
    /NODE_master_2_IP=10.78.0.13/,
  );
  assert.match(
    rolloutAfter((seen) => delete podOf(seen, node).env['NODE_master_2_ETCD_URL_HOST']),
    /ETCD_URL_HOST=\(unset\)/,
  );
  assert.match(
    rolloutAfter((seen) => (target(seen).pod = known({ state: 'absent' }, ''))),
    /etcd-master-2 does not exist/,
  );
  assert.match(
    rolloutAfter((seen) => (target(seen).pod = unknown('timed out', ''))),
    /timed out/,
  );
});

test('a voter has joined when every survivor lists and reaches the same member', () => {
  const after = (change: (seen: EtcdObservation) => unknown, of = params) => {
    const seen = replaced({ pins: params });
    change(seen);
    return missingForVoter(seen.masters, of).join('; ');
  };
  const [address = ''] = params.target.addresses;
  const listed = (seen: EtcdObservation, by: string): EtcdMember => {
    const found = knownValue(etcdMaster(seen, by).view.members).find(({ peerUrls }) =>
      peerUrls[0]?.includes(address),
    );
    return found ?? assert.fail('not listed');
  };
  assert.equal(
    after(() => {}),
    '',
  );
  assert.match(
    after((seen) => (listed(seen, 'master-0').learner = true)),
    /^master-0 lists .* still a learner$/,
  );
  assert.match(
    after((seen) => (listed(seen, 'master-1').clientUrls = [])),
    /^master-1 lists .* has not started$/,
  );
  assert.match(
    after((seen) => (listed(seen, 'master-1').id = 'abc')),
    /different members/,
  );
  assert.match(
    after((seen) => (listed(seen, 'master-1').peerUrls = [])),
    /^master-1 lists no member at/,
  );
  assert.match(
    after((seen) => (etcdMaster(seen, 'master-0').view.reach = unknown('cut', ''))),
    /^master-0 cannot reach/,
  );
  assert.match(
    after((seen) => (etcdMaster(seen, 'master-0').view.members = unknown('cut', ''))),
    /^master-0 .*member list/,
  );
  assert.match(
    after((seen) => (seen.masters = seen.masters.slice(1))),
    /^master-0 was not checked$/,
  );
  assert.match(
    after(() => {}, { ...params, clusterId: 'ff' }),
    /not in cluster ff/,
  );
});

test('the member to be removed does not count as the new voter, even if it is healthy', () => {
  const seen = replaced({ pins: params });
  const own = knownValue(target(seen).view.self).memberId;
  const still = { ...params, target: { ...params.target, member: { id: own, peerUrls: [] } } };
  assert.match(missingForVoter(seen.masters, still).join(), /old member/);
  assert.deepEqual(missingForVoter(seen.masters, { ...still, strategy: 'in-place' }), []);
});

test('the run waits for a Machine only while it has the node’s old address', () => {
  const seen = replaced({ pins: params });
  const machine = knownValue(target(seen).machine);
  assert.equal(waitsForMachine(seen.masters, params), undefined);
  if (machine.state === 'present') machine.addresses = ['10.78.0.13'];
  assert.match(waitsForMachine(seen.masters, params) ?? '', /lab-master-2 has 10.78.0.13.*10.78.0.23/);
  assert.equal(waitsForMachine(seen.masters, { ...params, strategy: 'in-place' }), undefined);
  target(seen).node = unknown('timed out', '');
  assert.equal(waitsForMachine(seen.masters, params), undefined);
  target(seen).machine = known({ state: 'none' }, '');
  assert.equal(waitsForMachine(seen.masters, params), undefined);
});

test('on a dual-stack node the Machine only needs the address family that etcd uses', () => {
  const seen = replaced({ pins: params });
  knownValue(target(seen).node).internalIps = ['fd00::23', '10.78.0.23'];
  const machine = knownValue(target(seen).machine);
  if (machine.state === 'present') machine.addresses = ['fd00::23', '10.78.0.13'];
  assert.match(waitsForMachine(seen.masters, params) ?? '', /has fd00::23, 10.78.0.13/);
  if (machine.state === 'present') machine.addresses = ['fd00::13', '10.78.0.23'];
  assert.equal(waitsForMachine(seen.masters, params), undefined);
});

test('the run does not wait for Machines if none is running', () => {
  const seen = replaced({ pins: params });
  for (const { machine } of seen.masters)
    Object.assign(knownValue(machine), { phase: 'Provisioning', addresses: [] });
  assert.equal(waitsForMachine(seen.masters, params), undefined);
});

test('the quorum guard state is unknown while its condition is Unknown or missing', () => {
  const operator = knownValue(addressChanged().operator);
  assert.match(
    quorumGuardOf(operator).because,
    /^RevisionControllerDegraded=True \(SyncError\): CheckSafeToScale/,
  );
  replaceCondition(operator, condition('RevisionControllerDegraded', 'Unknown', '', ''));
  assert.equal(quorumGuardOf(operator).gate, 'unknown');
  operator.conditions = operator.conditions.filter(({ type }) => type !== 'RevisionControllerDegraded');
  assert.equal(quorumGuardOf(operator).gate, 'unknown');
});
