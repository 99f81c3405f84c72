import { type FileHandle, open, readFile, realpath, rename, rm, stat } from 'node:fs/promises';
import { mayI } from '../../activities/cluster/read-powers.ts';
import { createBudget } from '../../activities/connections/api/budget.ts';
import { connectKubernetes, type Kubernetes } from '../../activities/connections/api/kubernetes.ts';
import { readJwt, tokenIn, type WrittenToken } from '../../activities/connections/api/own-token.ts';
import type { ClusterConnection } from '../../activities/connections/cluster.ts';
import { createToken } from '../../activities/connections/objects/writes.ts';
import { removeStaleLock } from '../../activities/connections/stale-lock.ts';
import { isDueForRenewal, type OwnToken } from '../../domain/cluster/own-token.ts';

/** Longer than two calls and a file may take; what is older was left by a worker that was killed. */
const ABANDONED_MS = 10 * 60_000;

/**
 * Puts a new token into a cluster's kubeconfig once a third of the old one's life is over. Nothing else in the file changes, and it is
 * replaced only after the API has accepted the new one. Returns the token that the file has in the end; undefined: it has none that
 * could be renewed. The old token stays valid until its own end, so whoever still uses it is not disturbed.
 */
export async function renewToken(
  { kubeconfig, context }: ClusterConnection['api'],
  signal: AbortSignal,
): Promise<{ token: OwnToken; renewed: boolean } | undefined> {
  const seen = await readFile(kubeconfig).then(
    (bytes) => tokenIn(bytes, context),
    () => undefined,
  );
  if (!seen || seen.boundTo !== undefined) return undefined;
  const isDue = isDueForRenewal(seen, new Date().toISOString());
  const path = await realpath(kubeconfig);
  // Made before anything is asked for: without room or permission for it no token is issued in vain.
  const file = isDue ? await claim(newPath(path)) : undefined;
  if (!file) return { token: seen, renewed: false };
  try {
    await takeOwnership(file, path);
    const fresh = await replaceToken({ path, context, signal }, seen, file);
    return { token: fresh ?? seen, renewed: fresh !== undefined };
  } catch (error) {
    await rm(newPath(path), { force: true });
    throw error;
  } finally {
    await file.close();
  }
}

interface Place {
  path: string;
  context: string | undefined;
  signal: AbortSignal;
}

/** The new file, until it takes the place of the old one. While it is there, no other worker that shares the old one renews it. */
function newPath(path: string): string {
  return `${path}.renewing`;
}

/** Undefined if another worker has just done it. */
async function replaceToken(
  { path, ...how }: Place,
  old: WrittenToken,
  file: FileHandle,
): Promise<OwnToken | undefined> {
  const before = await readFile(path);
  if (tokenIn(before, how.context)?.jwt !== old.jwt) {
    await rm(newPath(path));
    return undefined;
  }
  const fresh = await withApi({ path, ...how }, (api) => requestToken(api, old));
  await file.writeFile(withToken(before, old.jwt, fresh.jwt));
  await file.sync();
  // The new file itself is tried: it lies beside the old one, so relative paths in it mean the same. Any account may ask what it may do,
  // and without a valid token it is refused.
  await withApi({ path: newPath(path), ...how }, (api) =>
    mayI(api, { group: '', resource: 'nodes', verb: 'get' }),
  );
  if (!before.equals(await readFile(path))) throw new Error('somebody has just changed the kubeconfig');
  await rename(newPath(path), path);
  return fresh;
}

/** Undefined while another worker renews it. */
async function claim(path: string): Promise<FileHandle | undefined> {
  await removeStaleLock(path, ABANDONED_MS);
  return open(path, 'wx', 0o600).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'EEXIST') return undefined;
    throw error;
  });
}

/** Throws if the old file is not to be written, or the new one cannot belong to the same user and group. */
async function takeOwnership(file: FileHandle, path: string): Promise<void> {
  const [was, is] = await Promise.all([stat(path), file.stat()]);
  // Replacing it would work all the same, but somebody wants it to stay.
  if ((was.mode & 0o222) === 0) throw Object.assign(new Error(`${path} is read-only`), { code: 'EACCES' });
  if (was.uid !== is.uid || was.gid !== is.gid) await file.chown(was.uid, was.gid);
  await file.chmod(was.mode & 0o777);
}

async function requestToken(api: Kubernetes, old: WrittenToken): Promise<WrittenToken> {
  const [namespace = '', name = ''] = old.account.split('/');
  const expirationSeconds = Math.round((Date.parse(old.until) - Date.parse(old.from)) / 1000);
  const { status } = await createToken(api, { namespace, name }, expirationSeconds);
  const fresh = readJwt(status?.token ?? '');
  if (fresh?.account !== old.account) throw new Error('the API server answered without a token for us');
  if (fresh.until <= old.until)
    throw new Error(`the API server gives no token that is valid for longer than until ${fresh.until}`);
  return fresh;
}

/** Every other byte stays as it is: comments, quotes, line ends, and the UTF-16 of PowerShell. */
function withToken(kubeconfig: Buffer, old: string, fresh: string): Buffer {
  const text = kubeconfig.toString('latin1');
  const changed = text.replaceAll(old, fresh).replaceAll(wide(old), wide(fresh));
  if (changed === text) throw new Error('its token is not written in one piece');
  return Buffer.from(changed, 'latin1');
}

function wide(token: string): string {
  return Buffer.from(token, 'utf16le').toString('latin1');
}

async function withApi<T>(
  { path: kubeconfig, context, signal }: Place,
  work: (api: Kubernetes) => Promise<T>,
): Promise<T> {
  const named = context === undefined ? {} : { context };
  const api = await connectKubernetes({ kubeconfig, ...named, signal, budget: createBudget() });
  try {
    return await work(api);
  } finally {
    api.close();
  }
}
