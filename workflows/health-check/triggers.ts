import { continueAsNew, setHandler, sleep } from '@temporalio/workflow';
import { calledAgainSignal, type HealthCheckInput } from '../messages.ts';

/** Alerts for one incident arrive close together, and one check covers them all. */
const debounceMs = 10_000;

/** `again`: another trigger arrived after this check started, so the check may have missed its cause. */
export function listenForTriggers({ calledBy }: HealthCheckInput): { again: boolean } {
  const triggers = { again: false };
  if (calledBy !== undefined)
    setHandler(calledAgainSignal, () => void (triggers.again = true), {
      description: 'Trigger this check again. Unless it starts a recovery, it rechecks the cluster.',
    });
  return triggers;
}

/** Continues as new, so that repeated triggers cannot fill the history. */
export async function recheckAfterDebounce(input: HealthCheckInput): Promise<never> {
  await sleep(debounceMs, { summary: 'Waiting for more alerts' });
  return continueAsNew<(input: HealthCheckInput) => Promise<unknown>>(input);
}
