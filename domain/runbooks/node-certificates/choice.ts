import type { ClientCsr } from '../../cluster/observation.ts';
import { isSubmittedByNode } from './predicate.ts';

/** Chooses which of a node's CSRs to approve. All of them already match the predicate. */

export type CsrChoice<Request extends ClientCsr = ClientCsr> =
  | { choice: 'none' }
  /** If the CSR is already approved, its certificate is being issued. */
  | { choice: 'one'; request: Request }
  /** The kubelet's CSR cannot be distinguished from the others. */
  | { choice: 'several'; requests: Request[] };

/**
 * A kubelet can use only its newest CSR, and anyone with the bootstrap credential can submit one in its name. So only
 * CSRs newer than the kubelet's start count (`isNewer`): by timestamp or, after a restart, because they did not exist
 * before. If there are several, none is approved, unless the node itself submitted some: then the newest of those is.
 */
export function chooseClientCsr<Request extends ClientCsr>(
  requests: readonly Request[],
  isNewer: (request: Request) => boolean,
): CsrChoice<Request> {
  const recent = requests.filter((request) => isLive(request) && isNewer(request));
  const own = newestOf(recent.filter(isSubmittedByNode));
  if (own) return { choice: 'one', request: own };
  const [first] = recent;
  if (!first) return { choice: 'none' };
  return recent.length === 1 ? { choice: 'one', request: first } : { choice: 'several', requests: recent };
}

/** Only the node itself can submit serving CSRs. */
export function chooseServingCsr<Request extends ClientCsr>(
  requests: readonly Request[],
): CsrChoice<Request> {
  const request = newestOf(requests);
  return request ? { choice: 'one', request } : { choice: 'none' };
}

/** Neither denied nor failed. A kubelet does not wait for a denied or failed CSR. */
export function isLive({ state }: ClientCsr): boolean {
  return state === 'Pending' || state === 'Approved';
}

/** Timestamps have whole seconds, so ties are broken deterministically by UID. */
function newestOf<Request extends ClientCsr>(requests: readonly Request[]): Request | undefined {
  return requests
    .filter(isLive)
    .toSorted((one, other) => orderOf(other) - orderOf(one) || (one.uid < other.uid ? 1 : -1))[0];
}

function orderOf({ createdAt }: ClientCsr): number {
  const at = Date.parse(createdAt);
  return Number.isNaN(at) ? 0 : at;
}
