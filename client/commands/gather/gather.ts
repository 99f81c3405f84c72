import { type Declare, durationOption } from '../../declare-command.ts';
import { failure } from '../../failure.ts';
import { connectFor } from '../../inventory/require-known.ts';
import type { GatheredObservation } from '../../must-gather/gathered-observation.ts';
import { labeled } from '../../render/text.ts';
import { printResult, styleOf } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-progress.ts';

interface Options {
  check?: string;
  out?: string;
  timeout: number;
}

export const declareGather: Declare = (parent) => {
  parent
    .command('gather')
    .summary('Save diagnostics to a file')
    .description(
      'Inspect a cluster and save the results in must-gather format, to attach to a ticket or share with someone who has no cluster access.\n\nThe output contains no secrets, but does include names, addresses and operator messages. This command does not change the cluster and never overwrites a file.',
    )
    .argument('<cluster>', 'Cluster name from the inventory')
    .option(
      '--out <path>',
      'New .tar.gz file or directory to write (default: must-gather-<cluster>-<time>.tar.gz)',
    )
    .option(
      '--check <workflow-id>',
      'Save the data from an earlier health check instead of inspecting the cluster',
    )
    .addOption(durationOption('--timeout <duration>', 'Maximum time to wait', '60s'))
    .examples(
      ['cpr gather prod-eu-1', 'Save the current state of a cluster'],
      [
        'cpr gather prod-eu-1 --check diagnose/prod-eu-1/3f9a0b12',
        'Save the state recorded by an earlier health check',
      ],
    )
    .handle(async (context, cluster: string, { check, out, timeout }: Options) => {
      const gateway = await connectFor(context, cluster);
      const gathered = await showWaiting(context, `Inspecting ${cluster}`, () =>
        gateway.gather(cluster, { check, timeoutMs: timeout, signal: context.io.signal }),
      );
      const { at } = gathered.observation;
      const path = out ?? `must-gather-${cluster}-${at.slice(0, 19).replaceAll(/[-:]/g, '')}Z.tar.gz`;
      await write(path, gathered);
      const next = `cpr diagnose ${path.includes('/') ? path : `./${path}`}`;
      await printResult(context, {
        data: { cluster, at, path },
        text: () =>
          [
            `Saved to ${path}`,
            '',
            labeled(
              'Next',
              'Attach the output to the ticket. To diagnose it on any machine, run:',
              styleOf(context),
              [next],
            ),
          ].join('\n'),
      });
    });
};

async function write(path: string, gathered: GatheredObservation): Promise<void> {
  const { writeMustGather } = await import('../../must-gather/write/write.ts');
  try {
    await writeMustGather(gathered, path);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    throw failure('NotWritten', {
      what:
        code === 'EEXIST'
          ? `${path} already exists and was not overwritten.`
          : `Cannot write ${path}: ${message.replace(/^\w+: |, \w+ '.*$/g, '')}.`,
      next: 'Choose a different path with --out.',
      cause: error,
    });
  }
}
