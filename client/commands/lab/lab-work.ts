import { messageOf } from '../../../lab/host/message.ts';
import { type Progress, silentProgress, terminalProgress } from '../../../lab/host/progress.ts';
import { thisMachine, unsupportedHostReason } from '../../../lab/host/requirements.ts';
import type { Context, Io } from '../../context.ts';
import { CommandFailure, failure } from '../../failure.ts';
import { cancelled } from '../../terminal/interruptible.ts';
import { isText } from '../../terminal/output.ts';

/** Fails fast if this machine cannot run a lab. */
export function requireLabSupport(code: 'LabFailed' | 'DemoFailed'): void {
  const what = unsupportedHostReason(thisMachine());
  if (what === undefined) return;
  throw failure(code, {
    what,
    next: 'Run `cpr demo --simulated` to use a simulated control plane (macOS or Linux, no root, about a minute).',
  });
}

/** Reports progress on stderr, unless the output is JSON or YAML. */
export function progressOf(context: Context): Progress {
  return isText(context) ? terminalProgress() : silentProgress();
}

/** Lab errors have user-facing messages, so they are reported as command failures, not as bugs. */
export async function asLabFailure<T>({ signal }: Io, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof CommandFailure) throw error;
    if (signal.aborted) throw cancelled('Canceled.', 'Run `cpr lab down` to remove the rest of the lab.');
    throw failure('LabFailed', {
      what: messageOf(error),
      where: 'the lab on this machine',
      next: 'Run `cpr lab up` to clean up and try again, or `cpr lab down` to remove everything.',
      cause: error,
    });
  }
}
