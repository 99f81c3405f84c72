import { listOf } from '../../text.ts';
import type { QuorumPins } from '../plan/pins.ts';
import { highestRevision, ownDirectory, reachedIn, type Survey } from '../survey.ts';
import { quorumObjection, signOfLife } from './quorum.ts';

/** Asked directly before the first member is stopped: is all still as it was approved? */
export function objectionToFence(survey: Survey, { silent, off, lastSeen }: QuorumPins): string | undefined {
  const [, found] = quorumObjection(survey) ?? [];
  if (found !== undefined) return found;
  for (const { name, seen } of survey.masters) {
    if (seen.known && silent.includes(name)) return `${name} answers again, and may have newer data`;
    if (!seen.known && !silent.includes(name)) return seen.why;
  }
  const revision = highestRevision(survey);
  if (revision > lastSeen.revision)
    return `a member has revision ${revision}, and the plan knew of ${lastSeen.revision}`;
  return signOfLife(survey, off);
}

/** The same directly before etcd is started; and each fence must hold, seen on its master. */
export function objectionToStart(survey: Survey, pins: QuorumPins): string | undefined {
  const open = reachedIn(survey)
    .filter((master) => pins.fenced.includes(master.name) && (master.listening || ownDirectory(master)))
    .map(({ name }) => name);
  return (
    objectionToFence(survey, pins) ??
    (open.length > 0 ? `etcd runs or has data again on ${listOf(open)}` : undefined)
  );
}
