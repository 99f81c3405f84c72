import type { PauseReading, PauseRequest } from '../../domain/approvals/pause.ts';
import { addPauseOptions, type PauseCommandOptions } from '../approvals/options.ts';
import type { Context } from '../context.ts';
import type { Declare } from '../declare-command.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { failure, failureFrom } from '../failure.ts';
import type { Gateway } from '../gateway.ts';
import { requireKnown } from '../inventory/require-known.ts';
import { wrap } from '../render/text.ts';
import { withLocalTimes } from '../render/time.ts';
import { printResult } from '../terminal/output.ts';

export const declarePause: Declare = (parent) => {
  const command = parent
    .command('pause')
    .summary('Pause all recoveries of a cluster')
    .description(
      'Pause all recoveries of a cluster. A change that is in progress completes, then each run waits at its current step until `cpr resume`. Runs that start later also wait.\n\nThis command does not prompt and does not require a worker. You can still abort a paused recovery.',
    );
  addPauseOptions(command, 'Name to record for the pause')
    .examples(
      ["cpr pause prod-eu-1 --reason 'switch is being replaced'", 'Pause before the next change'],
      ["cpr pause --all --reason 'do not touch anything'", 'Pause recoveries of all clusters'],
    )
    .handle(async (context, cluster: string | undefined, options: PauseCommandOptions) => {
      const { pauseRequest } = await import('../approvals/pause-requests.ts');
      return setPaused(context, 'pause', cluster, options.all, async (gateway, each) =>
        pauseCluster(gateway, await pauseRequest(context, each, options)),
      );
    });
};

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
        const reading = await gateway.pauses.read(each);
        const row = { cluster: each, exitCode: exitCodes.done };
        if (reading.state === 'off') return { ...row, brake: 'was not on', sentence: 'nothing to resume' };
        requireOpen(each, reading);
        const sentence = await describeResumedRun(gateway, each);
        await gateway.pauses.resume(each, await resumeRequest(context, gateway, each, options));
        return { ...row, brake: 'released', sentence };
      });
    });
};

async function pauseCluster(gateway: Gateway, request: PauseRequest): Promise<PauseResult> {
  const { cluster } = request;
  const pause = await gateway.pauses.pause(request);
  const row = (sentence: string, exitCode: ExitCode): PauseResult => ({
    cluster,
    brake: pause,
    sentence,
    exitCode,
  });
  if (pause === 'on')
    return row(`no further changes until you run \`cpr resume ${cluster}\``, exitCodes.done);
  if (pause === 'unconfirmed') return row('runs wait until a worker confirms the pause', exitCodes.error);
  const reading = await gateway.pauses.read(cluster);
  if (reading.state !== 'on') return row('but they have since been resumed; pause again', exitCodes.error);
  const { since, by, reason } = reading.brake;
  return row(`since ${since}, by ${by}: ${reason}`, exitCodes.done);
}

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
  const name = state?.node === undefined ? run.runbook : `${run.runbook} on ${state.node}`;
  if (!state?.paused) return `${name} is open and was not paused`;
  const next = state.steps.find((step) => step.state === 'pending');
  const withStep = next ? ` with step ${next.id}` : '';
  return `${name} continues${withStep}. Run \`cpr watch ${cluster}\` to follow it`;
}

interface PauseResult {
  cluster: string;
  /** `on`, `on already`, `unconfirmed`, `released`, `was not on`, `failed`. */
  brake: string;
  sentence: string;
  exitCode: ExitCode;
}

async function setPaused(
  context: Context,
  command: 'pause' | 'resume',
  cluster: string | undefined,
  all: boolean | undefined,
  set: (gateway: Gateway, cluster: string) => Promise<PauseResult>,
): Promise<ExitCode> {
  const clusters = await selectClusters(context, command, cluster, all);
  const gateway = await context.connect();
  const rows: PauseResult[] = [];
  // Run sequentially: ssh-keygen may prompt for a passphrase or a key touch each time.
  for (const each of clusters) {
    const row = set(gateway, each);
    // A failure for one cluster must not prevent the others from being paused.
    rows.push(await (clusters.length === 1 ? row : row.catch((error: unknown) => failed(each, error))));
  }
  const text = () => rows.map((row) => renderRow(row, context.io.now())).join('\n');
  await printResult(context, { data: { clusters: rows }, text });
  return rows.find(({ exitCode }) => exitCode !== exitCodes.done)?.exitCode ?? exitCodes.done;
}

/** Omitting the cluster never selects all clusters: that requires `--all`. */
async function selectClusters(
  context: Context,
  command: 'pause' | 'resume',
  cluster: string | undefined,
  all = false,
): Promise<string[]> {
  if ((cluster === undefined) !== all) {
    throw failure('BadUsage', {
      what: all ? 'Specify a cluster or --all, not both.' : 'No cluster specified.',
      next: `Run \`cpr ${command} <cluster> --reason '…'\`, or \`cpr ${command} --all --reason '…'\` for all clusters in the inventory.`,
    });
  }
  if (cluster !== undefined) {
    await requireKnown(context, cluster);
    return [cluster];
  }
  const inventory = await context.inventory();
  const known = [...(inventory?.masters.keys() ?? [])];
  if (known.length > 0) return known;
  throw failure('BadUsage', {
    what: '--all requires an inventory, but none was found.',
    next: 'Select an inventory with --config, or specify a cluster.',
  });
}

function failed(cluster: string, error: unknown): PauseResult {
  const { code, text, exitCode } = failureFrom(error);
  if (code === 'Cancelled') throw error;
  return { cluster, brake: 'failed', sentence: text.what, exitCode };
}

/** Display text for the values of `brake`, which are part of the JSON output and cannot change. */
const stateLabels: Record<string, string> = {
  on: 'recoveries paused',
  'on already': 'recoveries already paused',
  unconfirmed: 'pause not yet confirmed',
  released: 'recoveries resumed',
  'was not on': 'not paused',
};

function renderRow({ cluster, brake, sentence }: PauseResult, now: number): string {
  const text = `${cluster}: ${stateLabels[brake] ?? brake}; ${withLocalTimes(sentence, now)}`;
  return wrap(text, '  ', undefined, '');
}
