import { basename } from 'node:path';
import { labelOf } from '../../../domain/pages/labels.ts';
import { headingOf } from '../../../domain/pages/summaries.ts';
import { platformOf } from '../../../domain/platform/index.ts';
import { mayHaveMadeChanges } from '../../../domain/run/outcome/run-effects.ts';
import { shellCommand } from '../../../domain/shell.ts';
import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { type CommandFailure, failure, failureFrom } from '../../failure.ts';
import { joinNonEmpty, labeled, wrapKeepingCode } from '../../render/text.ts';
import { SHORT_DIGEST } from '../../render/view.ts';
import { adminKubeconfigOn } from '../../rescue/discovery/credential.ts';
import type { Discovery } from '../../rescue/discovery/discover.ts';
import { deleteSnapshotCopies, findSnapshotCopies } from '../../rescue/snapshots.ts';
import { runExitCode } from '../../runs/run-outcome.ts';
import { printResult, styleOf } from '../../terminal/output.ts';
import { type Advice, setupFlags } from './advice.ts';
import { isHealthy } from './next-repair.ts';
import { hasFaultEnded, type Rescue } from './rescue-context.ts';

/** Prints what is left to do, and returns the exit code. */
export async function endRescue(rescue: Rescue, discovery: Discovery): Promise<ExitCode> {
  const { context, cluster, state, diagnosis, runs, unattended } = rescue;
  const style = styleOf(context);
  const last = runs.at(-1)?.state;
  const pendingDigest = last?.phase === 'waiting-for-approval' ? last.digest : undefined;
  const isDone = isHealthy(diagnosis) && (last === undefined || last.outcome !== undefined);
  const copies = await findSnapshotCopies(state);
  if (isDone) await Promise.all([deleteSnapshotCopies(state), state.update({ newMaster: undefined })]);
  const data = {
    cluster: cluster.name,
    platform: platformOf(cluster).name,
    masters: cluster.masters,
    healthy: isDone,
    digest: pendingDigest,
    diagnosis,
    runs,
    warnings: [...discovery.warnings, ...unattended],
    stateDirectory: state.directory,
  };
  const text = () =>
    joinNonEmpty([
      ...runs.map((run) => renderReport(context, run)),
      ...unattended.map((sentence) => labeled('Follow-up', sentence, style)),
      copies === undefined ? '' : renderCopies(rescue, copies, isDone),
      isDone ? renderSetupAdvice(rescue, discovery) : renderNextStep(rescue, pendingDigest),
    ]);
  await printResult(context, { data, text });
  return exitCodeOf(rescue, pendingDigest);
}

function exitCodeOf(rescue: Rescue, pendingDigest: string | undefined): ExitCode {
  const { options, runs, diagnosis } = rescue;
  if (options.dryRun && pendingDigest !== undefined) return exitCodes.done;
  const last = runs.at(-1)?.state;
  const runCode = last && !hasFaultEnded(rescue) ? runExitCode(last) : exitCodes.done;
  // If the run ended with follow-up work, the latest diagnosis decides whether that work is still needed.
  if (runCode !== exitCodes.done && runCode !== exitCodes.findings) return runCode;
  return isHealthy(diagnosis) ? exitCodes.done : exitCodes.findings;
}

function renderReport(context: Context, { state, reportFile }: Rescue['runs'][number]): string {
  if (reportFile === undefined || !state.outcome || !mayHaveMadeChanges(state)) return '';
  const summary = `${headingOf(state)}: ${labelOf(state.outcome.status)}. Its plan, approval, evidence and timeline are in:`;
  return `${labeled('Report', summary, styleOf(context))}\n  ${withTilde(context, reportFile)}\n`;
}

function renderCopies({ context }: Rescue, directory: string, areDeleted: boolean): string {
  const style = styleOf(context);
  if (areDeleted) {
    const deleted =
      'The copy on this machine was deleted, because it contains every Secret. The original is still on the master.';
    return labeled('Snapshot', deleted, style);
  }
  const kept = 'A copy, which contains every Secret, and its key are kept until the cluster is healthy:';
  return labeled('Snapshot', kept, style, [withTilde(context, directory)]);
}

