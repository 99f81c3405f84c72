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
import { setupFlags } from './advice.ts';
import { isHealthy } from './next-repair.ts';
import { hasFaultEnded, type Rescue } from './rescue-context.ts';

/** Prints what is left to do, and returns the exit code. */
export async function endRescue(rescue: Rescue, discovery: Discovery): Promise<ExitCode> {
  const { context, cluster, state, diagnosis, runs, unattended } = rescue;
  const style = styleOf(context);
  const last = runs.at(-1)?.state;
  const digest = last?.phase === 'waiting-for-approval' ? last.digest : undefined;
  const isDone = isHealthy(diagnosis) && (last === undefined || last.outcome !== undefined);
  const copies = await findSnapshotCopies(state);
  if (isDone) await Promise.all([deleteSnapshotCopies(state), state.update({ newMaster: undefined })]);
  const data = {
    cluster: cluster.name,
    platform: platformOf(cluster).name,
    masters: cluster.masters,
    healthy: isDone,
    digest,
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
      isDone ? renderHandOver(rescue, discovery) : renderNextStep(rescue, digest),
    ]);
  await printResult(context, { data, text });
  return exitCodeOf(rescue, digest);
}

function exitCodeOf(rescue: Rescue, digest: string | undefined): ExitCode {
  const { options, runs, diagnosis } = rescue;
  if (options.dryRun && digest !== undefined) return exitCodes.done;
  const last = runs.at(-1)?.state;
  const ofRun = last && !hasFaultEnded(rescue) ? runExitCode(last) : exitCodes.done;
  // The diagnosis shows whether a run's follow-up is still needed.
  if (ofRun !== exitCodes.done && ofRun !== exitCodes.findings) return ofRun;
  return isHealthy(diagnosis) ? exitCodes.done : exitCodes.findings;
}

function renderReport(context: Context, { state, reportFile }: Rescue['runs'][number]): string {
  if (reportFile === undefined || !state.outcome || !mayHaveMadeChanges(state)) return '';
  const summary = `${headingOf(state)}: ${labelOf(state.outcome.status)}. Its plan, approval, evidence and timeline are in:`;
  return `${labeled('Report', summary, styleOf(context))}\n  ${withTilde(context, reportFile)}\n`;
}

function renderCopies({ context }: Rescue, directory: string, areDeleted: boolean): string {
  const style = styleOf(context);
  return areDeleted
    ? labeled(
        'Snapshot',
        'The copy on this machine was deleted, because it contains every Secret. The original is still on the master.',
        style,
      )
    : labeled(
        'Snapshot',
        'A copy, which contains every Secret, and its key are kept until the cluster is healthy:',
        style,
        [withTilde(context, directory)],
      );
}

function renderHandOver({ context, cluster, advice, options }: Rescue, { reached }: Discovery): string {
  const style = styleOf(context);
  const file = `${cluster.name}.conf`;
  const sudo = reached.some(({ login }) => login.needsPassword) ? ', which need sudo without a password' : '';
  return [
    labeled(
      'Access',
      `For a working kubeconfig, copy ${basename(adminKubeconfigOn(cluster))} from the masters:`,
      style,
      [`${advice.command} --save-kubeconfig ${file}`],
    ),
    labeled('Protect', `Set up scheduled health checks and etcd backups${sudo}:`, style, [
      shellCommand(['cpr', 'setup', cluster.name, '--kubeconfig', file, ...setupFlags(options)]),
    ]),
  ].join('\n');
}

/** The refusals that can mean that the list of masters is incomplete. Their advice is to correct the inventory. */
const mayLackMaster = new Set<string | undefined>([
  'EvidenceIncomplete',
  'MembersNotInInventory',
  'OtherMasterUnknown',
  'OtherMemberUnhealthy',
  'TopologyNotSupported',
  'UnexpectedMemberCount',
  'UnknownNode',
]);

function renderNextStep({ context, advice, runs, state }: Rescue, digest: string | undefined): string {
  const { command, planCommand } = advice;
  if (digest !== undefined)
    return `This plan was not executed. To approve exactly this plan:\n  ${runs.length === 1 ? planCommand : command} --digest ${digest.slice(0, SHORT_DIGEST)}`;
  if (state.record.isRepairing) return wrapKeepingCode(unfinished(advice.resumeCommand));
  const inventory = mayLackMaster.has(runs.at(-1)?.state.outcome?.reason)
    ? 'A rescue has no inventory: if it has not found a master, name all of them on the command line. '
    : '';
  return labeled('Then', `${inventory}To continue after a manual repair, run:`, styleOf(context), [
    commandAfter(runs, advice),
  ]);
}

/** A refused replacement is tried again with the same machine. */
function commandAfter(
  [first, second]: Rescue['runs'],
  { planCommand, resumeCommand }: Rescue['advice'],
): string {
  const { runbook, outcome } = first?.state ?? {};
  return !second && runbook === 'MasterReplacement' && outcome?.status === 'refused'
    ? planCommand
    : resumeCommand;
}

function unfinished(command: string): string {
  return `The repair is unfinished, and keeps the lock on the masters. Its changes, including any paused health checks, stay until you resume it with \`${command}\`.`;
}

/** The error of a rescue that was interrupted or failed, with what it leaves behind. */
export function rescueFailure(
  { context, state, advice, unattended, runs }: Rescue,
  error: unknown,
): CommandFailure {
  const { signal } = context.io;
  const { code, text } = failureFrom(signal.aborted ? signal.reason : error);
  const { isRepairing } = state.record;
  const canceled = {
    what: isRepairing ? 'Interrupted.' : `Canceled. Nothing ${runs.length === 0 ? '' : 'more '}was changed.`,
    next: isRepairing
      ? unfinished(advice.resumeCommand)
      : `Run \`${runs.length === 0 ? advice.planCommand : advice.command}\` to continue.`,
  };
  const { what, next = '' } = code === 'Cancelled' ? canceled : text;
  const isKept = isRepairing && code !== 'Cancelled' && code !== 'AnotherRecoveryOpen';
  const lines = [what, ...(isKept ? [unfinished(advice.resumeCommand)] : []), ...unattended];
  return failure(code, { ...text, what: advice.inText(lines.join('\n')), next: advice.inText(next) });
}

/** Shortens a path in the home directory, so that it fits on a line. */
function withTilde({ io: { env } }: Context, path: string): string {
  const home = `${env['HOME']}/`;
  return path.startsWith(home) ? `~/${path.slice(home.length)}` : path;
}
