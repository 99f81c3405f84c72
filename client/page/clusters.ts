import { type Fleet, readFleet } from '../commands/status/fleet.ts';
import { byUrgency, healthOf } from '../commands/status/health.ts';
import { clustersView } from './views/clusters.ts';
import type { View } from './views/layout.ts';
import { visibleClusters, type Visit } from './visit.ts';

/** Reading takes at most a tenth of the time, however many people are looking. */
const REUSE_FACTOR = 10;
const MAX_REUSE_MS = 60_000;
/** For this long after it is due, a reading is still shown while the next is under way. */
const GRACE_MS = 30_000;

type Reading = Fleet & { at: number; reuseUntil: number };

/** Returns the handler of the list. All visitors share one reading of the fleet, which takes calls for each cluster. */
export function clusterList(): (visit: Visit) => Promise<View> {
  let latest: Reading | undefined;
  let reading: Promise<Reading> | undefined;

  async function read({ connect, inventory, now }: Visit): Promise<Reading> {
    const at = now();
    const fleet = await readFleet(await connect(), Object.keys(inventory.clusters));
    latest = { ...fleet, at, reuseUntil: now() + Math.min(MAX_REUSE_MS, REUSE_FACTOR * (now() - at)) };
    return latest;
  }

  async function current(visit: Visit): Promise<Reading> {
    if (latest && visit.now() < latest.reuseUntil) return latest;
    reading ??= read(visit).finally(() => (reading = undefined));
    const isSlow = latest && latest.reuseUntil - latest.at > REUSE_FACTOR * 1000;
    if (!latest || !isSlow || visit.now() > latest.reuseUntil + GRACE_MS) return reading;
    // If this fails for longer than the grace period, the visitor gets the error.
    reading.catch(() => {});
    return latest;
  }

  return async (visit) => {
    const visible = await visibleClusters(visit);
    const { clusters, missing, at } = await current(visit);
    const rows = clusters
      .filter(({ cluster }) => visible.has(cluster))
      .map((status) => Object.assign(healthOf(status, visit.now()), status))
      .sort(byUrgency);
    // The reasons can name hosts, and clusters that the visitor may not see.
    return clustersView({ rows, isIncomplete: missing.length > 0, at }, visit.request.query);
  };
}
