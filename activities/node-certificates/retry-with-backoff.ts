import { sleep } from '../../lib/wait.ts';
import { isFailure } from '../failure.ts';

const FIRST_PAUSE_MS = 1000;
const MAX_TRIES = 6;

/**
 * Retries a call to a busy API server with exponential backoff, starting at the delay it requests with a 429. Use only
 * for idempotent calls. Throws `ApiUnreachable` after the last try. `until`: the deadline for waiting, in ms.
 */
export async function retryWithBackoff<T>(
  signal: AbortSignal,
  call: () => Promise<T>,
  until = Infinity,
): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await call();
    } catch (error) {
      const pauseMs = FIRST_PAUSE_MS * 2 ** (tries - 1);
      const isLastTry = tries === MAX_TRIES || Date.now() + pauseMs > until;
      if (isLastTry || !isFailure(error, 'ApiUnreachable')) throw error;
      await sleep(pauseMs, signal);
    }
  }
}
