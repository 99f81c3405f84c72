import { messageOf } from '../../../domain/text.ts';
import { resolveTemporalBinary } from '../../../worker/local-server/binary.ts';
import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { failure } from '../../failure.ts';
import { wrap } from '../../render/text.ts';
import { printResult } from '../../terminal/output.ts';
import { progressOf } from '../../terminal/show-progress.ts';

/** Implements `cpr rescue --prepare`, which downloads the Temporal server for later use. */
export async function prepareRescue(context: Context, hosts: string[]): Promise<ExitCode> {
  const { env, signal } = context.io;
  if (hosts.length > 0)
    throw failure('BadUsage', { what: '--prepare contacts no master.', next: 'Run `cpr rescue --prepare`.' });
  const temporal = await resolveTemporalBinary({ progress: progressOf(context), env, signal }).catch(
    (error: unknown) => {
      signal.throwIfAborted();
      throw failure('RescueFailed', { what: messageOf(error), cause: error });
    },
  );
  const text = () => wrap(`A rescue on this machine needs no download. It uses ${temporal}.`);
  await printResult(context, { data: { temporal }, text });
  return exitCodes.done;
}
