import type { Verdict } from '../../domain/run/verdict.ts';
import type { QuorumDecision } from '../../domain/runbooks/etcd-quorum-restore/decide.ts';
import { highestRevision } from '../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import { etcdQuorumRestore } from '../../domain/runbooks/etcd-quorum-restore/runbook.ts';
import { now, type Run, setPolicy } from '../engine/run.ts';
import { clusterActivities, decisionOf, labelled } from '../temporal/activities.ts';

/** Queries only the masters, because the standard observation would wait for an API that is down. */
export function createQuorumObserver(): (run: Run) => Promise<Verdict> {
  let first: { at: string; revision: number } | undefined;
  return async (run) => {
    const { request, runId } = run;
    const { cluster } = request;
    const { observe } = clusterActivities(cluster);
    const snapshot = request.restore?.snapshot;
    const [{ policy, etcd: etcdPolicy, scripts }, observation] = await Promise.all([
      observe.readPolicy.executeWithOptions(labelled('Read the policy'), [{ cluster }]),
      observe.surveyEtcd.executeWithOptions(labelled(`Inspect the remaining etcd data on ${cluster}`), [
        { cluster, ...(snapshot && { snapshot }) },
      ]),
    ]);
    setPolicy(run, policy);
    const revision = highestRevision(observation);
    // A write since the first observation means that there was quorum in between.
    if (!first || revision > first.revision || observation.apiReads) first = { at: observation.at, revision };
    const input: QuorumDecision = {
      observation,
      request,
      policy,
      etcdPolicy,
      runId,
      scripts,
      firstSeen: first.at,
      now: now(),
    };
    return await decisionOf(etcdQuorumRestore, labelled('Decide'), input);
  };
}
