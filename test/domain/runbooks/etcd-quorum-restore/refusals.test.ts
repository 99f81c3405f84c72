import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultPolicy } from '../../../../domain/run/policy.ts';
import { type RestoreChoices, validateRestoreChoices } from '../../../../domain/run/restore-choices.ts';
import type { QuorumDecision } from '../../../../domain/runbooks/etcd-quorum-restore/decide.ts';
import type { Inspection } from '../../../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import {
  checkBeforeFence,
  checkBeforeStart,
} from '../../../../domain/runbooks/etcd-quorum-restore/preflight/before-change.ts';
import { quorumRefusals } from '../../../../domain/runbooks/etcd-quorum-restore/refusals.ts';
import {
  decideQuorum,
  type Fate,
  now,
  on,
  quorumPlan,
  snapshotFile,
  surveyed,
} from '../../../support/etcd/quorum.ts';

const off = { off: ['master-1', 'master-2'] };
const lately = '2026-11-22T08:55:00.000Z';

interface Case {
  /** Absent: one member runs, and the data of the others is lost. */
  fates?: string;
  change?: (seen: Inspection) => unknown;
  choices?: RestoreChoices;
  more?: Partial<QuorumDecision>;
}

const cases: Record<string, Record<string, Case>> = {
  EtcdHasQuorum: { 'one member is bad': { fates: 'runs runs lost' } },
  EncryptionKeyMissing: {
    'one master lacks the key of the snapshot': {
      fates: 'lost lost lost',
      change: (seen) => {
        on(seen, 0).snapshots = [snapshotFile({ contents: { requiredKeys: ['aescbc:4'] } })];
        on(seen, 0).encryptionKeys = on(seen, 1).encryptionKeys = ['aescbc:4', 'aescbc:5'];
        on(seen, 2).encryptionKeys = ['aescbc:5', 'aescbc:6'];
      },
    },
  },
  ReleaseMismatch: {
    'the snapshot is from before an upgrade': {
      fates: 'lost lost lost',
      change: (seen) => (on(seen, 0).snapshots = [snapshotFile({ contents: { release: 'other' } })]),
    },
  },
  SourceMayBeCorrupt: {
    'the survivor has the alarm, and nobody has named it': {
      change: (seen) => (on(seen, 0).answer!.alarms = ['CORRUPT']),
      choices: { way: 'survivor' },
    },
  },
  QuorumElsewhere: {
    'the API reads, whatever people say': {
      fates: 'runs off off',
      choices: off,
      change: (seen) => (seen.apiReads = true),
    },
  },
  MastersSilent: {
    'all reboot': { fates: 'off off off' },
    'two are silent': { fates: 'runs off off' },
    'only one of two is said to be off': { fates: 'runs off off', choices: { off: ['master-1'] } },
    'one that is said to be off refuses connections': {
      fates: 'runs off off',
      choices: off,
      change: (seen) => (on(seen, 0).peers[1]!.port = 'refused'),
    },
    'etcd runs where ssh fails': { fates: 'stopped unreached lost' },
    'the silent one may have been restored': {
      fates: 'stopped stopped off',
      change: (seen) => (on(seen, 0).restoredAt = 1e9),
    },
  },
  SignaturesNeeded: {
    'votes prove no name': {
      fates: 'runs off off',
      choices: off,
      more: { policy: { ...defaultPolicy, approvals: 'open' } },
    },
  },
  EvidenceIncomplete: {
    'a look has begun and failed': {
      fates: 'runs lost off',
      change: (seen) => Object.assign(seen.masters[2]!.seen, { cause: 'OutcomeUnknown' }),
    },
    'the health check asks, and EtcdRecovery sees no lost quorum': { more: { recoveryRefuses: false } },
    'a script has no hash': { more: { scripts: {} } },
    'the manifest lacks a master': { change: (seen) => on(seen, 0).peers.pop() },
  },
  UnknownNode: { 'a name is misspelt': { choices: { setBack: ['master1'] } } },
  TopologyNotSupported: {
    'the inventory has two masters': { change: (seen) => seen.masters.pop() },
    'there is no operator': { change: (seen) => [0, 1, 2].map((at) => (on(seen, at).installed = false)) },
  },
  MasterUnfit: {
    'a master that would join has no room for the database': {
      change: (seen) => (on(seen, 2).host!.data.freeBytes = 200_000_000),
    },
    'a kubelet hangs': { change: (seen) => (on(seen, 1).stalled = 'kubelet') },
    'a kubelet does not run': { change: (seen) => (on(seen, 1).kubeletRuns = false) },
    'a disk is full': { change: (seen) => (on(seen, 1).host!.data.freeBytes = 0) },
    'a disk is only not mounted': { change: (seen) => (on(seen, 1).unmounted = true) },
    'certificates have expired': { change: (seen) => (on(seen, 1).host!.certificates.state = 'expired') },
    'there is no room for the restore': { change: (seen) => (on(seen, 0).host!.data.freeBytes = 2e8) },
  },
  NothingNeedsLosing: {
    'two members only do not meet': {
      fates: 'runs stopped lost',
      change: (seen) => (on(seen, 1).manifest = 'in-place'),
    },
    'a person chooses a loss that is not needed': {
      fates: 'runs stopped lost',
      choices: { way: 'survivor' },
    },
  },
  DataMayBeSetBack: {
    'nobody vouches for one of two': { fates: 'stopped stopped lost', choices: { intact: ['master-0'] } },
  },
  TwoPasts: {
    'one was restored by hand': {
      fates: 'runs stopped lost',
      change: (seen) => (on(seen, 1).directories[0]!.log!.clusterId = 'abc'),
    },
  },
  SnapshotEncrypted: {
    'only the worker has a copy': {
      fates: 'lost lost lost',
      change: (seen) => (seen.encryptedCopy = snapshotFile()),
    },
  },
  NothingToRestore: {
    'the snapshot is damaged': {
      fates: 'lost lost lost',
      change: (seen) => on(seen, 0).snapshots.push(snapshotFile({ whole: 'no' })),
    },
    'the snapshot is of other masters': {
      fates: 'lost lost lost',
      change: (seen) => on(seen, 0).snapshots.push(Object.assign(snapshotFile(), { until: undefined })),
    },
    'the chosen snapshot is not there': { choices: { snapshot: '/home/core/none.db' } },
  },
  QuorumMayReturn: {
    'it was seen once': { more: { firstSeen: now } },
    'the last write is five minutes old': { change: (seen) => (on(seen, 1).lastWriteAt = lately) },
    'the power is back, and one master still boots': {
      fates: 'stopped lost off',
      change: (seen) => (on(seen, 0).bootedAt = lately),
    },
  },
};

