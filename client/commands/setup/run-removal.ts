import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { CommandFailure, failure } from '../../failure.ts';
import type { Gateway } from '../../gateway.ts';
import { labeled, wrap } from '../../render/text.ts';
import { type Admin, connectAsAdmin } from '../../setup/cluster/admin.ts';
import { readClusters } from '../../setup/inventory/read-entry.ts';
import { planLocalRemoval, planObjectRemoval } from '../../setup/plan-removal.ts';
import { needsChange, type Step } from '../../setup/step.ts';
import { printNote, printResult, styleOf } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-progress.ts';
import { applySteps, confirm } from './apply-steps.ts';
import { inventoryFor, type SetupOptions } from './options.ts';
import { renderSteps, stepData, summary } from './render.ts';
import { refuseWhileOpen, temporalRemoval } from './temporal-steps.ts';

export async function runRemoval(
  context: Context,
  cluster: string,
  options: SetupOptions,
): Promise<ExitCode> {
  const inventory = await inventoryFor(context, cluster);
  const masters = Object.keys((await readClusters(inventory))[cluster]?.masters ?? {});
  const gateway = await connectOrRefuse(context, cluster);
  await refuseWhileOpen(gateway, cluster, masters);
  const inspect = () => findClusterResources(context, cluster, inventory, options);
  const found = await showWaiting(context, `finding the resources of ${cluster}`, inspect);
  try {
    const schedule = await temporalRemoval(gateway, cluster);
    const rest = [...found.steps, ...(await planLocalRemoval(cluster, inventory))];
    const steps = [...schedule, ...rest];
    const style = styleOf(context);
    const text = [renderSteps(steps, style), ...(found.skipReason ? [wrap(found.skipReason)] : [])]
      .join('\n\n')
      .trim();
    const result = { data: { cluster, steps: steps.map(stepData) } };
    if (!steps.some(needsChange)) {
      const first = `Nothing to remove for ${cluster}${found.skipReason ? ' outside the cluster' : ''}.`;
      await printResult(context, { ...result, text: () => `${first}\n${text}`.trim() });
      return exitCodes.done;
    }
    if (options.dryRun) {
      await printResult(context, { ...result, text: () => text });
      return exitCodes.done;
    }
    printNote(context, `${text}\n`);
    await confirm(context, `Remove the cpr setup for ${cluster}?`, options.yes);
    await applySteps(context, schedule);
    // The last health check may have started a recovery.
    await refuseWhileOpen(gateway, cluster, masters);
    await applySteps(context, rest);
    const next = found.skipReason
      ? `If the cluster still exists, run \`cpr setup ${cluster} --remove --kubeconfig FILE\` to remove the account and roles.`
      : 'Restart the workers that served this cluster.';
    const end = [`Removed the cpr setup for ${cluster}: ${summary(steps)}.`, labeled('Next', next, style)];
    await printResult(context, { ...result, text: () => end.join('\n') });
    return found.skipReason ? exitCodes.findings : exitCodes.done;
  } finally {
    found.admin?.api.close();
  }
}

interface ClusterResources {
  admin?: Admin;
  steps: Step[];
  /** Why the in-cluster resources are not removed. */
  skipReason?: string;
}

/**
 * An explicit kubeconfig must reach the cluster. The default one may point to another cluster, or to one that no
 * longer exists; then only the resources outside the cluster are removed.
 */
async function findClusterResources(
  { io }: Context,
  cluster: string,
  inventory: string,
  options: SetupOptions,
): Promise<ClusterResources> {
  let admin: Admin | undefined;
  try {
    admin = await connectAsAdmin({ ...options, env: io.env, signal: io.signal });
    return { admin, steps: await planObjectRemoval(admin, cluster, inventory) };
  } catch (error) {
    admin?.api.close();
    const isNamed = (options.kubeconfig ?? options.context) !== undefined;
    if (isNamed || io.signal.aborted) throw error;
    return {
      steps: [],
      skipReason: `The account and its roles remain in the cluster. ${(error as Error).message}`,
    };
  }
}

/** Fails closed: without Temporal, there is no way to check for an open recovery. */
async function connectOrRefuse(context: Context, cluster: string): Promise<Gateway> {
  try {
    return await context.connect();
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    throw failure('SetupRefused', {
      what: `Cannot check whether a recovery of ${cluster} is open: ${error.text.what}`,
      where: error.text.where,
      next: `${error.text.next ?? ''} See \`cpr explain setup\` for manual removal.`.trim(),
      cause: error,
    });
  }
}
