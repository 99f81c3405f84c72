import type { DataDirectory, EtcdImage } from './observation.ts';

/** What cpr requires of a master's etcd. The runbooks and `cpr doctor` share these checks. Each returns the problem. */

/** The minor versions whose files cpr has been compared with. */
export const testedEtcdVersions = ['3.5', '3.6', '3.7'];

/** Returns the minor version, such as `3.8`, if cpr has not been tested with it. */
export function untestedEtcdVersion(version: string | undefined): string | undefined {
  const minor = version?.split('.', 2).join('.');
  // A new cluster records 3.0 until its members have exchanged their versions.
  return !minor || minor === '3.0' || testedEtcdVersions.includes(minor) ? undefined : minor;
}

/** Undefined if the tag is not a version. */
export function versionOfImage(image: EtcdImage | undefined): string | undefined {
  return /:v?(\d+\.\d+\.\d+)[^/]*$/.exec(image?.name ?? '')?.[1];
}

/** Whether the data can be quarantined and restored as a whole. */
export function layoutProblem(data: DataDirectory | undefined): string | undefined {
  if (data?.state === 'unknown') return `the etcd data could not be inspected: ${data.error}`;
  if (data?.walDirectory === undefined) return undefined;
  return `etcd keeps its WAL in ${data.walDirectory}, which cpr neither quarantines nor restores (stop etcd, move the WAL to member/wal, and remove --wal-dir)`;
}

/**
 * Since etcd 3.6, only etcdutl verifies and restores snapshots. If the image's programs or version are unknown, this
 * check passes, and the node scripts check again.
 */
export function snapshotToolProblem(image: EtcdImage | undefined): string | undefined {
  if (!image?.programs || image.programs.includes('etcdutl')) return undefined;
  const version = versionOfImage(image);
  return version && !isBefore(version, '3.6.0') ? `the image ${image.name} has no etcdutl` : undefined;
}

export function restoreToolProblem(image: EtcdImage | undefined): string | undefined {
  const version = versionOfImage(image);
  return version && isBefore(version, '3.5.10')
    ? `etcd ${version} cannot restore with --bump-revision, which was added in 3.5.10`
    : snapshotToolProblem(image);
}

export const etcdImageAdvice =
  'In /etc/kubernetes/manifests/etcd.yaml, set a later image of the same minor version: at least 3.5.10-0 or 3.6.5-0. That restarts the member, which interrupts the API if another member is down.';

function isBefore(version: string, other: string): boolean {
  return version.localeCompare(other, 'en', { numeric: true }) < 0;
}

/** The disk space that a new member needs: it receives the leader's whole database file, and creates a WAL. */
export function spaceForMember(fileBytes: number): number {
  return fileBytes + 2 * walFileBytes;
}

/** etcd preallocates WAL files of this size. */
export const walFileBytes = 64 * 2 ** 20;
