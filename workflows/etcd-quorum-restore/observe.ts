import type { Verdict } from '../../domain/run/verdict.ts';
import type { QuorumDecision } from '../../domain/runbooks/etcd-quorum-restore/decide.ts';
import { highestRevision } from '../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import { etcdQuorumRestore } from '../../domain/runbooks/etcd-quorum-restore/runbook.ts';
import { type Observer, readSettings } from '../engine/observe/observer.ts';

interface Memory {
  /** The first observation without quorum. */
  first?: { at: string; revision: number };
}

/** Queries only the masters, because the standard observation would wait for an API that is down. */
export async function observeQuorum(observer: Observer, memory: Memory): Promise<Verdict> {
  const { request, runId, reads } = observer;
  const { cluster } = request;
  const snapshot = request.restore?.snapshot;
  const [settings, observation] = await Promise.all([
    readSettings(observer),
    reads.surveyEtcd(
      { cluster, ...(snapshot && { snapshot }) },
      { note: `Inspect the remaining etcd data on ${cluster}` },
    ),
  ]);
  observer.record(settings);
  const revision = highestRevision(observation);
  // A write since the first observation means that there was quorum in between.
  if (!memory.first || revision > memory.first.revision || observation.apiReads)
    memory.first = { at: observation.at, revision };
  const { policy, etcd: etcdPolicy, scripts } = settings;
  const input: QuorumDecision = {
    observation,
    request,
    policy,
    etcdPolicy,
    runId,
    scripts,
    firstSeen: memory.first.at,
    now: observer.now(),
  };
  return await observer.decide(etcdQuorumRestore, input);
}
