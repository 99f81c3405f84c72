import { messageOf } from '../../../domain/text.ts';
import type { Io } from '../../context.ts';
import { CommandFailure, failure } from '../../failure.ts';
import { cancelled } from '../../terminal/interruptible.ts';

/** The only way into lab/, so that commands that use no lab do not load it. */
export function loadLab() {
  // oxlint-disable-next-line no-restricted-imports
  return import('../../../lab/cli.ts');
}

/** Fails fast if this machine cannot run a lab. */
export async function requireLabSupport(code: 'LabFailed' | 'DemoFailed'): Promise<void> {
  const { thisMachine, unsupportedHostReason } = await loadLab();
  const what = unsupportedHostReason(thisMachine());
  if (what === undefined) return;
  throw failure(code, {
    what,
    next: 'Run `cpr demo --simulated` to use a simulated control plane (macOS or Linux, no root, about a minute).',
  });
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
