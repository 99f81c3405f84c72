import { known, type Reading } from '../../domain/cluster/reading.ts';
import { onPlatform, platformOf } from '../../domain/platform/index.ts';
import {
  type EtcdNodeState,
  type Inspection,
  mayReadEmptyCluster,
  withoutBlankMasters,
} from '../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import { raised } from '../../lib/time-limits.ts';
import { untilAborted } from '../../lib/wait.ts';
import { readingOf } from '../cluster/control-plane/readings.ts';
import { observeMember } from '../cluster/etcd/observe/observe-member.ts';
import { accessOn } from '../cluster/platform/platforms.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { isObjectGone } from '../connections/api/kubernetes-errors.ts';
import { readNode } from '../connections/objects/reads.ts';
import { newestStored } from '../connections/storage/stores.ts';
import { parseNodeState, peersInInventory } from './parse-inspection.ts';

/** An observation must complete within one minute. */
const INSPECT_TIMEOUT_MS = 50_000;
/** An unreachable bucket must not hold up a restore from the masters' own data. */
const STORAGE_TIMEOUT_MS = 5000;

const LAST_API_WAIT_MS = 1000;

interface InspectOptions {
  /** See `survey-etcd.sh`. */
  scope: 'member' | 'data' | 'all';
  runId: string;
  snapshot?: string | undefined;
}

/** Unreadable values are returned as unknown, with the reason. Throws only if `signal` aborts. */
export async function inspectEtcd(access: ClusterAccess, options: InspectOptions): Promise<Inspection> {
  const { name: cluster, masters: all } = access.cluster;
  const at = new Date().toISOString();
  const inspecting = Promise.all(
    Object.keys(all).map(async (name) => ({ name, seen: await observeMaster(access, name, options) })),
  );
  const [inspected, read, stored] = await Promise.all([
    inspecting,
    readFromEndpoint(access, options.scope === 'data' ? inspecting : undefined),
    readingOf(newestStored(access.cluster, STORAGE_TIMEOUT_MS), 'the backup storage'),
  ]);
  access.signal.throwIfAborted();
  const copy = stored.known ? stored.value : undefined;
  const encryptedCopy = copy && { path: copy.path, revision: copy.record.revision, until: copy.record.time };
  const matched = accessOn(access.cluster).matchPeers(inspected, all);
  // Blank masters are included only if an operator will install etcd on them.
  const masters = platformOf(access.cluster).members.promotesLearners
    ? matched
    : withoutBlankMasters(matched);
  return {
    ...onPlatform(access.cluster),
    cluster,
    at,
    masters,
    apiReads: read.known && read.value && !mayReadEmptyCluster(masters),
    ...(encryptedCopy && { encryptedCopy }),
    ...(!stored.known && { backupsUnreadable: stored.why }),
  };
}

/**
 * Uses only the API endpoint, because reachable masters report their leader directly.
 *
 * An API server without etcd holds the request until it times out. The inspection for the plan waits that long, which
 * rules out members elsewhere. A recheck passes `inspecting`, and stops waiting once etcd is known to run on no master.
 */
async function readFromEndpoint(
  access: ClusterAccess,
  inspecting: Promise<Inspection['masters']> | undefined,
): Promise<Reading<boolean>> {
  const answered = new AbortController();
  const signal = AbortSignal.any([access.signal, answered.signal]);
  const reading = readingOf(readFromEtcd({ ...access, transport: {}, signal }), 'the API');
  if ((await inspecting)?.every(({ seen }) => seen.known && !seen.value.listening)) {
    await untilAborted(reading, AbortSignal.timeout(raised(LAST_API_WAIT_MS)));
    answered.abort();
  }
  return await reading;
}

/**
 * Returns whether any master has a Node. A master's Node may have been deleted, and a rescue may know a master only by
 * its address. A GET without a resourceVersion is never served from the API server's cache.
 */
export function readFromEtcd(access: Parameters<typeof withApi>[0]): Promise<boolean> {
  return withApi(access, async (api) => {
    for (const master of Object.keys(access.cluster.masters))
      try {
        await readNode(api, master);
        return true;
      } catch (error) {
        if (!isObjectGone(error)) throw error;
      }
    return false;
  });
}

async function observeMaster(
  access: ClusterAccess,
  node: string,
  options: InspectOptions,
): Promise<Reading<EtcdNodeState>> {
  const [seen, member] = await Promise.all([
    readingOf(inspectMaster(access, node, options), `${node}: survey-etcd.sh`),
    options.scope === 'all' ? observeMember(access, node) : undefined,
  ]);
  if (!member) return seen;
  const { host } = member;
  // A master that responded to either script does not count as unreachable.
  if (!seen.known) return host.known ? { ...seen, cause: 'OutcomeUnknown' } : seen;
  return host.known
    ? known({ ...seen.value, host: host.value }, seen.source)
    : { ...host, cause: 'OutcomeUnknown' };
}

/** Transport errors propagate. */
export async function inspectMaster(
  access: ClusterAccess,
  node: string,
  { scope, runId, snapshot = '' }: InspectOptions,
): Promise<EtcdNodeState> {
  const masters = Object.keys(access.cluster.masters);
  const args = [node, scope, masters.join('|'), snapshot, peersInInventory(node, access.cluster.masters)];
  const startedAt = Date.now();
  const values = await access.transport.run({
    node,
    script: 'survey-etcd.sh',
    runId,
    args,
    // The preflight checks must know whether a master that is said to be off responds.
    needsReason: scope !== 'member',
    timeoutMs: INSPECT_TIMEOUT_MS,
    signal: access.signal,
  });
  return parseNodeState(values, masters, startedAt);
}
