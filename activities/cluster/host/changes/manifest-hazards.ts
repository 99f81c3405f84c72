import { posix } from 'node:path';
import { hostPathOf, type ManifestSettings } from './manifest-settings.ts';

/**
 * Finds the ways in which replacing the manifest `now` with the manifest `next` can do harm. The rollback to a record
 * and the reversal of a difference both use these checks, so that neither allows what the other knows to be harmful.
 */

/** A flag that a broken manifest does not show is unknown, and does not count as changed. */
export function changesFlag(now: ManifestSettings, next: ManifestSettings, flag: string): boolean {
  return (now.flags.has(flag) || !now.isPartial) && now.flags.get(flag) !== next.flags.get(flag);
}

/** etcd's WAL can be moved with its flag, or with the volume that contains it. */
export function movesWal(now: ManifestSettings, next: ManifestSettings): boolean {
  if (changesFlag(now, next, 'wal-dir')) return true;
  return !now.isPartial && !next.isPartial && hostPathOf(now, 'wal-dir') !== hostPathOf(next, 'wal-dir');
}

export const encryptionFlag = 'encryption-provider-config';

/** The paths on the node of the API server's encryption configuration, if it would no longer use the same one. */
export function encryptionChange(
  now: ManifestSettings,
  next: ManifestSettings,
): { used: string; restored: string | undefined } | undefined {
  const used = hostPathOf(now.isPartial ? { ...now, mounts: next.mounts } : now, encryptionFlag);
  const restored = hostPathOf(next, encryptionFlag);
  return used && used !== restored ? { used, restored } : undefined;
}

/** The flags that name a service account key or a CA's key. */
const signingFlag = /^(service-account|cluster-signing)-.*key-file$/;

/** The paths on the node of the keys that a component signs or verifies with. */
export function signingKeysOf(pod: ManifestSettings): string[] {
  return [...pod.flags.keys()]
    .filter((flag) => signingFlag.test(flag))
    .flatMap((flag) => hostPathOf(pod, flag) ?? []);
}

/** A key can be rotated by naming another file. `isHarmless` is true for a file that need not be kept. */
export function rotatedSigningFlag(
  now: ManifestSettings,
  next: ManifestSettings,
  isHarmless: (path: string) => boolean,
): string | undefined {
  return [...now.flags.keys()].find(
    (flag) =>
      signingFlag.test(flag) && changesFlag(now, next, flag) && !isHarmless(hostPathOf(now, flag) ?? ''),
  );
}

/** The runtime lists full names, and a digest without its tag. */
export function isSameImage(listed: string, written: string): boolean {
  const [, digest] = written.split('@');
  return digest
    ? listed.endsWith(digest)
    : [written, `${written}:latest`].some((name) => `/${listed}`.endsWith(`/${name}`));
}

export function isNewer(image: string, than: string): boolean {
  const [one, other] = [image, than].map((name) => /^([^:@]+):v?(\d[^@]*)/.exec(posix.basename(name)));
  return (
    !!one && !!other && one[1] === other[1] && one[2]!.localeCompare(other[2]!, 'en', { numeric: true }) > 0
  );
}
