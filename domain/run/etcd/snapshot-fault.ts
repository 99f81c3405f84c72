/** The result of checking a snapshot file on its node. */
export interface SnapshotFacts {
  sizeBytes: number;
  sha256: string;
  /** The last 32 bytes are the SHA-256 of the rest. etcd checks this only during a restore, which is too late. */
  trailerMatches: boolean;
  /** `etcdutl snapshot status` found every page intact. It does not check the trailer. */
  pagesIntact: boolean;
  revision: number;
  totalKeys: number;
}

/**
 * The trailer follows the pages, whose size is a multiple of 512 bytes. A plain copy of the database file has no
 * trailer and no WAL.
 */
const trailerBytes = 32;

/**
 * Returns why the snapshot is invalid, or undefined. `revisionBefore` is the highest revision of any survivor when the
 * snapshot was started; an older snapshot came from a lagging member.
 */
export function snapshotFault(facts: SnapshotFacts, revisionBefore: number): string | undefined {
  const { sizeBytes, sha256, trailerMatches, pagesIntact, revision, totalKeys } = facts;
  if (!/^[0-9a-f]{64}$/.test(sha256)) return 'its SHA-256 is unknown';
  if (sizeBytes % 512 !== trailerBytes)
    return `its size of ${sizeBytes} bytes is not valid for a complete snapshot`;
  if (!trailerMatches) return 'its integrity trailer does not match';
  if (!pagesIntact) return 'one of its pages is corrupt';
  if (!(revision >= revisionBefore)) return `its revision ${revision} is older than ${revisionBefore}`;
  return totalKeys > 0 ? undefined : 'it contains no keys';
}