/** Tells the user how to get a kubeconfig for the healthy cluster, and how to set up cpr for it. */
function renderSetupAdvice({ context, cluster, advice, options }: Rescue, { reached }: Discovery): string {
  const style = styleOf(context);
  const file = `${cluster.name}.conf`;
  const sudo = reached.some(({ login }) => login.needsPassword) ? ', which need sudo without a password' : '';
  const adminKubeconfig = basename(adminKubeconfigOn(cluster));
  const saveCommand = `${advice.command} --save-kubeconfig ${file}`;
  const setupCommand = shellCommand([
    'cpr',
    'setup',
    cluster.name,
    '--kubeconfig',
    file,
    ...setupFlags(options),
  ]);
  return [
    labeled('Access', `For a working kubeconfig, copy ${adminKubeconfig} from the masters:`, style, [
      saveCommand,
    ]),
    labeled('Protect', `Set up scheduled health checks and etcd backups${sudo}:`, style, [setupCommand]),
  ].join('\n');
}

/**
 * Refusals that can mean that the list of masters is incomplete. Their messages tell the user to correct the
 * inventory, which a rescue does not have.
 */
const missingMasterRefusals = new Set<string | undefined>([
  'EvidenceIncomplete',
  'MembersNotInInventory',
  'OtherMasterUnknown',
  'OtherMemberUnhealthy',
  'TopologyNotSupported',
  'UnexpectedMemberCount',
  'UnknownNode',
]);

/** Tells the user how to continue a rescue that ended before the cluster was healthy. */
function renderNextStep({ context, advice, runs, state }: Rescue, pendingDigest: string | undefined): string {
  if (pendingDigest !== undefined) {
    // The options that select a plan apply only to the first run.
    const command = runs.length === 1 ? advice.planCommand : advice.command;
    const digest = pendingDigest.slice(0, SHORT_DIGEST);
    if (state.record.isRepairing)
      return `${wrapKeepingCode(describeUnfinishedRepair(advice))}\nIt needs a new approval. To approve the rest of exactly this plan:\n  ${advice.resumeCommand} --digest ${digest}`;
    return `This plan was not executed. To approve exactly this plan:\n  ${command} --digest ${digest}`;
  }
  if (state.record.isRepairing) return wrapKeepingCode(describeUnfinishedRepair(advice));
  const refusal = runs.at(-1)?.state.outcome?.reason;
  const mastersHint = missingMasterRefusals.has(refusal)
    ? 'A rescue has no inventory: if it has not found a master, name all of them on the command line. '
    : '';
  return labeled('Then', `${mastersHint}To continue after a manual repair, run:`, styleOf(context), [
    commandAfterManualRepair(runs, advice),
  ]);
}

/**
 * Returns the command to run after a manual repair. If the only run was a refused master replacement, the
 * command keeps the plan options, so that the replacement is tried again with the same machine.
 */
function commandAfterManualRepair([first, second]: Rescue['runs'], advice: Advice): string {
  const { runbook, outcome } = first?.state ?? {};
  const isRefusedReplacement = !second && runbook === 'MasterReplacement' && outcome?.status === 'refused';
  return isRefusedReplacement ? advice.planCommand : advice.resumeCommand;
}

function describeUnfinishedRepair({ resumeCommand }: Advice): string {
  return `The repair is unfinished, and keeps the lock on the masters. Its changes, including any paused MachineHealthChecks, stay until you resume it with \`${resumeCommand}\`.`;
}

/**
 * Builds the error for an interrupted or failed rescue, including any unfinished repair and follow-up work.
 */
export function rescueFailure(rescue: Rescue, error: unknown): CommandFailure {
  const { context, state, advice, unattended } = rescue;
  const { signal } = context.io;
  const { code, text } = failureFrom(signal.aborted ? signal.reason : error);
  const { what, next = '' } = code === 'Cancelled' ? describeCancellation(rescue) : text;
  const lines = [what];
  // A cancellation already mentions the unfinished repair in `next`. If another recovery has the lock, it would
  // be wrong to say that this repair keeps it.
  if (state.record.isRepairing && code !== 'Cancelled' && code !== 'AnotherRecoveryOpen')
    lines.push(describeUnfinishedRepair(advice));
  lines.push(...unattended);
  return failure(code, { ...text, what: advice.inText(lines.join('\n')), next: advice.inText(next) });
}

function describeCancellation({ state, advice, runs }: Rescue): { what: string; next: string } {
  if (state.record.isRepairing) return { what: 'Interrupted.', next: describeUnfinishedRepair(advice) };
  if (runs.length === 0)
    return { what: 'Canceled. Nothing was changed.', next: `Run \`${advice.planCommand}\` to continue.` };
  return { what: 'Canceled. Nothing more was changed.', next: `Run \`${advice.command}\` to continue.` };
}

/** Shortens a path in the home directory, so that it fits on a line. */
function withTilde({ io: { env } }: Context, path: string): string {
  const home = `${env['HOME']}/`;
  return path.startsWith(home) ? `~/${path.slice(home.length)}` : path;
}
