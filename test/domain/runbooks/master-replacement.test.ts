import assert from 'node:assert/strict';
import { test } from 'node:test';
import { replacementObservationOf } from '../../../activities/master-replacement/simulated.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { reinstallMaster } from '../../../activities/simulator/blank-master.ts';
import type { NewMachine } from '../../../domain/cluster/host/new-machine.ts';
import { known, unknown, valueOf } from '../../../domain/cluster/reading.ts';
import { commandOf } from '../../../domain/pages/next-steps.ts';
import { decideRunbook } from '../../../domain/run/decide.ts';
import { defaultPolicy } from '../../../domain/run/policy/policy.ts';
import { isSameReplacement } from '../../../domain/runbooks/master-replacement/decide.ts';
import type {
  Candidate,
  ReplacementObservation,
} from '../../../domain/runbooks/master-replacement/observation.ts';
import { masterReplacement } from '../../../domain/runbooks/master-replacement/runbook.ts';
import { digestOf } from '../../../lib/digest.ts';
import { healthyEtcd } from '../../activities/simulator/etcd/state.ts';

type Change = (seen: ReplacementObservation) => unknown;

const now = '2026-11-28T06:00:00.000Z';
const candidateIn = ({ join }: ReplacementObservation) => valueOf(join!.candidate) as Candidate;
const machine =
  (change: Partial<NewMachine>): Change =>
  (seen) =>
    Object.assign(candidateIn(seen).machine, change);
const memberLists = ({ masters }: ReplacementObservation) =>
  [...new Set(masters.map(({ view }) => valueOf(view.members)))].filter((list) => list !== undefined);
const unlist =
  (name: string): Change =>
  (seen) => {
    for (const list of memberLists(seen))
      list.splice(
        list.findIndex((one) => one.name === name),
        1,
      );
  };

function decide(...changes: Change[]) {
  const cluster = healthyEtcd('prod');
  reinstallMaster(cluster, 'master-1', new Date(now));
  const observation = structuredClone(replacementObservationOf(cluster, new Date(now), 'master-1'));
  for (const change of changes) change(observation);
  const request = { cluster: 'prod', node: 'master-1', requester: 'ada', origin: 'cli' } as const;
  return decideRunbook(
    masterReplacement,
    { observation, request, policy: defaultPolicy, runId: 'r1', scripts: scriptHashes(), now },
    digestOf,
  );
}

function planOf(...changes: Change[]) {
  const verdict = decide(...changes);
  assert.ok(verdict.kind === 'proceed', verdict.because);
  return verdict.plan;
}

const elsewhere: Change = (seen) => (candidateIn(seen).entry.address = '10.78.0.24');
const hasManifest: Change = ({ masters }) => (valueOf(masters[1]!.host)!.manifest.state = 'present');
const isOff: Change = ({ masters }) =>
  (masters[1]!.host = unknown('No route to host', 'ssh', 'NodeUnreachable'));
const thirdIsDown: Change = ({ masters }) => (masters[2]!.view.read = unknown('timed out', 'etcd'));

