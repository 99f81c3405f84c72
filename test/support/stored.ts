import { join } from 'node:path';
import { mustRun } from '../../lib/process.ts';

/**
 * What each release stored during a blocked rescue of the one master of a kubeadm lab. That lab no longer exists, so
 * its keys protect nothing. The files never change.
 *
 * - `rescue-state.tar.gz`: the state directory, without logs.
 * - `master.tar.gz`: the lock and the configuration record in /var/lib/control-plane-recovery.
 */
const directory = join(import.meta.dirname, '../stored');

export const storingReleases = ['0.4.0'];

export async function unpackStored(release: string, what: 'rescue-state' | 'master', into: string) {
  await mustRun(['tar', '-xpzf', join(directory, release, `${what}.tar.gz`), '-C', into]);
}
