import { known, type Reading } from '../../domain/cluster/reading.ts';
import type { Remains, Survey } from '../../domain/etcd-quorum-restore/survey.ts';
import { readingOf } from '../cluster/readings.ts';
import { type Reach, withApi } from '../connections/api/cluster-api.ts';
import { listCopies } from '../connections/copy-store.ts';
import { readNode } from '../connections/objects/reads.ts';
import { lookAtMember } from '../etcd/observe/look-at-member.ts';
import { parseRemains } from './parse-survey.ts';

/** An observation must complete within one minute. */
const SURVEY_MS = 50_000;

interface Asked {
  /** See `survey-etcd.sh`. */
  scope: 'member' | 'data' | 'all';
  runId: string;
  snapshot?: string | undefined;
}

/** Unreadable values are returned as unknown, with the reason. Throws only if `signal` aborts. */
export async function surveyEtcd(reach: Reach, asked: Asked): Promise<Survey> {
  const { name: cluster, masters: all, snapshots } = reach.cluster;
  const at = new Date().toISOString();
  const [masters, read, [copy]] = await Promise.all([
    Promise.all(
      Object.keys(all).map(async (name) => ({ name, seen: await lookAtMaster(reach, name, asked) })),
    ),
    // Uses only the API endpoint. Reachable masters report their leader directly.
    readingOf(readFromEtcd({ ...reach, lane: {} }), 'the API'),
    snapshots ? listCopies(snapshots.directory, cluster).catch(() => []) : [],
  ]);
  reach.signal.throwIfAborted();
  const encryptedCopy = copy && { path: copy.path, revision: copy.record.revision, until: copy.record.time };
  return { cluster, at, masters, apiReads: read.known, ...(encryptedCopy && { encryptedCopy }) };
}

/** A GET without a resourceVersion is never served from the API server's cache. */
export function readFromEtcd(reach: Parameters<typeof withApi>[0]): Promise<unknown> {
  return withApi(reach, (api) => readNode(api, Object.keys(reach.cluster.masters)[0] ?? ''));
}

async function lookAtMaster(reach: Reach, node: string, asked: Asked): Promise<Reading<Remains>> {
  const [seen, member] = await Promise.all([
    readingOf(surveyMaster(reach, node, asked), `${node}: survey-etcd.sh`),
    asked.scope === 'all' ? lookAtMember(reach.lane, node, reach.signal) : undefined,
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
export async function surveyMaster(
  { cluster, lane, signal }: Reach,
  node: string,
  { scope, runId, snapshot = '' }: Asked,
): Promise<Remains> {
  const masters = Object.keys(cluster.masters);
  const args = [node, scope, masters.join('|'), snapshot];
  const began = Date.now();
  const said = await lane.run({ node, script: 'survey-etcd.sh', runId, args, timeoutMs: SURVEY_MS, signal });
  return parseRemains(said, masters, began);
}
