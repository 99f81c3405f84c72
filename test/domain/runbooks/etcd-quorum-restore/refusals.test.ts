import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type RestoreChoices, validateRestoreChoices } from '../../../../domain/run/choices/restore.ts';
import { defaultPolicy } from '../../../../domain/run/policy/policy.ts';
import type { QuorumDecision } from '../../../../domain/runbooks/etcd-quorum-restore/decide.ts';
import type { Inspection } from '../../../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import { quorumRefusals } from '../../../../domain/runbooks/etcd-quorum-restore/refusals.ts';
import {
  decideQuorum,
  inspected,
  type MasterState,
  now,
  on,
  snapshotFile,
} from '../../../support/etcd/quorum.ts';

const off = { off: ['master-1', 'master-2'] };
const recently = '2026-11-22T08:55:00.000Z';

interface Case {
  /** By default one member is running and the others have lost their data. */
  fates?: string;
  change?: (seen: Inspection) => unknown;
  choices?: RestoreChoices;
  more?: Partial<QuorumDecision>;
}

const cases: Record<string, Record<string, Case>> = {
  EtcdHasQuorum: { 'one member is unhealthy': { fates: 'runs runs lost' } },
  EncryptionKeyMissing: {
    'one master lacks the snapshot’s encryption key': {
      fates: 'lost lost lost',
      change: (seen) => {
        on(seen, 0).snapshots = [snapshotFile({ contents: { requiredKeys: ['aescbc:4'] } })];
        on(seen, 0).encryptionKeys = on(seen, 1).encryptionKeys = ['aescbc:4', 'aescbc:5'];
        on(seen, 2).encryptionKeys = ['aescbc:5', 'aescbc:6'];
      },
    },
  },
  ReleaseMismatch: {
    'the snapshot predates an upgrade': {
      fates: 'lost lost lost',
      change: (seen) => (on(seen, 0).snapshots = [snapshotFile({ contents: { release: 'other' } })]),
    },
  },
  SourceMayBeCorrupt: {
    'the survivor has the CORRUPT alarm and was not chosen by name': {
      change: (seen) => (on(seen, 0).answer!.alarms = ['CORRUPT']),
      choices: { way: 'survivor' },
    },
  },
  QuorumElsewhere: {
    'the API serves reads although masters are declared off': {
      fates: 'runs off off',
      choices: off,
      change: (seen) => (seen.apiReads = true),
    },
  },
  MastersSilent: {
    'only an arbiter is reachable': {
      fates: 'runs off off',
      choices: off,
      change: (seen) => (on(seen, 0).isArbiter = true),
    },
    'all masters are rebooting': { fates: 'off off off' },
    'three of five masters are unreachable': { fates: 'runs runs off off off' },
    'two of five masters are unreachable, and etcd has only three members': {
      fates: 'runs lost lost off off',
      change: (seen) => on(seen, 0).directories[0]!.database!.members.splice(1, 2),
    },
    'two of five masters are unreachable, and no data shows how many members there are': {
      fates: 'lost lost lost off off',
    },
    'two masters are unreachable': { fates: 'runs off off' },
    'only one of two is declared off': { fates: 'runs off off', choices: { off: ['master-1'] } },
    'a master that is declared off refuses connections': {
      fates: 'runs off off',
      choices: off,
      change: (seen) => (on(seen, 0).peers[1]!.port = 'refused'),
    },
    'etcd is running on a master that is unreachable over SSH': { fates: 'stopped unreached lost' },
    'the unreachable master may have been restored': {
      fates: 'stopped stopped off',
      change: (seen) => (on(seen, 0).restoredAt = 1e9),
    },
  },
  SignaturesNeeded: {
    'approvals are not signed': {
      fates: 'runs off off',
      choices: off,
      more: { policy: { ...defaultPolicy, approvals: 'open' } },
    },
  },
  EvidenceIncomplete: {
    'an inspection started but failed': {
      fates: 'runs lost off',
      change: (seen) => Object.assign(seen.masters[2]!.seen, { cause: 'OutcomeUnknown' }),
    },
    'the health check requests a restore, but EtcdRecovery finds no quorum loss': {
      more: { recoveryRefuses: false },
    },
    'a script has no hash': { more: { scripts: {} } },
    'the manifest lacks a master': { change: (seen) => on(seen, 0).peers.pop() },
  },
  UnknownNode: { 'a name is misspelled': { choices: { setBack: ['master1'] } } },
  TopologyNotSupported: {
    'the inventory has two masters': { change: (seen) => seen.masters.pop() },
    'the inventory has four masters': { fates: 'runs lost lost lost' },
    'there is no operator': { change: (seen) => [0, 1, 2].map((at) => (on(seen, at).installed = false)) },
  },
  MembersNotInInventory: {
    'the inventory has one master, but its data lists three members': {
      change: (seen) => seen.masters.splice(1),
    },
    'the inventory has one master with unreadable data, and the snapshot lists three members': {
      fates: 'corrupt',
      change: (seen) => (on(seen, 0).snapshots = [snapshotFile({ hosts: ['a', 'b', 'c'] })]),
    },
    'etcd is running at an address that is not one of the five masters': {
      fates: 'runs lost lost lost lost',
      change: (seen) => (on(seen, 3).otherPeers = [{ host: '10.78.0.99', port: 'open' }]),
    },
  },
  MasterUnfit: {
    'a joining master has no disk space for the database': {
      change: (seen) => (on(seen, 2).host!.data.freeBytes = 200_000_000),
    },
    'a kubelet is hung': { change: (seen) => (on(seen, 1).stalled = 'kubelet') },
    'a kubelet is not running': { change: (seen) => (on(seen, 1).kubeletRuns = false) },
    'a disk is full': { change: (seen) => (on(seen, 1).host!.data.freeBytes = 0) },
    'a disk is not mounted': { change: (seen) => (on(seen, 1).unmounted = true) },
    'certificates have expired': { change: (seen) => (on(seen, 1).host!.certificates.state = 'expired') },
    'there is no disk space for the restore': { change: (seen) => (on(seen, 0).host!.data.freeBytes = 2e8) },
  },
  NothingNeedsLosing: {
    'the only member is failing to start with readable data': {
      fates: 'stopped',
      change: (seen) => (on(seen, 0).manifest = 'in-place'),
    },
    'two members just cannot reach each other': {
      fates: 'runs stopped lost',
      change: (seen) => (on(seen, 1).manifest = 'in-place'),
    },
    'the chosen method would lose data unnecessarily': {
      fates: 'runs stopped lost',
      choices: { way: 'survivor' },
    },
  },
  DataMayBeSetBack: {
    'only one of two members is confirmed intact': {
      fates: 'stopped stopped lost',
      choices: { intact: ['master-0'] },
    },
  },
  DataNotComparable: {
    'the data is from an untested etcd': {
      change: (seen) => (on(seen, 0).directories[0]!.untestedVersion = '3.8'),
    },
    'one master has an untested image, and no master was chosen': {
      change: (seen) => (on(seen, 2).host!.image = { name: 'registry:5000/etcd:4.0.1-0' }),
      choices: { way: 'survivor' },
    },
  },
  EtcdToolMissing: {
    'etcd is too old to bump the revision': {
      change: (seen) => (on(seen, 0).host!.image = { name: 'etcd:3.5.9-0' }),
    },
    'another master shows that the image has no etcdutl': {
      change: (seen) => {
        on(seen, 0).host!.image = { name: 'etcd:3.6.4-0' };
        on(seen, 1).host!.image = { name: 'etcd:3.6.4-0', programs: ['etcd', 'etcdctl'] };
      },
    },
  },
  TwoPasts: {
    'one member was restored manually': {
      fates: 'runs stopped lost',
      change: (seen) => (on(seen, 1).directories[0]!.log!.clusterId = 'abc'),
    },
  },
  BackupsUnreadable: {
    'no master has data either': {
      fates: 'lost lost lost',
      change: (seen) => (seen.backupsUnreadable = 'denied'),
    },
    'the bucket may have a newer snapshot than the master': {
      fates: 'lost lost lost',
      change: (seen) => {
        on(seen, 0).snapshots.push(snapshotFile());
        seen.backupsUnreadable = 'access denied';
      },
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
    'the snapshot is from different masters': {
      fates: 'lost lost lost',
      change: (seen) => on(seen, 0).snapshots.push(Object.assign(snapshotFile(), { until: undefined })),
    },
    'the chosen snapshot does not exist': { choices: { snapshot: '/home/core/none.db' } },
  },
  QuorumMayReturn: {
    'the fault was observed only once': { fates: 'runs lost off', more: { firstSeen: now } },
    'the last write is five minutes old': {
      fates: 'runs lost off',
      change: (seen) => (on(seen, 1).lastWriteAt = recently),
    },
    'power is back and one master is still booting': {
      fates: 'stopped lost off',
      change: (seen) => (on(seen, 0).bootedAt = recently),
    },
  },
};

for (const [reason, some] of Object.entries(cases))
  for (const [what, { fates = 'runs lost lost', change, choices, more }] of Object.entries(some))
    test(`${what}: ${reason}`, () => {
      const inspection = inspected(...(fates.split(' ') as MasterState[]));
      change?.(inspection);
      const verdict = decideQuorum(inspection, choices, more);
      assert.equal(verdict.kind !== 'proceed' && verdict.reason, reason, verdict.because);
      assert.ok(verdict.evidence.length > 0);
    });

const whileApiReads = (...fates: MasterState[]) => decideQuorum({ ...inspected(...fates), apiReads: true });

test('an API that reads from etcd is attributed to unreachable members only if there are any', () => {
  assert.match(whileApiReads('runs', 'off', 'off').because, /unreachable/);
  assert.match(whileApiReads('stopped', 'stopped', 'stopped').because, /so quorum is not lost/);
});

test('every refusal has a case', () => {
  assert.deepEqual(
    Object.keys(quorumRefusals).filter((reason) => !(reason in cases)),
    [],
  );
});

test('misspelled, empty or conflicting choices are rejected', () => {
  const bad = [null, { of: ['a'] }, { off: 'a' }, { off: [''] }, { way: 'best' }, { snapshot: 'a.db' }];
  for (const choices of [...bad, { way: 'copy', snapshot: '/a' }, { intact: ['a'], setBack: ['a'] }])
    assert.ok(validateRestoreChoices(choices, String), JSON.stringify(choices));
  assert.equal(validateRestoreChoices({ ...off, snapshot: '/home/core/my backup.db' }, String), undefined);
});
