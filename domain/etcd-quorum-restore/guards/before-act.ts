import { listOf } from '../../text.ts';
import type { QuorumPins } from '../plan/pins.ts';
import { highestRevision, ownDirectory, reachedIn, type Survey } from '../survey.ts';
import { quorumObjection, signOfLife } from './quorum.ts';

/** Checks, immediately before the first member is stopped, that the cluster still matches the approved plan. */
export function objectionToFence(survey: Survey, { silent, off, lastSeen }: QuorumPins): string | undefined {
  const [, found] = quorumObjection(survey) ?? [];
  if (found !== undefined) return found;
  for (const { name, seen } of survey.masters) {
    if (seen.known && silent.includes(name)) return `${name} is reachable again and may have newer data`;
    if (!seen.known && !silent.includes(name)) return seen.why;
  }
  const revision = highestRevision(survey);
  if (revision > lastSeen.revision)
    return `a member is at revision ${revision}, but the plan recorded ${lastSeen.revision}`;
  return signOfLife(survey, off);
}

/** The same check immediately before etcd is started. Also verifies that every fenced master is still fenced. */
export function objectionToStart(survey: Survey, pins: QuorumPins): string | undefined {
  const open = reachedIn(survey)
    .filter((master) => pins.fenced.includes(master.name) && (master.listening || ownDirectory(master)))
    .map(({ name }) => name);
  return (
    objectionToFence(survey, pins) ??
    (open.length > 0 ? `etcd is running or has data again on ${listOf(open)}` : undefined)
  );
}
