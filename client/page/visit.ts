import type { Inventory } from '../../worker/config/inventory.ts';
import type { LatestCheck } from '../commands/status/cluster.ts';
import type { Gateway } from '../gateway.ts';
import type { ApiRequest, ApiResponse } from '../triggers/api.ts';
import type { Access } from './passkeys/access.ts';
import type { Session, Sessions } from './passkeys/sessions.ts';
import { Refusal } from './refusal.ts';
import type { Decider } from './views/decision.ts';
import type { View } from './views/layout.ts';

export interface PageOptions {
  inventory: Pick<Inventory, 'clusters' | 'approvalPage'>;
  /** The only address at which the page answers. */
  origin: URL;
  /** On loopback only: lets everyone in, and suggests this name for unsigned decisions. */
  localUser?: string;
  now: () => number;
}

/** One request, with everything that its handler may use. */
export interface Visit extends PageOptions {
  request: ApiRequest;
  connect: () => Promise<Gateway>;
  latestCheck: (visit: Visit, cluster: string) => Promise<LatestCheck>;
  sessions: Sessions;
  access: Access;
  session: Session | undefined;
  /** For the log, once the user is known. */
  user?: string;
}

export type Answer = ApiResponse | View;

export function notSignedIn(): Refusal {
  return new Refusal(401, 'You are not signed in. Reload the page to sign in.');
}

/** Throws unless the visitor may see the cluster. Does not reveal whether other clusters exist. */
export async function admit(visit: Visit, cluster: string): Promise<Decider> {
  const { session, access, localUser, inventory } = visit;
  const user = session && (await access.usersOf(session, cluster)).get(cluster);
  if (user) {
    visit.user = user.name;
    return { ...user, isSignedIn: true };
  }
  if (localUser === undefined) {
    if (!session) throw notSignedIn();
    const why =
      'it is not in the allowed-signers file, it has expired or is revoked, or there is no such cluster';
    throw new Refusal(403, `Your passkey has no access to ${cluster}: ${why}.`);
  }
  if (Object.hasOwn(inventory.clusters, cluster))
    return { name: localUser, isSignedIn: false, mayDecide: true };
  throw new Refusal(404, `Cluster ${cluster} is not in the inventory.`);
}

/** The clusters that the visitor may see. */
export async function visibleClusters({
  session,
  access,
  localUser,
  inventory,
}: Visit): Promise<Set<string>> {
  if (localUser !== undefined) return new Set(Object.keys(inventory.clusters));
  const names = session && (await access.usersOf(session));
  if (!names?.size) throw notSignedIn();
  return new Set(names.keys());
}
