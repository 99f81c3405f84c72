import type { RecoveryRequest } from '../../../run/run.ts';
import { listOf } from '../../../text.ts';
import { type Inspection, mastersWhere, ownPath, reachedIn } from '../inspection.ts';
import { sourceText } from '../plan/text.ts';
import type { QuorumPreflightFailure } from '../refusals.ts';
import type { SizedSource } from '../sources.ts';

/** Checks that these masters can serve the data. `prepare-restore.sh` repeats the check. */
export function checkSource(
  inspection: Inspection,
  source: SizedSource,
  request: RecoveryRequest,
): QuorumPreflightFailure | undefined {
  if (source.contents?.release === 'other')
    return [
      'ReleaseMismatch',
      `${sourceText(source)} is from a different release than the static pods on that master`,
    ];
  return checkEncryptionKeys(inspection, source) ?? checkCorruptAlarm(source, request);
}

function checkEncryptionKeys(
  inspection: Inspection,
  source: SizedSource,
): QuorumPreflightFailure | undefined {
  const missing = (source.contents?.requiredKeys ?? []).flatMap((key) => {
    const without = mastersWhere(inspection, (one) => one.hasApiServer && !one.encryptionKeys?.includes(key));
    return without.length > 0 ? [`encryption key ${key}, which is missing on ${listOf(without)}`] : [];
  });
  return missing.length > 0
    ? ['EncryptionKeyMissing', `${sourceText(source)} needs ${missing.join('; and ')}`]
    : undefined;
}

/** The alarm shows that members had different data, but not which was wrong, so a person must choose the source. */
function checkCorruptAlarm(
  source: SizedSource,
  { node, restore = {} }: RecoveryRequest,
): QuorumPreflightFailure | undefined {
  const isNamed = restore.snapshot !== undefined || (restore.way !== undefined && node !== undefined);
  if (isNamed || !source.contents?.alarms?.includes('CORRUPT')) return undefined;
  return [
    'SourceMayBeCorrupt',
    `${sourceText(source)} has the CORRUPT alarm; \`--way ${source.way} --node ${source.node}\` restores it anyway`,
  ];
}

/** What could not be compared with the masters. A member's own data needs no check: their API servers last used it. */
export function uncheckedOf(inspection: Inspection, { node, path, contents = {} }: SizedSource): string[] {
  if (reachedIn(inspection).some((master) => master.name === node && ownPath(master) === path)) return [];
  const releases = new Set(
    reachedIn(inspection)
      .filter(({ hasApiServer }) => hasApiServer)
      .map(({ images }) => images),
  );
  return [
    ...(contents.requiredKeys ? [] : ['encryption keys']),
    ...(contents.release && releases.size === 1 ? [] : ['release']),
  ];
}
