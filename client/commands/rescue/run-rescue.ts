import { writeFile } from 'node:fs/promises';
import { messageOf } from '../../../domain/text.ts';
import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { failure } from '../../failure.ts';
import { wrap } from '../../render/text.ts';
import { adminKubeconfigOn, kubeconfigText } from '../../rescue/discovery/credential.ts';
import type { Discovery } from '../../rescue/discovery/discover.ts';
import { bestCredential } from '../../rescue/discovery/machine.ts';
import { discoverForRebuild } from '../../rescue/discovery/new-machine.ts';
import { holdLock } from '../../rescue/lock.ts';
import { clusterFrom, clusterNameOf } from '../../rescue/session.ts';
import { sshSettingsOf } from '../../rescue/setup-defaults.ts';
import { findRescue, openState } from '../../rescue/state.ts';
import { printNote, printResult } from '../../terminal/output.ts';
import { claimedName } from '../../user-name.ts';
import { adviceFor } from './advice.ts';
import { findMasters, showMasters, withLogins } from './connect.ts';
import { endRescue, rescueFailure } from './ending.ts';
import { findNextRepair } from './next-repair.ts';
import type { RescueOptions } from './options.ts';
import { warnIfTemporalIsMissing } from './prepare.ts';
import type { Rescue } from './rescue-context.ts';
import { allowForSlowMasters } from './slow-masters.ts';
import { validateOptions, validateRebuildResume, validateResume } from './validate.ts';

interface Invocation extends Pick<Rescue, 'context' | 'options' | 'runs'> {
  hosts: string[];
  stop: AbortController;
}

export async function runRescue(outer: Context, hosts: string[], options: RescueOptions): Promise<ExitCode> {
  validateOptions(hosts, options);
  if (options.saveKubeconfig === undefined) await warnIfTemporalIsMissing(outer);
  using _ = allowForSlowMasters(outer, options.timeout);
  const stop = new AbortController();
  const context = {
    ...outer,
    pollMs: outer.pollMs / 2,
    io: { ...outer.io, signal: AbortSignal.any([outer.io.signal, stop.signal]) },
  };
  const invocation = { context, hosts, options, stop, runs: [] };
  return await (options.from === undefined ? rescueCluster(invocation) : rebuildCluster(invocation));
}

async function rescueCluster(invocation: Invocation): Promise<ExitCode> {
  const { context, hosts, options } = invocation;
  const discovery = await findMasters(context, hosts, options, async (named) => {
    const { record } = (await findRescue(context.io.env, named)) ?? {};
    return record?.isRepairing || (record?.isWatching && options.resolve !== 'discard')
      ? record.masters
      : record?.masters.filter(({ name }) => name === record.newMaster);
  });
  const name = options.name ?? clusterNameOf(discovery);
  if (options.saveKubeconfig !== undefined)
    return saveKubeconfig(context, discovery, name, options.saveKubeconfig);
  using stack = new DisposableStack();
  const rescue = await openRescue(invocation, discovery, name, stack);
  await underLock(rescue, invocation.stop);
  return await endRescue(rescue, discovery);
}

/** Once the control plane runs, this continues as an ordinary rescue, which finds the masters that are still missing. */
async function rebuildCluster(invocation: Invocation): Promise<ExitCode> {
  const { context, hosts, options, runs } = invocation;
  const { openBackup } = await import('./open-backup.ts');
  using stack = new DisposableStack();
  const backup = await openBackup(context, options, stack);
  const discovery = await withLogins(context, hosts, options, ([route = {}], logins) =>
    discoverForRebuild(route, backup.contents, logins),
  );
  const rescue = await openRescue(
    invocation,
    discovery,
    options.name ?? backup.cluster ?? clusterNameOf(discovery),
    stack,
  );
  rescue.cluster.session.backup = backup;
  await underLock(rescue, invocation.stop);
  if (runs.at(-1)?.state.outcome?.status !== 'healed') return await endRescue(rescue, discovery);
  stack.dispose();
  const { from: rebuiltFrom = '', digest: _digest, resolve: _resolve, ...remaining } = options;
  return await rescueCluster({ ...invocation, options: { ...remaining, rebuiltFrom } });
}

