import { runbooks } from '../../../domain/runbooks/index.ts';
import { asSentence } from '../../../domain/text.ts';
import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { connectFor } from '../../inventory/require-known.ts';
import { joinNonEmpty, PAGE_WIDTH, wrap } from '../../render/text.ts';
import { printResult } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-progress.ts';

const WORKER_TIMEOUT_MS = 20_000;

export async function listRunbooks(context: Context, cluster: string | undefined): Promise<ExitCode> {
  const builtIn = runbooks.map(({ name, purpose }) => ({ name, purpose: asSentence(purpose) }));
  const custom = cluster === undefined ? undefined : await readCustom(context, cluster);
  const indent = ' '.repeat(Math.max(...builtIn.map(({ name }) => name.length)) + 2);
  await printResult(context, {
    data: { builtIn, ...(custom && { custom: custom.names, errors: custom.errors }) },
    text: () =>
      joinNonEmpty(
        [
          builtIn
            .map(({ name, purpose }) => wrap(purpose, indent, PAGE_WIDTH, name.padEnd(indent.length)))
            .join('\n'),
          custom ? wrap(`Custom runbooks of ${cluster}: ${custom.names.join(', ') || 'none'}.`) : '',
          ...(custom?.errors ?? []).map((error) => wrap(`On the worker, ${error}.`)),
          'For the steps and limits of a built-in runbook, run `cpr explain <runbook>`.',
        ],
        '\n\n',
      ),
  });
  return custom && custom.errors.length > 0 ? exitCodes.findings : exitCodes.done;
}

async function readCustom(context: Context, cluster: string) {
  const gateway = await connectFor(context, cluster);
  return showWaiting(context, `Asking the worker of ${cluster}`, () =>
    gateway.customRunbooks(cluster, { timeoutMs: WORKER_TIMEOUT_MS, signal: context.io.signal }),
  );
}
