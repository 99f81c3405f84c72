import { type FileHandle, readFile, realpath, stat } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { canI } from '../../activities/cluster/control-plane/read-permissions.ts';
import { failureTypeOf, messageOf } from '../../activities/common/failure.ts';
import { connectKubernetes, type Kubernetes } from '../../activities/connections/api/kubernetes.ts';
import {
  type EmbeddedToken,
  readEmbeddedToken,
  readJwt,
  readOwnToken,
  tokenIn,
} from '../../activities/connections/api/own-token.ts';
import type { ClusterConnection } from '../../activities/connections/cluster.ts';
import { createToken } from '../../activities/connections/objects/writes.ts';
import { isDueForRenewal, type OwnToken } from '../../domain/cluster/own-token.ts';
import { copyOwner, type StagedFile } from '../../lib/atomic-file.ts';
import { claimFile } from '../../lib/locks.ts';
import { type Inventory, realClusters } from '../config/inventory.ts';
import type { Logger } from '../logger.ts';

/** Longer than two API calls and a write can take, so an older file was left by a killed worker. */
const ABANDONED_MS = 10 * 60_000;

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

/**
 * Replaces the token in a kubeconfig once a third of its lifetime has passed. Nothing else in the file changes, and the
 * file is replaced only after the API server accepts the new token. The old token stays valid until it expires. Returns
 * the token now in the file, or undefined if the file has no renewable token.
 */
export async function renewToken(
  api: ClusterConnection['api'],
  signal: AbortSignal,
): Promise<{ token: OwnToken; renewed: boolean } | undefined> {
  const seen = await readEmbeddedToken(api);
  if (!seen || seen.boundTo !== undefined) return undefined;
  const needsRenewal = isDueForRenewal(seen, new Date().toISOString());
  const path = await realpath(api.kubeconfig);
  // Create the file first, so that no token is issued if disk space or permissions are missing.
  // It also locks out other workers that share the kubeconfig.
  await using file = needsRenewal ? await claimFile(`${path}.renewing`, 0o600, ABANDONED_MS) : undefined;
  if (!file) return { token: seen, renewed: false };
  await takeOwnership(file.handle, path);
  const fresh = await replaceToken({ path, context: api.context, signal }, seen, file);
  return { token: fresh ?? seen, renewed: fresh !== undefined };
}

interface KubeconfigTarget {
  path: string;
  context: string | undefined;
  signal: AbortSignal;
}

/** Returns undefined if another worker has just renewed the token. */
async function replaceToken(
  { path, ...how }: KubeconfigTarget,
  old: EmbeddedToken,
  file: StagedFile,
): Promise<OwnToken | undefined> {
  const before = await readFile(path);
  if (tokenIn(before, how.context)?.jwt !== old.jwt) return undefined;
  const fresh = await withApi({ path, ...how }, (api) => requestToken(api, old));
  await file.handle.writeFile(withToken(before, old.jwt, fresh.jwt));
  await file.handle.sync();
  // Test the new file itself; it is in the same directory, so relative paths resolve the same way. Any account may
  // request an access review, but an invalid token is rejected.
  await withApi({ path: file.path, ...how }, (api) =>
    canI(api, { group: '', resource: 'nodes', verb: 'get' }),
  );
  if (!before.equals(await readFile(path))) throw new Error('the kubeconfig changed during renewal');
  await file.commit(path);
  return fresh;
}

/** Throws if the old file is read-only or its owner and group cannot be preserved. */
async function takeOwnership(file: FileHandle, path: string): Promise<void> {
  const was = await stat(path);
  // A rename would still succeed, but read-only mode means that the file should not change.
  if ((was.mode & 0o222) === 0) throw Object.assign(new Error(`${path} is read-only`), { code: 'EACCES' });
  await copyOwner(file, was);
  await file.chmod(was.mode & 0o777);
}

