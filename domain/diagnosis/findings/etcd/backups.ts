import type { BackupStatus } from '../../../backups/backup.ts';
import { evidenceAbout, valueOf } from '../../../cluster/reading.ts';
import { platformOf } from '../../../platform/index.ts';
import { formatDuration } from '../../../text.ts';
import { type FindingDefinition, isWithinMinutes } from '../../definition.ts';

const TWO_DAYS = 2 * 24 * 60;

/** One scheduled backup may be skipped, for example during a recovery, and the next one needs time to finish. */
function isRecent(time: string | undefined, at: string, everyMs: number): boolean {
  return isWithinMinutes(time, at, (2 * everyMs) / 60_000 + 30);
}

/** Whether backups make NoRecentSnapshot unnecessary. If they are scheduled, BackupOverdue reports a missing one. */
function isCoveredBy({ everyMs, latest }: BackupStatus, at: string): boolean {
  return everyMs !== undefined || isWithinMinutes(valueOf(latest)?.newest, at, TWO_DAYS);
}

export const backupFindings = {
  BackupFailed: {
    headline: 'the last etcd backup failed',
    symptomOf: 'master',
    find: ({ observation: { backups, cluster } }) =>
      backups?.failure && {
        severity: 'warning',
        sentence: `the etcd backup at ${backups.failure.at} failed: ${backups.failure.message}`,
        evidence: [{ fact: backups.failure.message, source: `Temporal: ${backups.failure.workflowId}` }],
        fix: `Fix the reported error, then run \`cpr snapshots create ${cluster}\`.`,
      },
  },

  BackupOverdue: {
    headline: 'the scheduled etcd backup is overdue',
    find: ({ observation: { backups, cluster, at } }) => {
      if (backups?.everyMs === undefined) return undefined;
      const { latest, everyMs } = backups;
      if (!latest.known)
        return {
          severity: 'warning',
          headline: 'the etcd backups cannot be listed',
          sentence: `the etcd backups cannot be listed: ${latest.why}`,
          evidence: [evidenceAbout(latest, latest.why)],
          fix: `Run \`cpr doctor ${cluster}\` to check the storage.`,
        };
      const { newest } = latest.value;
      if (isRecent(newest, at, everyMs)) return undefined;
      const fact = newest === undefined ? 'there is none yet' : `the latest is from ${newest}`;
      return {
        severity: 'warning',
        sentence: `an etcd backup is due every ${formatDuration(everyMs)}, but ${fact}`,
        evidence: [{ fact, source: latest.source }],
        fix: `Run \`cpr snapshots create ${cluster}\` to take one now, and \`cpr doctor ${cluster}\` to check the schedule.`,
      };
    },
  },

  BackupUntested: {
    headline: 'the recent etcd backups are untested',
    find: ({ observation: { backups, at } }) => {
      const { tested, untestedBecause } = valueOf(backups?.latest) ?? {};
      if (!backups?.restoreTest || backups.everyMs === undefined || !untestedBecause) return undefined;
      if (isRecent(tested, at, backups.everyMs)) return undefined;
      const last = tested === undefined ? 'no backup has passed it' : `the last to pass is from ${tested}`;
      return {
        severity: 'warning',
        sentence: `the restore test of the latest etcd backup was skipped, and ${last}: ${untestedBecause}`,
        evidence: [{ fact: untestedBecause, source: backups.latest.source }],
        fix: 'Give a master what the test lacks, or set `backups.restoreTest: false` in the inventory.',
      };
    },
  },

  BackupInsufficientForRebuild: {
    headline: 'the control plane cannot be rebuilt from the latest backup',
    find: ({ observation }) => {
      const { backups, installation, cluster } = observation;
      const { noRebuildBecause } = valueOf(backups?.latest) ?? {};
      if (!backups || !noRebuildBecause || !platformOf(observation).canBeRebuilt) return undefined;
      return {
        // No backup of such a cluster would be sufficient, so a warning could never be cleared.
        severity: installation?.externalEtcd || installation?.systemdEtcd ? 'info' : 'warning',
        sentence: `if every master is lost, cpr cannot rebuild the control plane from the latest backup: ${noRebuildBecause}`,
        evidence: [{ fact: noRebuildBecause, source: backups.latest.source }],
        fix: `Correct that on the masters, then run \`cpr snapshots create ${cluster}\`. Otherwise, prepare a manual rebuild.`,
      };
    },
  },

  BackupUnusable: {
    headline: 'the latest etcd backup is unusable',
    find: ({ observation: { backups, cluster } }) => {
      const { unusable } = valueOf(backups?.latest) ?? {};
      if (!backups || !unusable) return undefined;
      return {
        severity: 'warning',
        sentence: `the latest etcd backup, ${unusable.run}, is unusable: ${unusable.reason}`,
        evidence: [{ fact: unusable.reason, source: backups.latest.source }],
        fix: `Run \`cpr snapshots verify ${cluster}\` to check the others, and \`cpr snapshots create ${cluster}\` to take a new one.`,
      };
    },
  },

  BackupRetentionFailed: {
    headline: 'expired etcd backups cannot be deleted',
    find: ({ observation: { backups } }) =>
      backups?.notDeleted && {
        severity: 'warning',
        sentence: `expired etcd backups were not deleted: ${backups.notDeleted.message}`,
        evidence: [
          { fact: backups.notDeleted.message, source: `Temporal: ${backups.notDeleted.workflowId}` },
        ],
        fix: 'Allow deletion. If a lifecycle rule expires the backups instead, set `backups.keep` to a longer age than the rule.',
      },
  },

  NoRecentSnapshot: {
    headline: 'there is no recent etcd snapshot',
    find: ({ observation: { newestSnapshot, backups, cluster, at, installation } }) => {
      const snapshot = valueOf(newestSnapshot);
      const isElsewhere = installation?.externalEtcd && !installation.systemdEtcd;
      if (!newestSnapshot || snapshot === undefined || isElsewhere) return undefined;
      if (snapshot !== 'none' && isWithinMinutes(snapshot.takenAt, at, TWO_DAYS)) return undefined;
      if (backups && isCoveredBy(backups, at)) return undefined;
      const newest =
        snapshot === 'none' ? 'none was found' : `the latest is from ${snapshot.takenAt}, ${snapshot.where}`;
      const next = backups
        ? `To take a backup, run \`cpr snapshots create ${cluster}\``
        : 'To learn how to set up backups, run `cpr explain backups`';
      return {
        severity: 'info',
        sentence: `there is no etcd snapshot from the last two days: ${newest}. ${next}`,
        evidence: [{ fact: newest, source: newestSnapshot.source }],
      };
    },
  },
} satisfies Record<string, FindingDefinition>;
