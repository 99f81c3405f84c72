import { restoreToolProblem } from '../../../cluster/etcd/support.ts';
import type { RecoveryRequest } from '../../../run/run.ts';
import { listOf } from '../../../text.ts';
import { whyNotComparable } from '../data-directories.ts';
import { type Inspection, mastersWhere, ownPath, reachedIn } from '../inspection.ts';
import { sourceText } from '../plan/text.ts';
import type { QuorumPreflightFailure } from '../refusals.ts';
import type { SizedSource } from '../sources.ts';

/**
 * If the data cannot be ranked, it is restored only from a source that a person chose. `as-they-are` needs no ranking,
 * because the old members elect the one with the newest log themselves.
 */
export function checkComparable(
  inspection: Inspection,
  request: RecoveryRequest,
): QuorumPreflightFailure | undefined {
  const why = whyNotComparable(inspection);
  if (why === undefined || namesSource(request) || request.restore?.way === 'as-they-are') return undefined;
  return ['DataNotComparable', `it is unknown which data is newest: ${why}`];
}

function namesSource({ node, restore = {} }: RecoveryRequest): boolean {
  return restore.snapshot !== undefined || (restore.way !== undefined && node !== undefined);
}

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
  return (
    checkEncryptionKeys(inspection, source) ??
    checkCorruptAlarm(source, request) ??
    checkRestoreTool(inspection, source)
  );
}

/** The programs of an image are visible only where it is running, which may be on another master. */
function checkRestoreTool(inspection: Inspection, { node }: SizedSource): QuorumPreflightFailure | undefined {
  const masters = reachedIn(inspection);
  const image = masters.find(({ name }) => name === node)?.host?.image?.name;
  const problem = masters
    .map(({ host }) => host?.image?.name === image && restoreToolProblem(host?.image))
    .find(Boolean);
  return problem ? ['EtcdToolMissing', `the data cannot be restored on ${node}: ${problem}`] : undefined;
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
  request: RecoveryRequest,
): QuorumPreflightFailure | undefined {
  if (namesSource(request) || !source.contents?.alarms?.includes('CORRUPT')) return undefined;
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
