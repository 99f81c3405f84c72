import { observeControlPlane } from '../../activities/cluster/control-plane/observe-control-plane.ts';
import { observeEtcd } from '../../activities/cluster/etcd/observe/observe-etcd.ts';
import { endedByTimeout } from '../../domain/cluster/cost.ts';
import { canAssess } from '../../domain/cluster/etcd/assessment/assess.ts';
import type { Reading } from '../../domain/cluster/reading.ts';
import type { OpenWork } from '../../domain/diagnosis/definition.ts';
import { diagnose } from '../../domain/diagnosis/diagnose.ts';
import { hasMemberProblem, unreachableIn } from '../../domain/diagnosis/findings/etcd/member-problems.ts';
import { resultOf } from '../../domain/diagnosis/result.ts';
import { withoutSecrets } from '../../worker/secrets.ts';
import type { HealthCheckResult } from '../../workflows/messages.ts';
import type { DiscoveredCluster } from './session.ts';

/** The observations and rules of the `HealthCheck` workflow, without Temporal. */
export async function diagnoseCluster(
  cluster: DiscoveredCluster,
  { open, signal, timeoutMs }: { open: Reading<OpenWork>; signal: AbortSignal; timeoutMs: number },
): Promise<HealthCheckResult> {
  const startedAt = performance.now();
  const deadline = AbortSignal.timeout(timeoutMs);
  const transport = cluster.session.transportTo(cluster);
  const observation = await observeControlPlane(cluster, transport, signal, {
    briefIfWell: true,
    withinMs: timeoutMs,
  });
  const access = { cluster, transport, signal: AbortSignal.any([signal, deadline]) };
  // The first observation is still useful on its own.
  const etcd = hasMemberProblem(observation)
    ? await observeEtcd(access, { silent: unreachableIn(observation), forDiagnosis: true }).catch(
        () => undefined,
      )
    : undefined;
  signal.throwIfAborted();
  const findings = diagnose(observation, open, etcd);
  const milliseconds = Math.ceil(performance.now() - startedAt);
  return withoutSecrets({
    ...resultOf(observation, findings, etcd),
    ...(canAssess(etcd) && { etcd: {} }),
    cost: { ...observation.cost, milliseconds, ...(deadline.aborted && endedByTimeout) },
  });
}
