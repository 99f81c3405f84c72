import type { JsonPatch } from '../../../domain/overrides/rules.ts';
import { retry } from '../../../lib/wait.ts';
import { failure, isFailure } from '../../common/failure.ts';
import { type ClusterAccess, withApi } from '../../connections/api/cluster-api.ts';
import { isConflict } from '../../connections/api/kubernetes-errors.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';

/** Operators write status to the same object in bursts, and each conflict costs another read. */
const MAX_TRIES = 10;
const PAUSE_MS = 200;

/** `attempt` reads and updates an object. It is retried if the object changed in between. */
export async function retryOnConflict<T>(
  access: ClusterAccess,
  attempt: (api: Kubernetes) => Promise<T>,
): Promise<T> {
  const schedule = { when: isConflict, maxTries: MAX_TRIES, everyMs: PAUSE_MS, signal: access.signal };
  return await withApi(access, (api) =>
    retry(() => attempt(api), schedule).catch((error: unknown) => {
      throw isConflict(error)
        ? failure('ApiUnreachable', 'could not update the object: too many conflicts')
        : error;
    }),
  );
}

/** The patch's `test` operations are its precondition: if one fails, the error matches `isConflict`. */
export async function patchOnce(
  api: Kubernetes,
  path: string,
  patch: JsonPatch,
  wasApplied: () => Promise<boolean>,
): Promise<void> {
  await sendOnce(() => api.patch(path, patch), wasApplied);
}

/** If the response is lost, the object is read back. The change is never sent twice. */
export async function sendOnce(
  send: () => Promise<unknown>,
  wasApplied: () => Promise<boolean>,
): Promise<void> {
  try {
    await send();
  } catch (error) {
    if (!isFailure(error, 'ApiUnreachable') || !(await wasApplied().catch(() => false))) throw error;
  }
}
