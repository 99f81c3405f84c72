import type { RecoveryRequest } from '../../run/run.ts';
import { listOf } from '../../text.ts';
import { sourceText } from '../plan/words.ts';
import type { Against } from '../refusals.ts';
import type { Sized } from '../sources.ts';
import { dataDirectory, reachedIn, type Survey } from '../survey.ts';

/** Checks that these masters can serve the data. `prepare-restore.sh` repeats the check. */
export function sourceObjection(
  survey: Survey,
  source: Sized,
  request: RecoveryRequest,
): Against | undefined {
  if (source.contents?.release === 'other')
    return [
      'ReleaseMismatch',
      `${sourceText(source)} is from a different release than the static pods on that master`,
    ];
  return keysObjection(survey, source) ?? corruptionObjection(source, request);
}

function keysObjection(survey: Survey, source: Sized): Against | undefined {
  const servers = reachedIn(survey).filter(({ hasApiServer }) => hasApiServer);
  const missing = (source.contents?.requiredKeys ?? []).flatMap((key) => {
    const without = servers
      .filter(({ encryptionKeys }) => !encryptionKeys?.includes(key))
      .map(({ name }) => name);
    return without.length > 0 ? [`encryption key ${key}, which is missing on ${listOf(without)}`] : [];
  });
  return missing.length > 0
    ? ['EncryptionKeyMissing', `${sourceText(source)} needs ${missing.join('; and ')}`]
    : undefined;
}

/** The alarm shows that members had different data, but not which was wrong, so a person must choose the source. */
function corruptionObjection(source: Sized, { node, restore = {} }: RecoveryRequest): Against | undefined {
  const isNamed = restore.snapshot !== undefined || (restore.way !== undefined && node !== undefined);
  if (isNamed || !source.contents?.alarms?.includes('CORRUPT')) return undefined;
  return [
    'SourceMayBeCorrupt',
    `${sourceText(source)} has the CORRUPT alarm; \`--way ${source.way} --node ${source.node}\` restores it anyway`,
  ];
}

/** What could not be compared with the masters. A member's own data needs no check: their API servers last used it. */
export function uncheckedOf(survey: Survey, { path, contents = {} }: Sized): string[] {
  if (path === dataDirectory) return [];
  const releases = new Set(
    reachedIn(survey)
      .filter(({ hasApiServer }) => hasApiServer)
      .map(({ images }) => images),
  );
  return [
    ...(contents.requiredKeys ? [] : ['encryption keys']),
    ...(contents.release && releases.size === 1 ? [] : ['release']),
  ];
}