async function openRescue(
  { context, hosts, options, runs }: Invocation,
  discovery: Discovery,
  proposedName: string,
  stack: DisposableStack,
): Promise<Rescue> {
  if (Object.hasOwn(discovery.masters, proposedName))
    throw failure('BadUsage', {
      what: `${proposedName} is the name of a master.`,
      next: 'Choose another --name.',
    });
  const state = stack.use(await openState(context.io.env, discovery, proposedName));
  validateResume(state.record, options);
  if (options.from !== undefined) validateRebuildResume(state.record, options);
  const listMasters = () =>
    Object.entries(discovery.masters).map(([name, { address }]) => ({ name, address }));
  await state.update({
    name: options.name ?? state.record.name,
    masters: listMasters(),
    ssh: await sshSettingsOf(discovery.first.login.route),
  });
  const cluster = stack.use(clusterFrom(discovery, state.record.name));
  cluster.session.saveMasters = (newMaster) => state.update({ masters: listMasters(), newMaster });
  showMasters(context, cluster.name, discovery);
  const advice = adviceFor(cluster.name, hosts, options);
  return {
    context,
    cluster,
    state,
    advice,
    options: { ...options },
    runs,
    attempted: new Set(),
    unattended: [],
  };
}

async function underLock(rescue: Rescue, stop: AbortController): Promise<void> {
  const { context, cluster, state, options } = rescue;
  const wasRepairing = state.record.isRepairing;
  await using lock = await holdLock(cluster, state, {
    by: claimedName(context),
    takeOver: options.takeOver === true,
    isDecided: options.resolve !== undefined,
    warn: (sentence) => printNote(context, `${wrap(sentence)}\n`),
  });
  lock.lost.addEventListener('abort', () => stop.abort(lock.lost.reason));
  // Discard the run, but keep its watchdogs, because a master may still need to be fenced. Discarding the
  // watchdogs takes a second `--resolve discard`.
  const discardsRun = options.resolve === 'discard' && state.record.isRepairing;
  if (discardsRun) await state.update({ planned: undefined, isRepairing: false });
  const { isRepairing, isWatching } = state.record;
  if (wasRepairing && !isRepairing) delete options.resolve;
  try {
    // The diagnosis does not wait for Temporal, which may have to be downloaded first.
    const repair = isRepairing || isWatching ? undefined : await findNextRepair(rescue);
    if (!repair && rescue.diagnosis) return;
    const { repairCluster } = await import('./repair.ts');
    await repairCluster(rescue, lock, stop, repair);
  } catch (error) {
    throw rescueFailure(rescue, error);
  }
}

async function saveKubeconfig(
  context: Context,
  { first, reached, masters }: Discovery,
  name: string,
  file: string,
): Promise<ExitCode> {
  const { credential } = bestCredential(reached) ?? {};
  if (!credential || credential.expiresAt < context.io.now())
    throw failure('RescueFailed', {
      what: `${adminKubeconfigOn(first)} is expired or unusable on every master.`,
      next: 'Run the command without --save-kubeconfig first.',
    });
  const content = kubeconfigText(name, credential, masters[first.name]?.address ?? first.name);
  await writeFile(file, content, { flag: 'wx', mode: 0o600 }).catch((error: NodeJS.ErrnoException) => {
    const what =
      error.code === 'EEXIST' ? `${file} already exists.` : `Cannot write ${file}: ${messageOf(error)}.`;
    throw failure('NotWritten', { what, next: 'Name another file.' });
  });
  const text = () => wrap(`Saved ${file}. It gives full control of the cluster, and cannot be revoked.`);
  await printResult(context, { data: { cluster: name, kubeconfig: file }, text });
  return exitCodes.done;
}
