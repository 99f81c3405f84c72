import { messageOf } from '../../../domain/text.ts';
import { silentProgress } from '../../../lib/progress.ts';
import {
  findOrDownloadTemporalBinary,
  findTemporalBinary,
  OFFLINE_ADVICE,
} from '../../../worker/local-server/binary.ts';
import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { failure } from '../../failure.ts';
import { wrap, wrapKeepingCode } from '../../render/text.ts';
import { printNote, printResult } from '../../terminal/output.ts';
import { progressOf } from '../../terminal/show-progress.ts';

/** Implements `cpr rescue --prepare`, which downloads the Temporal server for later use. */
export async function prepareRescue(context: Context, hosts: string[]): Promise<ExitCode> {
  const { env, signal } = context.io;
  if (hosts.length > 0)
    throw failure('BadUsage', { what: '--prepare contacts no master.', next: 'Run `cpr rescue --prepare`.' });
  const temporal = await findOrDownloadTemporalBinary({ progress: progressOf(context), env, signal }).catch(
    (error: unknown) => {
      signal.throwIfAborted();
      throw failure('RescueFailed', { what: messageOf(error), cause: error });
    },
  );
  const text = () => wrap(`A rescue on this machine needs no download. It uses ${temporal}.`);
  await printResult(context, { data: { temporal }, text });
  return exitCodes.done;
}

/** Only warns, because a diagnosis is useful without Temporal. The user can fetch it while the diagnosis runs. */
export async function warnIfTemporalIsMissing(context: Context): Promise<void> {
  const { env, signal } = context.io;
  const missing = `The temporal command is not installed. A diagnosis does not need it, but a repair will have to download it. ${OFFLINE_ADVICE}`;
  const warning = await findTemporalBinary({ progress: silentProgress(), env, signal }).then(
    (binary) => (binary === undefined ? missing : undefined),
    (error: unknown) => `A repair will not be able to start. ${messageOf(error)}`,
  );
  signal.throwIfAborted();
  if (warning) printNote(context, `${wrapKeepingCode(warning)}\n`);
}
