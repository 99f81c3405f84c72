import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { shownRecipient } from '../../../domain/backups/record.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import { listOf, progressOf } from '../../../domain/text.ts';
import type { RealCluster } from '../../../worker/config/inventory.ts';
import { asPrefix, bucketName } from '../../../worker/config/schema/storage-schema.ts';
import {
  allLocations,
  type Bucket,
  CopyFault,
  type FoundCopy,
  type Location,
  newestFirst,
  type OnProgress,
  openCopies,
  type OpenCopy,
} from '../../../worker/storage/copies.ts';
import { identitiesIn, recipientsOf } from '../../../worker/storage/identities.ts';
import type { Context } from '../../context.ts';
import { failure } from '../../failure.ts';
import { requireInventory } from '../../inventory/known-clusters.ts';
import { requireKnown } from '../../inventory/require-known.ts';
import { oneLine } from '../../render/text.ts';
import { showProgress, showWaiting } from '../../terminal/show-progress.ts';

export interface CopyOptions {
  from?: string;
  endpoint?: string;
  region?: string;
  run?: string;
}

export interface FoundCopies extends Disposable {
  cluster: string;
  /** The directories and buckets that were read. */
  where: string;
  /** Newest first. */
  copies: FoundCopy[];
  /** The other clusters that were found in locations that have no copy of this cluster. */
  otherClusters: string[];
}

/** The cluster's inventory entry. */
export async function requireRealCluster(context: Context, cluster: string): Promise<RealCluster> {
  await requireKnown(context, cluster);
  const entry = (await requireInventory(context)).clusters[cluster];
  if (entry && entry.simulated === undefined) return entry;
  throw failure('BadUsage', { what: `${cluster} is simulated, so it has no etcd to back up or restore.` });
}

export async function findCopies(
  context: Context,
  cluster: string,
  options: CopyOptions,
): Promise<FoundCopies> {
  const locations = await locationsOf(context, cluster, options);
  using stack = new DisposableStack();
  const found = [];
  for (const location of locations) {
    const open = () => openCopies(location, cluster, context.io.signal);
    const opened = await showWaiting(context, `Listing the copies of ${cluster}`, open).catch(
      (error: unknown) => {
        throw asFailure(context, error, cluster);
      },
    );
    found.push(stack.use(opened));
  }
  const owned = stack.move();
  return {
    cluster,
    where: listOf(found.map(({ where }) => where)),
    copies: found.flatMap(({ copies }) => copies).toSorted(newestFirst),
    otherClusters: [...new Set(found.flatMap(({ otherClusters }) => otherClusters))].toSorted(),
    [Symbol.dispose]: () => owned.dispose(),
  };
}

async function locationsOf(
  context: Context,
  cluster: string,
  { from, endpoint, region }: CopyOptions,
): Promise<Location[]> {
  if (from?.startsWith('s3://')) return [bucketAt(from, endpoint, region, context.io.env)];
  for (const [flag, value] of Object.entries({ endpoint, region }))
    if (value !== undefined)
      throw failure('BadUsage', { what: `--${flag} requires --from s3://BUCKET/PREFIX.` });
  if (from === '' || from?.includes('://'))
    throw failure('BadUsage', { what: '--from must be a directory or s3://BUCKET/PREFIX.' });
  if (from !== undefined) return [resolve(from)];
  const locations = allLocations(await requireRealCluster(context, cluster));
  if (locations.length > 0) return locations;
  throw failure('BadConfiguration', {
    what: `The inventory has no snapshot directory for ${cluster}.`,
    next: 'Name a location with --from, or see `cpr explain backups` to set one up.',
  });
}

