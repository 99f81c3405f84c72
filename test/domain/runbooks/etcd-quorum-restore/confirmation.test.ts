import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultEtcdPolicy } from '../../../../domain/run/policy/policy.ts';
import type { EtcdNodeState } from '../../../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import { reasonToWait } from '../../../../domain/runbooks/etcd-quorum-restore/preflight/confirmation.ts';
import { inspected, type MasterState, now, on } from '../../../support/etcd/quorum.ts';

const anHourAgo = '2026-11-22T08:00:00.000Z';

type Change = (master: EtcdNodeState, intact: EtcdNodeState) => unknown;

/** Whether the first observation leads to a wait, if the masters have just booted and if they booted an hour ago. */
function waits(fates: string, change?: Change, changed = 0): boolean[] {
  return [now, anHourAgo].map((bootedAt) => {
    const inspection = inspected(...(fates.split(' ') as MasterState[]));
    for (const { seen } of inspection.masters)
      if (seen.known) Object.assign(seen.value, { bootedAt, lastWriteAt: anHourAgo });
    change?.(on(inspection, changed), on(inspected('stopped'), 0));
    return reasonToWait(inspection, now, defaultEtcdPolicy) !== undefined;
  });
}

const never = [false, false];
const onlyAfterBoot = [true, false];
const always = [true, true];

const onlyInLog: Change = (master, intact) => {
  master.directories = intact.directories;
  master.host!.data.faults = [];
};

const listing = (count: number): Change => {
  return ({ directories }) => directories[0]!.database!.members.splice(count);
};

const cases: [string, boolean[], ...Parameters<typeof waits>][] = [
  ['the only member has corrupt data', never, 'corrupt'],
  ['the only member has lost its data', never, 'lost'],
  ['two of three members have lost their data', never, 'runs lost corrupt'],
  ['three of five members have lost their data', never, 'runs runs lost lost lost'],
  ['the files look intact, but etcd rejects them', onlyAfterBoot, 'corrupt', onlyInLog],
  [
    'the files have an unknown format',
    onlyAfterBoot,
    'corrupt',
    (master) => (master.directories[0]!.unknownFormat = { clusterId: '' }),
  ],
  ['the data directory is unreadable', onlyAfterBoot, 'lost', ({ host }) => (host!.data.state = 'unknown')],
  ['etcd is starting again', always, 'corrupt', (master) => (master.listening = true)],
  ['etcd has not complained', always, 'corrupt', ({ host }) => (host!.log.dataCorrupt = 0)],
  ['the only member is stopped', always, 'stopped'],
  ['two of three members have their data', always, 'runs stopped lost'],
  ['three of five members have their data', always, 'runs stopped stopped lost lost'],
  ['the master with the newest data may be booting', always, 'lost lost off'],
  ['the last member may be a cluster of its own', always, 'stopped lost lost', listing(1)],
  ['the last member may be the only voter beside a learner', always, 'stopped lost lost', listing(2)],
  [
    'two members may be a quorum of three on five masters',
    always,
    'stopped stopped lost lost lost',
    listing(3),
  ],
];

for (const [title, expected, ...outage] of cases)
  test(`the confirmation wait if ${title}`, () => {
    assert.deepEqual(waits(...outage), expected);
  });
