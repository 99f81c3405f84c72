import type { BackupResult } from '../../../domain/backups/backup.ts';
import { type CopyRecord, isTested } from '../../../domain/backups/record.ts';
import { formatDuration, sizeOf, withPeriod } from '../../../domain/text.ts';
import type { CopyCheck, FoundCopy } from '../../../worker/storage/copies.ts';
import { describeBackups } from '../../render/backups.ts';
import { joinNonEmpty, labeled, oneLine, plural, table, WIDE, wrap } from '../../render/text.ts';
import { formatTime } from '../../render/time.ts';
import type { View } from '../../render/view.ts';
import { type FoundCopies, otherClustersNote } from './find-copies.ts';

/** Limits the list of reasons, because wrong permissions give every copy the same fault. */
const MAX_REASONS = 3;

export function renderCopies(found: FoundCopies, { now, wide }: View): string {
  const { cluster, where, copies } = found;
  if (copies.length === 0)
    return wrap(`No snapshot copies of ${cluster} found in ${where}.${otherClustersNote(found)}`);
  const head = ['TAKEN', 'REVISION', 'SIZE', 'STATUS', 'RUN', ...(wide ? ['NODE', 'FILE'] : [])];
  const rows = copies.map((copy) => {
    const { key, record, path } = copy;
    const content = record ? [String(record.revision), sizeOf(record.bytes)] : ['?', '?'];
    // Passing 0 as the current time includes the date in every row.
    const cells = [formatTime(key.time, 0), ...content, statusOf(copy), key.run];
    return wide ? cells.concat(record?.node ?? '?', path) : cells;
  });
  const backups = copies.flatMap((copy) => (!copy.fault && copy.record.backup ? [copy.record] : []));
  const latest = { newest: backups[0]?.time, tested: backups.find(isTested)?.time };
  const faults = copies.flatMap(({ key, fault }) =>
    fault ? [wrap(`✗ ${key.run}: ${oneLine(fault.reason)}`)] : [],
  );
  return joinNonEmpty([
    `${table(head, rows, 2 * WIDE)}\n`,
    ...faults.slice(0, MAX_REASONS),
    faults.length > MAX_REASONS
      ? `\`cpr snapshots verify\` explains all ${faults.length} unusable copies.`
      : '',
    // Omit the summary if a copy is unreadable, because that copy may be the latest tested backup.
    copies.some(({ fault }) => fault?.status === 'unreadable') ? '' : `${describeBackups(latest, now)}.`,
  ]);
}

function statusOf(copy: FoundCopy): string {
  if (copy.fault) return copy.fault.status;
  const { record } = copy;
  if (!record.backup) return 'snapshot only';
  return isTested(record) ? 'tested' : 'untested';
}

export function renderCheck({ path, opened, faults }: { path: string } & CopyCheck): string {
  const how = opened ? 'decrypted; the snapshot is intact' : 'matches its metadata; not decrypted';
  return `${faults.length > 0 ? '✗' : '✓'} ${oneLine(path)}\n${wrap(faults.join('; ') || how, '  ')}`;
}

export function describeCopy({ revision, time, node }: CopyRecord, now: number): string {
  return `snapshot at revision ${revision}, taken ${formatTime(time, now)} on ${oneLine(node)}`;
}

export function renderBackup(result: BackupResult & { status: 'stored' }, { style }: View): string {
  const { path, record, deleted, notDeleted } = result;
  const { test, rebuild } = record.backup!;
  const title = `${record.cluster}: backup ${record.run} is stored`;
  const headline =
    test.result === 'passed' ? style.green(`${title} and tested`) : style.yellow(`${title}, but untested`);
  return joinNonEmpty([
    `${headline}\n`,
    labeled('Snapshot', `Revision ${record.revision}, ${sizeOf(record.bytes)}, from ${record.node}.`, style),
    labeled(
      'Test',
      test.result === 'passed'
        ? `Restored in ${formatDuration(test.durationMs)}, with the same hash as the live member on ${test.comparedWith}.`
        : `Skipped: ${withPeriod(test.reason)}`,
      style,
    ),
    rebuild?.result === 'impossible'
      ? labeled(
          'Warning',
          `If every master is lost, cpr cannot rebuild the control plane from this backup: ${withPeriod(rebuild.reason)}`,
          style,
        )
      : labeled('Rebuild', rebuild ? 'The backup has the files to rebuild the control plane.' : '', style),
    labeled('Retention', deleted > 0 ? `${plural(deleted, 'older backup')} deleted.` : '', style),
    labeled(
      'Retention',
      notDeleted === undefined ? '' : `Older backups were not deleted: ${notDeleted}`,
      style,
    ),
    labeled('File', path, style),
  ]);
}
