import { setTimeout as sleep } from 'node:timers/promises';
import type { RunState } from '../../../../domain/run/run.ts';
import { stateQuery } from '../../../../workflows/messages.ts';
import type { Recovery } from '../../../temporal/support/recoveries.ts';
import type { SshShim } from './ssh-shim.ts';

/** Matches the fixture's result timeout, because a late breakpoint may come after a long wait for the kubelet. */
const WITHIN_MS = 480_000;

/** Waits until the run reaches the configured breakpoint. Throws if it finishes, blocks or times out first. */
export async function reached(
  trap: Pick<SshShim, 'sprung'>,
  recovery: Pick<Recovery, 'query'>,
): Promise<void> {
  const deadline = Date.now() + WITHIN_MS;
  let last: RunState | undefined;
  while (!trap.sprung()) {
    last = (await recovery.query(stateQuery).catch(() => undefined)) ?? last;
    const isOver = last?.outcome !== undefined || last?.blocked !== undefined || Date.now() > deadline;
    if (isOver && !trap.sprung())
      throw new Error(`the breakpoint was not reached: ${JSON.stringify(last?.timeline, null, 2)}`);
    await sleep(200);
  }
}
