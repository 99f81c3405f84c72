import { type Check, good, warning } from '../../../domain/check.ts';
import { DEFAULT_POLL_LIMIT, pollsFor, RUNBOOK_POLLS } from '../../../worker/temporal/pollers.ts';
import type { ClusterChecks, TaskQueue } from '../../gateway.ts';
import { plural } from '../../render/text.ts';
import type { FleetListing } from './fleet-listing.ts';

/** The share of a limit at which there is still time to act. */
const WARN_AT = 0.8;

/** Keeps about one of a worker's two cores busy: see docs/performance.md. */
const CHECKS_PER_SECOND_AND_WORKER = 4;

/** Compares the whole fleet with the limits of Temporal and of the workers. */
export function checkCapacity({ queues, checks }: FleetListing, workers: number): Check[] {
  return [checkPolls(queues, workers), checkRate([...checks.values()], workers)];
}

function checkPolls(queues: readonly TaskQueue[], workers: number): Check {
  const name = 'polls';
  const polls = queues.reduce(
    (sum, queue) => sum + pollsFor(queue.clusters) * (queue.workers?.length ?? workers),
    RUNBOOK_POLLS * workers,
  );
  const sentence = `Open polls: ${polls}, of the ${DEFAULT_POLL_LIMIT} that Temporal allows by default`;
  const remedy =
    'Beyond the limit, tasks are delayed or time out. Set `defaults.taskQueue` in the inventory so that clusters share a queue, unless you raised the limit. See `cpr explain capacity`.';
  // Never a failure, because the server does not tell its actual limit.
  return polls >= WARN_AT * DEFAULT_POLL_LIMIT ? warning(name, sentence, remedy) : good(name, sentence);
}

function checkRate(checks: readonly ClusterChecks[], workers: number): Check {
  const name = 'checkRate';
  const intervals = checks.flatMap(
    ({ schedule }) => (schedule && !schedule.paused && schedule.everyMs) || [],
  );
  const perSecond = intervals.reduce((sum, everyMs) => sum + 1000 / everyMs, 0);
  const sentence = `Scheduled checks: ${Number((perSecond * 60).toFixed(1))} per minute, for ${plural(workers, 'worker')}`;
  // The others must keep up while one worker is down.
  if (perSecond <= CHECKS_PER_SECOND_AND_WORKER * Math.max(1, workers - 1)) return good(name, sentence);
  return warning(
    name,
    sentence,
    `Plan one worker with two cores for every ${CHECKS_PER_SECOND_AND_WORKER * 60} checks per minute, and one more as a spare. Add workers, or check less often: \`cpr schedule set --all --every 10m\`.`,
  );
}
