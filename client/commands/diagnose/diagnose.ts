import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { type Declare, durationOption, examples } from '../../declare-command.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { connectFor } from '../../inventory/require-known.ts';
import { DIAGNOSIS_MINUTES } from '../../runs/choose-recovery.ts';
import { viewOf } from '../../runs/run-view.ts';
import { printResult } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-waiting.ts';
import type { MustGatherResult } from './must-gather.ts';

export const declareDiagnose: Declare = (parent, withContext) => {
  parent
    .command('diagnose')
    .summary('find out what is wrong, and which runbook fixes it')
    .description(
      'Looks at a cluster once, through its worker, and shows what is wrong, how we know, and which runbook fixes it or why none does. Changes nothing. A must-gather is read by the same rules, without Temporal and without the cluster.',
    )
    .argument('<cluster>', 'cluster of the inventory; or a must-gather: a directory, .tar or .tar.gz')
    .addOption(durationOption('--timeout <duration>', 'give up after this time', `${DIAGNOSIS_MINUTES}m`))
    .addHelpText(
      'after',
      examples(
        ['cpr diagnose prod-eu-1', 'takes seconds; exit code 3 if something is wrong'],
        ['cpr diagnose prod-eu-1 -o wide', 'with the source of every fact'],
        ['cpr diagnose prod-eu-1 -o json', 'for a program'],
        ['cpr diagnose ./must-gather.tar.gz', 'what was wrong when it was gathered'],
      ),
    )
    .action(
      withContext(async (context, cluster: string, { timeout }: { timeout: number }) => {
        if (isPath(cluster)) {
          const { diagnoseMustGather, renderMustGather } = await import('./must-gather.ts');
          const seen = await diagnoseMustGather(context, cluster);
          await printResult(context, { data: seen, text: () => renderMustGather(seen, viewOf(context)) });
          return exitCodeOf(seen);
        }
        const gateway = await connectFor(context, cluster);
        const result = await showWaiting(context, `Looking at ${cluster}`, () =>
          gateway.diagnose(cluster, { timeoutMs: timeout, signal: context.io.signal }),
        );
        const { renderHealth } = await import('./render.ts');
        await printResult(context, { data: result, text: () => renderHealth(result, viewOf(context)) });
        return exitCodeOf(result);
      }),
    );
};

/** A cluster's name is never written so. `oc` calls its directories `must-gather.local.…`. */
function isPath(target: string): boolean {
  return target.includes('/') || /^\.\.?$|^must-gather\b|\.(tar|tgz|tar\.\w+|zip)$/i.test(target);
}

/** A note is not a finding: nobody should delete what is kept on purpose just to get exit code 0. */
function exitCodeOf({
  findings,
  healthy,
  mustGather,
}: HealthCheckResult & Partial<MustGatherResult>): ExitCode {
  if (findings.some(({ severity }) => severity !== 'info')) return exitCodes.findings;
  // What could not be read may be what is wrong.
  if (mustGather && mustGather.damage.length > 0) return exitCodes.error;
  return healthy ? exitCodes.done : exitCodes.findings;
}
