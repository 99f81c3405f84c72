import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { type Declare, durationOption } from '../../declare-command.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { failure } from '../../failure.ts';
import { connectFor } from '../../inventory/require-known.ts';
import type { SshFlags } from '../../rescue/ssh/routes.ts';
import { DIAGNOSIS_MINUTES } from '../../runs/diagnosis-time.ts';
import { viewOf } from '../../runs/run-view.ts';
import { printResult } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-progress.ts';
import { addSshOptions } from '../rescue/options.ts';
import type { MustGatherResult } from './must-gather.ts';

export const declareDiagnose: Declare = (parent) => {
  const command = parent
    .command('diagnose')
    .summary('Find faults and the runbook to fix them')
    .description(
      'Inspect a cluster through its worker, and show the faults, the evidence, and the runbook that fixes them (or why no runbook applies). This command is read-only.\n\nYou can also diagnose a cluster over SSH, or a must-gather. The same rules apply, and neither Temporal nor an inventory is required.',
    )
    .argument(
      '<cluster>',
      'Cluster name from the inventory, a master as ssh://[user@]host[:port], or path to a must-gather (a directory or an archive)',
    )
    .addOption(
      durationOption(
        '--timeout <duration>',
        'Stop after this time and show a partial result. With an ssh:// target, a longer time also gives slow masters longer to respond',
        `${DIAGNOSIS_MINUTES}m`,
      ),
    );
  addSshOptions(command)
    .examples(
      ['cpr diagnose prod-eu-1', 'Diagnose a cluster (takes seconds; exits with 3 unless it is healthy)'],
      ['cpr diagnose prod-eu-1 -o wide', 'Include the evidence and its sources'],
      ['cpr diagnose prod-eu-1 -o json', 'Print the diagnosis as JSON'],
      [
        'cpr diagnose ssh://ubuntu@10.0.0.11',
        'Diagnose a cluster that is not set up, from one of its masters',
      ],
      ['cpr diagnose ./must-gather.tar.gz', 'Diagnose the cluster state captured in a must-gather'],
    )
    .handle(async (context, cluster: string, options: SshFlags & { timeout: number }) => {
      if (cluster.startsWith('ssh://')) {
        const { diagnoseOverSsh } = await import('./over-ssh.ts');
        return exitCodeOf(await diagnoseOverSsh(context, cluster, options));
      }
      const { timeout, ...sshFlags } = options;
      if (Object.keys(sshFlags).length > 0)
        throw failure('BadUsage', {
          what: 'SSH options need an ssh:// target.',
          next: `Use \`ssh://${cluster}\`.`,
        });
      if (isPath(cluster)) {
        const { diagnoseMustGather, renderMustGather } = await import('./must-gather.ts');
        const diagnosis = await diagnoseMustGather(context, cluster);
        await printResult(context, {
          data: diagnosis,
          text: () => renderMustGather(diagnosis, viewOf(context)),
        });
        return exitCodeOf(diagnosis);
      }
      const gateway = await connectFor(context, cluster);
      const result = await showWaiting(context, `Inspecting ${cluster}`, () =>
        gateway.diagnose(cluster, { timeoutMs: timeout, signal: context.io.signal }),
      );
      const { renderHealth } = await import('./render.ts');
      await printResult(context, { data: result, text: () => renderHealth(result, viewOf(context)) });
      return exitCodeOf(result);
    });
};

/** Cluster names never match these patterns. `oc` names its directories `must-gather.local.…`. */
function isPath(target: string): boolean {
  return (
    target.includes('/') ||
    /^\.\.?$|^must-gather\b|^inspect\.local\.\d+$|\.(tar|t[gx]z|tbz2?|tzst|tar\.\w+|zip|7z|rar)$/i.test(
      target,
    )
  );
}

/** Notes do not count as findings, so that users are not pushed to delete intentionally kept files to exit with 0. */
export function exitCodeOf({
  findings,
  healthy,
  mustGather,
}: HealthCheckResult & Partial<MustGatherResult>): ExitCode {
  if (findings.some(({ severity }) => severity !== 'info')) return exitCodes.findings;
  // The unreadable part could contain the fault.
  if (mustGather && mustGather.damage.length > 0) return exitCodes.error;
  return healthy ? exitCodes.done : exitCodes.findings;
}
