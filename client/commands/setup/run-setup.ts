import { exists } from '../../../lib/files.ts';
import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { CommandFailure } from '../../failure.ts';
import { wrapKeepingCode } from '../../render/text.ts';
import { rescuedWith } from '../../rescue/setup-defaults.ts';
import { connectAsAdmin } from '../../setup/cluster/admin.ts';
import { readClusters, readInherited } from '../../setup/inventory/read-entry.ts';
import { planSetup, type SetupPlan } from '../../setup/plan-setup.ts';
import { needsChange } from '../../setup/step.ts';
import { printNote, printResult, styleOf } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-progress.ts';
import { applySteps, confirm } from './apply-steps.ts';
import { bucketIn, inventoryFor, offeredInterval, type SetupOptions } from './options.ts';
import { renderEnd, renderProblem } from './render-end.ts';
import { renderCluster, renderSteps, stepData } from './render.ts';
import { temporalSteps } from './temporal-steps.ts';

export async function runSetup(context: Context, cluster: string, options: SetupOptions): Promise<ExitCode> {
  const { env, signal } = context.io;
  const inventory = await inventoryFor(context, cluster);
  const bucket = bucketIn(options, env);
  const admin = await connectAsAdmin({ ...options, env, signal });
  try {
    const backupEvery = options.backupEvery ?? (await offerBackups(context, cluster, inventory, options));
    const recordConfiguration =
      options.recordConfiguration ?? (await offerRecord(context, cluster, inventory, options));
    const ssh = await sshFromRescue(context, admin.endpoint.authorities, cluster, inventory);
    const request = {
      ...ssh,
      ...options,
      backupEvery,
      bucket,
      recordConfiguration,
      cluster,
      inventory,
      signal,
    };
    const plan = await showWaiting(context, `inspecting ${cluster}`, () => planSetup(admin, request));
    return await confirmAndApply(context, cluster, options, plan);
  } finally {
    admin.api.close();
  }
}

/**
 * Returns the SSH settings of an earlier rescue, as defaults for a new entry that inherits no SSH
 * configuration. Flags take precedence.
 */
async function sshFromRescue(context: Context, authorities: string, cluster: string, inventory: string) {
  const { identity, ...ssh } = (await rescuedWith(context.io.env, authorities)) ?? {};
  if (
    ssh.user === undefined ||
    (await readClusters(inventory))[cluster] ||
    (await readInherited(inventory))?.ssh.config
  )
    return {};
  printNote(
    context,
    wrapKeepingCode(`The SSH user (${ssh.user}), key and jump host default to those of \`cpr rescue\`.`),
  );
  return { ...ssh, ...(identity !== undefined && (await exists(identity)) && { identity }) };
}

/** Returns the interval, if the user wants scheduled backups and has none yet. */
async function offerBackups(
  { io }: Context,
  cluster: string,
  inventory: string,
  { yes, dryRun }: SetupOptions,
): Promise<string | undefined> {
  if (!io.interactive || yes || dryRun) return undefined;
  if ((await readClusters(inventory))[cluster]?.backups?.everyMs !== undefined) return undefined;
  const answer = await io.ask(
    `Schedule an encrypted, tested etcd backup every ${offeredInterval}? [y/N] `,
    io.signal,
  );
  return isYes(answer) ? offeredInterval : undefined;
}

/** Asks only for a new entry that does not inherit the setting. */
async function offerRecord(
  { io }: Context,
  cluster: string,
  inventory: string,
  { yes, dryRun }: SetupOptions,
): Promise<boolean> {
  if (!io.interactive || yes || dryRun || (await readClusters(inventory))[cluster]) return false;
  if ((await readInherited(inventory))?.recordConfiguration !== undefined) return false;
  const answer = await io.ask(
    'Keep a copy of the last known good configuration on each master? [y/N] ',
    io.signal,
  );
  return isYes(answer);
}

function isYes(answer = ''): boolean {
  return /^y(es)?$/i.test(answer.trim());
}

async function confirmAndApply(
  context: Context,
  cluster: string,
  options: SetupOptions,
  plan: SetupPlan,
): Promise<ExitCode> {
  const style = styleOf(context);
  const temporal = await tryTemporal(async () =>
    temporalSteps(await context.connect(), cluster, {
      every: options.every,
      backupEveryMs: plan.backupEveryMs,
    }),
  );
  const steps = [...plan.steps, ...(temporal.result ?? [])];
  const text = () => `${renderCluster(plan, cluster, options, style)}\n\n${renderSteps(steps, style)}`;
  const { server, platform, seen, masters, hostKeys, approvals } = plan;
  const facts = {
    cluster,
    server,
    platform: platform.name,
    release: seen.release,
    masters,
    hostKeys,
    approvals,
  };
  if (options.dryRun) {
    const open = [...plan.open, ...temporal.open];
    const data = { ...facts, steps: steps.map(stepData), open };
    await printResult(context, { data, text: () => [text(), ...open.map(renderProblem)].join('\n\n') });
    return exitCodes.done;
  }
  printNote(context, `${text()}\n`);
  if (steps.some(needsChange)) await confirm(context, 'Apply these changes?', options.yes);
  await applySteps(context, plan.steps);
  const scheduled = await tryTemporal(() => applySteps(context, temporal.result ?? []));
  const open = [...plan.open, ...temporal.open, ...scheduled.open];
  const data = { ...facts, steps: steps.map(stepData), open };
  const ending = { cluster, steps, open, options };
  await printResult(context, { data, text: () => renderEnd(plan, ending, styleOf(context)) });
  return open.length === 0 ? exitCodes.done : exitCodes.findings;
}

/** Tolerates Temporal failures: the other steps are still useful, and the next run completes the setup. */
async function tryTemporal<T>(work: () => Promise<T>): Promise<{ result?: T; open: string[] }> {
  try {
    return { result: await work(), open: [] };
  } catch (error) {
    if (!(error instanceof CommandFailure) || error.code === 'Cancelled') throw error;
    const { what, where, next } = error.text;
    return { open: [[what, where && `(${where})`, next].filter(Boolean).join(' ')] };
  }
}
