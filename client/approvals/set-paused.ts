import type { Context } from '../context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { failure, failureFrom } from '../failure.ts';
import type { Gateway } from '../gateway.ts';
import { requireKnown } from '../inventory/require-known.ts';
import { wrap } from '../render/text.ts';
import { withLocalTimes } from '../render/time.ts';
import { printResult } from '../terminal/output.ts';

export interface PauseResult {
  cluster: string;
  /** `on`, `on already`, `unconfirmed`, `released`, `was not on`, `failed`. */
  brake: string;
  sentence: string;
  exitCode: ExitCode;
}

export async function setPaused(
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
