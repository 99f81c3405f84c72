import type { PauseReading } from '../../domain/approvals/pause.ts';
import { addPauseOptions, type PauseCommandOptions } from '../approvals/options.ts';
import { setPaused } from '../approvals/set-paused.ts';
import type { Declare } from '../declare-command.ts';
import { exitCodes } from '../exit-codes.ts';
import { failure } from '../failure.ts';
import type { Gateway } from '../gateway.ts';

export const declareResume: Declare = (parent) => {
  const command = parent
    .command('resume')
    .summary('Resume paused recoveries')
    .description(
      'Resume the paused recoveries of a cluster. Each run continues from the step where it was paused.\n\nA run that has not changed anything yet rechecks the cluster first, and requests approval again if its plan has changed.',
    );
  addPauseOptions(command, 'Name to record for resuming')
    .examples(
      [
        "cpr resume prod-eu-1 --reason 'switch is replaced'",
        'Resume recoveries and show which run continues',
      ],
      ["cpr resume --all --reason 'all clear'", 'Resume recoveries of all clusters'],
    )
    .handle(async (context, cluster: string | undefined, options: PauseCommandOptions) => {
      const { resumeRequest } = await import('../approvals/pause-requests.ts');
      return setPaused(context, 'resume', cluster, options.all, async (gateway, each) => {
        const reading = await gateway.brake.read(each);
        const row = { cluster: each, exitCode: exitCodes.done };
        if (reading.state === 'off') return { ...row, brake: 'was not on', sentence: 'nothing to resume' };
        requireOpen(each, reading);
        const sentence = await describeResumedRun(gateway, each);
        await gateway.brake.resume(each, await resumeRequest(context, gateway, each, options));
        return { ...row, brake: 'released', sentence };
      });
    });
};

/** A terminated or canceled pause workflow leaves the cluster paused, with no workflow to accept the resume request. */
function requireOpen(cluster: string, reading: PauseReading): void {
  if (reading.state !== 'on' || reading.ended === undefined) return;
  throw failure('BrakeEnded', {
    what: `Cannot resume ${cluster}: its pause workflow was ${reading.ended}. Recoveries are still paused, but no workflow is running to accept the request.`,
    where: `brake/${cluster}, paused by ${reading.brake.by}: ${reading.brake.reason}`,
    next: `Pause again, then resume: run \`cpr pause ${cluster} --reason '…'\`, then \`cpr resume ${cluster} --reason '…'\`.`,
  });
}

async function describeResumedRun(gateway: Gateway, cluster: string): Promise<string> {
  const run = await gateway.newestRun(cluster);
  if (run?.status !== 'RUNNING') return 'no run is open';
  const state = await gateway.state(run).catch(() => undefined);
  const name = `${run.runbook}${state?.node === undefined ? '' : ` on ${state.node}`}`;
  if (!state?.paused) return `${name} is open and was not paused`;
  const next = state.steps.find((step) => step.state === 'pending');
  return `${name} continues${next ? ` with step ${next.id}` : ''}. Run \`cpr watch ${cluster}\` to follow it`;
}
