import { CancellationScope, condition, uuid4 } from '@temporalio/workflow';
import { randomnessSeed } from '../temporal/seed.ts';
import { logEvent, now, type Run } from './run.ts';

export function wasReset(run: Run): boolean {
  return randomnessSeed() !== run.seed;
}

/**
 * `temporal workflow reset` replays a run up to a point and, by default, redelivers every later message. Those messages
 * refer to the old state, so a reset invalidates all approvals and renews every nonce. Called before validating any
 * message and before each action.
 */
export function handleReset(run: Run): void {
  if (!wasReset(run)) return;
  run.seed = randomnessSeed();
  const { state } = run;
  state.nonce = uuid4();
  // The reset point may precede actions that the run no longer has a record of.
  state.actedBefore = true;
  if (state.blocked) state.blocked.nonce = uuid4();
  if (state.gate) {
    const nonce = uuid4();
    for (const response of state.gate.votes) response.withdrawnAt ??= now();
    Object.assign(state.gate, { nonce, subject: { ...state.gate.subject, nonce }, votes: [] });
  }
  logEvent(
    run,
    'The run was reset: earlier approvals and commands are no longer valid, and no action is taken without new ones',
  );
}

/**
 * A run may stay blocked or busy for hours after a reset. If it detected the reset only on the next message, it would
 * always refuse that message, because the sender saw the old nonce.
 */
export async function watchForResets(run: Run): Promise<void> {
  await CancellationScope.nonCancellable(async () => {
    for (;;) {
      await condition(() => wasReset(run));
      handleReset(run);
    }
  });
}