for (const [reason, some] of Object.entries(cases))
  for (const [what, { fates = 'runs lost lost', change, choices, more }] of Object.entries(some))
    test(`${what}: ${reason}`, () => {
      const survey = surveyed(...(fates.split(' ') as Fate[]));
      change?.(survey);
      const verdict = decideQuorum(survey, choices, more);
      assert.equal(verdict.kind !== 'proceed' && verdict.reason, reason, verdict.because);
      assert.ok(verdict.evidence.length > 0);
    });

test('every refusal has a case', () => {
  assert.deepEqual(
    Object.keys(quorumRefusals).filter((reason) => !(reason in cases)),
    [],
  );
});

test('directly before an act, all must be as it was approved', () => {
  const { pins } = quorumPlan(surveyed('runs', 'lost', 'off'));
  const written = surveyed('runs', 'lost', 'off');
  assert.equal(checkBeforeFence(written, pins), undefined);
  on(written, 0).answer!.revision += 1;
  assert.match(checkBeforeFence(written, pins)!, /revision 80045, and the plan knew of 80044/);
  assert.match(checkBeforeFence(surveyed('runs', 'runs', 'off'), pins)!, /has a leader/);
  assert.equal(checkBeforeStart(surveyed('lost', 'lost', 'off'), pins), undefined);
  assert.match(checkBeforeStart(surveyed('lost', 'lost', 'stopped'), pins)!, /master-2 answers again/);
  assert.match(checkBeforeStart(surveyed('lost', 'off', 'off'), pins)!, /master-1 cannot be reached/);
  assert.match(checkBeforeStart(surveyed('lost', 'stopped', 'off'), pins)!, /has data again on master-1/);
});

test('a choice that is misspelt, empty or against another one is not passed over', () => {
  const bad = [null, { of: ['a'] }, { off: 'a' }, { off: [''] }, { way: 'best' }, { snapshot: 'a.db' }];
  for (const choices of [...bad, { way: 'copy', snapshot: '/a' }, { intact: ['a'], setBack: ['a'] }])
    assert.ok(validateRestoreChoices(choices, String), JSON.stringify(choices));
  assert.equal(validateRestoreChoices({ ...off, snapshot: '/home/core/my backup.db' }, String), undefined);
});
