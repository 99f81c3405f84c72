import { known } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { headlineOf } from '../../../domain/diagnosis/finding.ts';
import { hasMemberProblem, unreachableIn } from '../../../domain/diagnosis/findings/etcd/member-problems.ts';
import { remainingEtcdFault } from '../../../domain/diagnosis/hidden-etcd-fault.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import { observeControlPlane } from '../control-plane/observe-control-plane.ts';
import { observeEtcd } from './observe/observe-etcd.ts';

/** A diagnosis takes seconds, and most waits end sooner than this. */
const EVERY_MS = 15_000;

/** Returns a check to call while waiting for `nodes`: the headline of an etcd fault that makes the wait futile. */
export function watchForEtcdFault(access: ClusterAccess, nodes: string[]) {
  let checkedAt = performance.now();
  return async (): Promise<string | undefined> => {
    if (performance.now() - checkedAt < EVERY_MS) return undefined;
    const observation = await observeControlPlane(access.cluster, access.transport, access.signal, {
      withHosts: true,
    });
    const etcd = hasMemberProblem(observation)
      ? await observeEtcd(access, { silent: unreachableIn(observation), forDiagnosis: true })
      : undefined;
    checkedAt = performance.now();
    const findings = diagnose(observation, known({ runs: [], leaseWatched: false }, 'not checked'), etcd);
    const fault = remainingEtcdFault(findings, nodes);
    return fault && headlineOf(fault);
  };
}
