import { resolve } from 'node:path';
import { shellWord } from '../../../domain/shell.ts';
import { inventoryFileToWrite } from '../../../worker/config/find.ts';
import type { Bucket } from '../../../worker/storage/copies.ts';
import type { Context } from '../../context.ts';
import { failure } from '../../failure.ts';
import { bucketAt } from '../snapshots/find-copies.ts';

export interface SetupOptions {
  kubeconfig?: string;
  context?: string;
  identity?: string;
  user?: string;
  jump?: string;
  every?: number;
  backupEvery?: string;
  backupKey?: string;
  newBackupKey?: boolean;
  backupBucket?: string;
  s3Endpoint?: string;
  s3Region?: string;
  s3Credentials?: string;
  recordConfiguration?: boolean;
  dryRun?: boolean;
  yes?: boolean;
  remove?: boolean;
}

/** The inventory file that contains the cluster, or will contain it. */
export async function inventoryFor({ io, options }: Context, cluster: string): Promise<string> {
  requireName(cluster);
  return inventoryFileToWrite({ config: options.config, env: io.env });
}

/** Applies the inventory's naming rule early, so that the error is about the name and not about a file. */
export function requireName(cluster: string): void {
  if (/^[a-z0-9]([-a-z0-9.]{0,61}[a-z0-9])?$/.test(cluster) && !cluster.startsWith('simulated-')) return;
  throw failure('BadUsage', {
    what: `'${cluster}' is not a valid name for a real cluster.`,
    next: 'Use at most 63 lowercase letters, digits, dots and dashes. The name must not start with `simulated-`.',
  });
}

export function bucketIn(
  { backupBucket, s3Endpoint, s3Region, s3Credentials }: SetupOptions,
  env: NodeJS.ProcessEnv,
): Bucket | undefined {
  if ((backupBucket ?? s3Endpoint ?? s3Region ?? s3Credentials) === undefined) return undefined;
  if (!backupBucket?.startsWith('s3://'))
    throw failure('BadUsage', { what: 'Name the bucket with --backup-bucket s3://BUCKET/PREFIX.' });
  return {
    ...bucketAt(backupBucket, s3Endpoint, s3Region, env, '--backup-bucket'),
    ...(s3Credentials !== undefined && { credentials: resolve(s3Credentials) }),
  };
}

/** The command for another run. Setup remembers all options except those that select the admin kubeconfig. */
export function setupCommand(cluster: string, { kubeconfig, context }: SetupOptions): string {
  const words = ['cpr setup', cluster];
  if (kubeconfig !== undefined) words.push('--kubeconfig', shellWord(kubeconfig));
  if (context !== undefined) words.push('--context', shellWord(context));
  return words.join(' ');
}

export const offeredInterval = '6h';
