import { setHandler } from '@temporalio/workflow';
import type { PauseState } from '../../domain/approvals/pause.ts';
import { validateResume } from '../../domain/approvals/validate-pause.ts';
import { now } from '../engine/run.ts';
import { brakeStateQuery, releaseSignal, releaseUpdate } from '../messages.ts';
import { type Receiver, refuse, registerMessage } from './receive-message.ts';
import { noVerifications } from './verify-signature.ts';

/** Registers the pause handlers before the first await, so that no message is lost. Returns the cancel handler. */
export function listenForResume(state: PauseState, publish: () => void): () => void {
  setHandler(brakeStateQuery, () => state, {
    description: 'Who paused recoveries, why and when, as JSON.',
  });
  const receiver: Receiver = { state, verifications: noVerifications(), publish, handleReset: () => {} };
  registerMessage(
    receiver,
    {
      what: 'resume',
      validate: (input) => validateResume(input, state, now()),
      mustSign: () => state.mode === 'signed',
      accept: ({ by, reason }, proof) => {
        state.phase = 'released';
        state.released = { by, reason, at: now(), ...(proof ? { proof } : {}) };
        publish();
        return `Resumed by ${by}: runs on ${state.cluster} continue where they stopped.`;
      },
    },
    [releaseUpdate, releaseSignal],
    'Resume recoveries of this cluster: {"by":"you","reason":"…"}. Must be signed if approvals are signed.',
  );
  return () =>
    refuse(
      receiver,
      'cancel',
      { by: 'cancel request' },
      {
        refused: 'NoName',
        sentence:
          'a cancel request does not identify its sender, so it cannot resume recoveries: send `release` or run `cpr resume`.',
      },
    );
}