async function requestToken(api: Kubernetes, old: EmbeddedToken): Promise<EmbeddedToken> {
  const [namespace = '', name = ''] = old.account.split('/');
  const expirationSeconds = Math.round((Date.parse(old.until) - Date.parse(old.from)) / 1000);
  const { status } = await createToken(api, { namespace, name }, expirationSeconds);
  const fresh = readJwt(status?.token ?? '');
  if (fresh?.account !== old.account)
    throw new Error('the API server returned no token for this service account');
  if (fresh.until <= old.until)
    throw new Error(`the API server does not issue tokens that are valid beyond ${fresh.until}`);
  return fresh;
}

/** Preserves every other byte: comments, quotes, line endings and PowerShell's UTF-16. */
function withToken(kubeconfig: Buffer, old: string, fresh: string): Buffer {
  const text = kubeconfig.toString('latin1');
  const changed = text.replaceAll(old, fresh).replaceAll(wide(old), wide(fresh));
  if (changed === text) throw new Error('the token is not a contiguous string in the kubeconfig');
  return Buffer.from(changed, 'latin1');
}

function wide(token: string): string {
  return Buffer.from(token, 'utf16le').toString('latin1');
}

async function withApi<T>(
  { path: kubeconfig, context, signal }: KubeconfigTarget,
  work: (api: Kubernetes) => Promise<T>,
): Promise<T> {
  using api = await connectKubernetes({ kubeconfig, context, signal });
  return await work(api);
}

interface RenewalOptions {
  inventory: Inventory;
  /** Defaults to all clusters. */
  clusters?: readonly string[] | undefined;
  logger: Pick<Logger, 'info' | 'warn'>;
  signal: AbortSignal;
}

/**
 * Renews this worker's cluster tokens immediately and then about hourly, until the signal aborts. Never throws:
 * failures are logged as warnings, and the health check reports them in time.
 */
export async function keepTokensRenewed(options: RenewalOptions): Promise<void> {
  const { inventory, clusters, signal } = options;
  const served = Object.values(realClusters(inventory)).filter(
    ({ name }) => !clusters?.length || clusters.includes(name),
  );
  const warned = new Map<string, Set<string>>();
  while (!signal.aborted) {
    const lifetimes: number[] = [];
    for (const cluster of served) {
      const token = await renewOrWarn(cluster, options, warned);
      if (token) lifetimes.push(Date.parse(token.until) - Date.parse(token.from));
    }
    // Frequent enough for the shortest-lived token, with jitter because many workers may start together.
    const pause = Math.max(MINUTE_MS, Math.min(HOUR_MS, ...lifetimes.map((life) => life / 12)));
    await sleep(pause * (0.75 + Math.random() / 2), undefined, { signal, ref: false }).catch(() => {});
  }
}

/** Warns once per error kind until a renewal succeeds. */
async function renewOrWarn(
  { name, api }: ClusterConnection,
  { logger, signal }: RenewalOptions,
  warned: Map<string, Set<string>>,
): Promise<OwnToken | undefined> {
  try {
    const done = await renewToken(api, signal);
    if (!done) return undefined;
    if (done.renewed) {
      warned.delete(name);
      logger.info({ cluster: name, until: done.token.until }, 'service account token renewed');
    }
    return done.token;
  } catch (error) {
    const token = await readOwnToken(api);
    const kind = failureTypeOf(error) ?? (error as NodeJS.ErrnoException).code ?? 'other';
    const before = warned.get(name) ?? new Set();
    if (!signal.aborted && !before.has(kind)) {
      const end = token ? ` The token expires at ${token.until}.` : '';
      logger.warn(
        { cluster: name },
        `Could not renew the cpr service account token for ${name}: ${messageOf(error)}.${end} ${adviceOn(kind, name)}`,
      );
    }
    warned.set(name, before.add(kind));
    return token;
  }
}

function adviceOn(kind: string, cluster: string): string {
  if (kind === 'ApiUnreachable') return 'Renewal is retried every hour.';
  if (kind === 'ApiForbidden')
    return `Apply deploy/rbac/05-own-token.yaml; if the token is no longer accepted, run \`cpr setup ${cluster}\`.`;
  if (['EACCES', 'EPERM', 'EROFS', 'EBUSY'].includes(kind))
    return `Give the worker write access to the kubeconfig and its directory, or renew the token manually.`;
  return `Run \`cpr setup ${cluster}\` to create a new token.`;
}
