import type { Context } from '../../context.ts';
import { failure } from '../../failure.ts';
import { needsChange, type Step } from '../../setup/step.ts';
import { cancelled } from '../../terminal/interruptible.ts';
import { printNote } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-progress.ts';

/** Prompts once for all changes. Without a terminal, `--yes` is required. */
export async function confirm(context: Context, question: string, yes: boolean | undefined): Promise<void> {
  if (yes) return;
  if (!context.io.interactive) {
    throw failure('ConfirmationNeeded', {
      what: 'Cannot prompt for confirmation without a terminal.',
      next: 'Review the changes with --dry-run, then add --yes.',
    });
  }
  const answer = (await context.io.ask(`${question} [y/N] `, context.io.signal))?.trim() ?? '';
  if (!/^y(es)?$/i.test(answer)) throw cancelled('Nothing was changed.');
}

/** Applies the steps in order. Each is idempotent, so running the command again continues after an interruption. */
export async function applySteps(context: Context, steps: readonly Step[]): Promise<void> {
  const { signal } = context.io;
  for (const step of steps.filter(needsChange)) {
    let progress = '';
    const apply = async () => {
      signal.throwIfAborted();
      await step.apply((text) => (progress = `: ${text}`));
    };
    await showWaiting(context, () => `${step.change} ${step.what}${progress}`, apply).catch(
      (error: unknown) => {
        if (!signal.aborted) throw error;
        throw cancelled(
          'Interrupted. No step was left partially applied.',
          'Run the same command again to continue.',
        );
      },
    );
    printNote(context, `${pastTense[step.change]} ${step.what}`);
  }
}

const pastTense: Record<Step['change'], string> = {
  create: 'Created',
  change: 'Changed',
  remove: 'Removed',
  start: 'Started',
  restart: 'Restarted',
  'already so': '',
  'left out': '',
};
