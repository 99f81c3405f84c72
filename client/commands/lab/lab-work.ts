import { messageOf } from '../../../domain/text.ts';
import type { Lab } from '../../../lab/lab.ts';
import type { Io } from '../../context.ts';
import { CommandFailure, failure } from '../../failure.ts';
import { knownNames } from '../../render/known-names.ts';
import { cancelled } from '../../terminal/interruptible.ts';

/**
 * Loads lab/ on demand. All imports of lab/ go through this function, so that other commands do not load it.
 */
export function loadLab() {
  // oxlint-disable-next-line no-restricted-imports -- every other file must come through here.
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

export async function requireLab(): Promise<Lab> {
  const { openLab } = await loadLab();
  const lab = await openLab();
  if (lab) return lab;
  throw failure('NoLab', {
    what: 'No lab is running on this machine.',
    next: 'Run `cpr lab up` to start one.',
  });
}

export function requireNode({ masters, workers }: Pick<Lab, 'masters' | 'workers'>, node: string): void {
  const nodes = [...masters, ...workers];
  if (nodes.includes(node)) return;
  throw failure('UnknownNode', {
    what: `The lab has no node ${node}.`,
    next: knownNames('nodes', node, nodes),
  });
}
