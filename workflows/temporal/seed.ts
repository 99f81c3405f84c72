import { getActivator } from '@temporalio/workflow/lib/global-attributes';

/**
 * A reset gives the run a new seed at the reset point. This is the only way for a workflow to detect a reset, since
 * earlier events, including approvals, are replayed. Not a public SDK API; test/temporal/engine/resets.test.ts covers it
 * with real resets.
 */
export function randomnessSeed(): string {
  return getActivator().randomnessSeed.join(' ');
}
