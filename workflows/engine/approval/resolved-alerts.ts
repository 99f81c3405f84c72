import { setHandler } from '@temporalio/workflow';
import { excerpt, shortListOf } from '../../../domain/text.ts';
import { alertsResolvedSignal } from '../../messages.ts';
import { logEvent, type Run } from '../run.ts';

/** Minimum interval between signal-triggered rechecks. The run also rechecks periodically. */
const pauseMs = 60_000;
const maxLoggedAlerts = 50;

/**
 * Resolved alerts do not show that the cluster is healthy, but they justify a recheck. A run waiting for approval
 * rechecks immediately and ends if the fault has cleared. Anyone may send this signal, because it does nothing else.
 */
export function listenForResolvedAlerts(run: Run): void {
  const logged = new Set<string>();
  let next = 0;
  setHandler(
    alertsResolvedSignal,
    (input) => {
      const sent: unknown[] = Array.isArray(input) ? input.slice(0, maxLoggedAlerts) : [];
      const names = [...new Set(sent.map((name) => excerpt(name)))].filter((name) => !logged.has(name));
      if (names.length > 0 && logged.size < maxLoggedAlerts) {
        for (const name of names) logged.add(name);
        logEvent(
          run,
          `Monitoring reports that ${shortListOf(names)} ${names.length === 1 ? 'is' : 'are'} resolved`,
        );
      }
      if (run.state.phase !== 'waiting-for-approval' || Date.now() < next) return;
      next = Date.now() + pauseMs;
      run.recheckNow = true;
    },
    {
      description:
        'Report resolved alerts: ["etcdMembersDown"]. A run that is waiting for approval then rechecks the cluster.',
    },
  );
}