export function bucketAt(
  url: string,
  given: string | undefined,
  region: string | undefined,
  env: NodeJS.ProcessEnv,
  flag = '--from',
): Bucket {
  const [bucket = '', ...path] = url.slice('s3://'.length).split('/');
  const endpoint = given ?? env['AWS_ENDPOINT_URL_S3'] ?? env['AWS_ENDPOINT_URL'];
  if (!bucketName.test(bucket))
    throw failure('BadUsage', { what: `${flag}: '${bucket}' is not a valid bucket name.` });
  if (endpoint !== undefined && !(/^https?:\/\//.test(endpoint) && URL.canParse(endpoint)))
    throw failure('BadUsage', {
      what: 'The S3 endpoint must be a URL that starts with https:// or http://.',
    });
  return {
    bucket,
    prefix: asPrefix(path.join('/')),
    ...ifDefined({ endpoint }),
    ...(region && { region }),
  };
}

/** A sentence to append when nothing was found, in case the cluster's name is wrong. */
export function otherClustersNote({ copies, otherClusters }: FoundCopies): string {
  return copies.length > 0 || otherClusters.length === 0
    ? ''
    : ` There are copies of ${oneLine(listOf(otherClusters))}.`;
}

/** The copies of `run`, or all of them. Throws if there are none. */
export function selectCopies(found: FoundCopies, run?: string): [FoundCopy, ...FoundCopy[]] {
  const { cluster, where, copies } = found;
  const [first, ...others] = copies.filter(({ key }) => run === undefined || key.run === run);
  if (first) return [first, ...others];
  const fromRun = run === undefined ? '' : ` from run ${run}`;
  throw failure('NoSnapshot', {
    what: `No copy of ${cluster}${fromRun} was found in ${where}.${otherClustersNote(found)}`,
    next: `Run \`cpr snapshots list ${cluster}\` on the worker's host, or name another location with --from.`,
  });
}

/** Never falls back to an older copy by itself, because that would lose more data than the user expects. */
export async function chooseCopy(found: FoundCopies, run?: string, identities?: string[]): Promise<OpenCopy> {
  const [copy] = selectCopies(found, run);
  if (copy.fault) throw unusable(copy, copy.fault.reason);
  const recipients = [copy.record.recipient, ...(copy.record.extraRecipients ?? [])];
  if (!identities || (await recipientsOf(identities)).some((own) => recipients.includes(own))) return copy;
  throw failure('SnapshotUnusable', {
    what: `${copy.path} is encrypted for a different key.`,
    next: `Pass the private key of ${recipients.map(shownRecipient).join(' or ')}.`,
  });
}

export async function readIdentities(file: string, flag = '--identity'): Promise<string[]> {
  try {
    return identitiesIn(await readFile(file), file);
  } catch (error) {
    throw failure('BadUsage', { what: `${flag}: ${oneLine((error as Error).message)}` });
  }
}

/** Shows the progress of reading a copy, stops on Ctrl-C, and explains a damaged copy or a failing storage. */
export function whileReading<T>(
  context: Context,
  doing: string,
  copy: OpenCopy,
  work: (onProgress: OnProgress) => Promise<T>,
): Promise<T> {
  return showProgress(context, doing, (report) =>
    work((bytes) => {
      context.io.signal.throwIfAborted();
      report(`${doing}: ${progressOf(bytes, copy.record.fileBytes)}`);
    }),
  ).catch((error: unknown) => {
    throw error instanceof CopyFault
      ? unusable(copy, error.message)
      : asFailure(context, error, copy.record.cluster);
  });
}

function unusable({ path, key }: FoundCopy, why: string): Error {
  return failure('SnapshotUnusable', {
    what: `Cannot use ${path}: ${oneLine(why)}.`,
    next: `Run \`cpr snapshots verify ${key.cluster}\` to see which copies are intact, and select one with --run.`,
  });
}

function asFailure({ io }: Context, error: unknown, cluster: string): unknown {
  if (io.signal.aborted) return failure('Cancelled', { what: 'Canceled.' });
  if ((error as Error).name !== 'StorageError') return error;
  return failure('StorageFailed', {
    what: `Cannot read the copies of ${cluster} in ${oneLine((error as Error).message)}`,
    next: 'To use other credentials, set the AWS_* variables and pass --from s3://BUCKET/PREFIX. To read only local copies, pass --from DIRECTORY.',
  });
}
