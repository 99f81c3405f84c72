import { unknown } from '../../../domain/cluster/reading.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import type { Context } from '../../context.ts';
import { clusterFrom, clusterNameOf } from '../../rescue/session.ts';
import type { SshFlags } from '../../rescue/ssh/routes.ts';
import { viewOf } from '../../runs/run-view.ts';
import { printResult } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-progress.ts';
import { adviceFor } from '../rescue/advice.ts';
import { findMasters, showMasters } from '../rescue/connect.ts';
import { allowForSlowMasters, diagnosisLimit } from '../rescue/slow-masters.ts';

/** The read-only part of `cpr rescue`. It takes no lock and stores nothing. */
export async function diagnoseOverSsh(
  context: Context,
  url: string,
  options: SshFlags & { timeout: number },
): Promise<HealthCheckResult> {
  using _ = allowForSlowMasters(context, options.timeout);
  // Loading the rules takes as long as the login.
  const [discovery, { diagnoseCluster }, { renderHealth }] = await Promise.all([
    findMasters(context, [url], options),
    import('../../rescue/diagnose.ts'),
    import('./render.ts'),
  ]);
  using cluster = clusterFrom(discovery, clusterNameOf(discovery));
  showMasters(context, cluster.name, discovery);
  const open = unknown('Temporal is not used', 'cpr diagnose', 'NotAsked');
  const result = await showWaiting(context, `Inspecting ${cluster.name}`, () =>
    diagnoseCluster(cluster, { open, signal: context.io.signal, timeoutMs: diagnosisLimit(options.timeout) }),
  );
  const { inText, inData } = adviceFor(cluster.name, [url.replace(/^ssh:\/\/([^:/]+)$/, '$1')], options);
  await printResult(context, {
    data: { ...result, masters: discovery.masters, warnings: discovery.warnings },
    text: () => inText(renderHealth(inData(result), viewOf(context))),
  });
  return result;
}