const refusals: [string, RegExp, ...Change[]][] = [
  [
    'MachineNotBlank',
    /etcd is not empty/,
    elsewhere,
    isOff,
    machine({ state: ['/var/lib/etcd is not empty'] }),
  ],
  [
    'VersionMismatch',
    /kubelet is v1.35.0/,
    machine({ versions: { kubeadm: 'v1.34.9', kubelet: 'v1.35.0' } }),
  ],
  ['VersionMismatch', /kubeadm is .*unknown/, machine({ versions: { kubeadm: '', kubelet: 'v1.34.3' } })],
  ['ImageMissing', /etcd: denied/, machine({ missingImages: ['etcd: denied'] })],
  ['MachineNotPrepared', /jq is not installed/, machine({ missingPrograms: ['jq'] })],
  ['MachineNotPrepared', /SystemdCgroup = true/, machine({ cgroupDriver: 'cgroupfs' })],
  ['MachineNotPrepared', /swap is on/, machine({ hasSwap: true })],
  ['MachineNotPrepared', /clock is off/, machine({ clockAheadMs: -600_000 })],
  ['MachineNotPrepared', /free, and needs/, machine({ freeBytes: 1000 })],
  ['MachineNotPrepared', /Port-6443/, machine({ preflight: [{ check: 'Port-6443', message: 'in use' }] })],
  ['MachineNotPrepared', /api:6443 .other-cluster/, machine({ ports: { 'api:6443': 'other-cluster' } })],
  ['MachineNotPrepared', /address, 10.78.0.11/, machine({ sourceAddress: '10.78.0.11' })],
  ['MachineNotPrepared', /firewall/, (seen) => (candidateIn(seen).inbound = { 'new:2380': 'unreachable' })],
  ['MachineNotPrepared', /is named/, (seen) => (candidateIn(seen).isNameTaken = true)],
  ['MasterStillRunning', /has not been reset/, elsewhere, hasManifest],
  [
    'MasterStillRunning',
    /responds/,
    elsewhere,
    ({ masters }) => (masters[1]!.host = unknown('sudo failed', 'ssh', 'OutcomeUnknown')),
  ],
  [
    'NoMasterLost',
    /is running/,
    ({ masters }) => valueOf(masters[0]!.view.reach)!.map((one) => (one.healthy = true)),
  ],
  [
    'EvidenceIncomplete',
    /could check/,
    ({ masters }) => masters.map(({ view }) => (view.reach = unknown('timed out', 'etcd'))),
  ],
  ['EvidenceIncomplete', /settings.*timed out/, ({ join }) => (join!.source = unknown('timed out', 'ssh'))],
  ['EvidenceIncomplete', /completely/, ({ old }) => (old!.nodeUid = unknown('Forbidden', 'GET'))],
  [
    'JoinNotPossible',
    /NOSPACE/,
    ({ masters }) => valueOf(masters[0]!.view.alarms)!.push({ memberId: '1', type: 'NOSPACE' }),
  ],
  ['OtherMemberUnhealthy', /10.78.0.13/, thirdIsDown],
  [
    'OtherMemberUnhealthy',
    /one etcd cluster/,
    ({ masters }) => (valueOf(masters[2]!.view.self)!.clusterId = 'ff'),
  ],
  [
    'NoHealthyMaster',
    /quorum/,
    ({ masters }) => masters.map(({ view }) => (view.members = unknown('no leader', 'etcd'))),
  ],
  [
    'HostKeyUnconfirmed',
    /--replace master-1 --host-key SHA256:abc`/,
    isOff,
    ({ join }) => (join!.candidate = known({ address: 'a', fingerprint: 'SHA256:abc', command: 'c' }, 'ssh')),
  ],
];

for (const [reason, pattern, ...changes] of refusals)
  test(`${reason}: ${pattern.source}`, () => {
    const verdict = decide(...changes);
    assert.ok(verdict.kind === 'refuse');
    assert.equal(verdict.reason, reason);
    assert.match(`${verdict.because} ${verdict.handOver}`, pattern);
  });

test('waits while the old kubelet still holds its Lease', () => {
  assert.equal(decide(({ masters }) => (valueOf(masters[1]!.kubelet)!.authenticates = true)).kind, 'wait');
});

test('the plan does not change with free space or the clock', () => {
  assert.deepEqual(planOf(machine({ freeBytes: 2 ** 36, clockAheadMs: 900 })), planOf());
});

test('the old address is watched only if it differs, and only at a site', () => {
  const impacts = [
    planOf(elsewhere, isOff),
    planOf(),
    planOf(elsewhere, isOff, (seen) => (seen.isRescue = true)),
  ].map(({ pins: params }) => params.summary.impact);
  assert.deepEqual(
    impacts.map((text) => text.includes('if it returns')),
    [true, false, false],
  );
});

test('with one survivor, the result names the next command', () => {
  const { serving, handOver: nextStep } = masterReplacement.achieved(
    planOf(thirdIsDown, unlist('master-1'), unlist('master-2')),
    [],
  );
  assert.ok(serving);
  assert.match(nextStep!, /`cpr recover prod --replace master-2`/);
});

test("a recheck accepts the run's own removal, but no other machine or Node", () => {
  const changes: Change[] = [
    unlist('master-1'),
    machine({ id: 'other' }),
    ({ old }) => (old!.nodeUid = known({ uid: 'new' }, 'GET')),
  ];
  assert.deepEqual(
    changes.map((change) => isSameReplacement(planOf().pins, planOf(change).pins)),
    [true, false, false],
  );
});

test('the command to start again names the machine until the inventory does', () => {
  const run = { runbook: 'MasterReplacement', cluster: 'prod', node: 'master-1', replace: { with: 'spare' } };
  assert.equal(commandOf(run), 'cpr recover prod --replace master-1 --with spare');
  assert.equal(
    commandOf({ ...run, steps: [{ id: 'record-master', sentence: '', state: 'done' }] }),
    'cpr recover prod',
  );
});
