import { listOf } from '../../../text.ts';
import { highestRevision, type Inspection, mastersWhere, ownDirectory } from '../inspection.ts';
import type { QuorumParameters } from '../plan/parameters.ts';
import { checkQuorumIsLost, signOfLife } from './quorum.ts';
import { checkUnlistedMembers } from './topology.ts';

/** Checks, immediately before the first member is stopped, that the cluster still matches the approved plan. */
export function checkBeforeFence(
  inspection: Inspection,
  { silent, off, lastSeen }: QuorumParameters,
): string | undefined {
  const [, found] = checkQuorumIsLost(inspection) ?? checkUnlistedMembers(inspection) ?? [];
  if (found !== undefined) return found;
  const changed = inspection.masters.map((master) => checkReachability(master, silent)).find(Boolean);
  if (changed !== undefined) return changed;
  const revision = highestRevision(inspection);
  if (revision > lastSeen.revision)
    return `a member is at revision ${revision}, but the plan recorded ${lastSeen.revision}`;
  return signOfLife(inspection, off);
}

function checkReachability(
  { name, seen }: Inspection['masters'][number],
  silent: string[],
): string | undefined {
  if (!seen.known) return silent.includes(name) ? undefined : seen.why;
  if (silent.includes(name)) return `${name} is reachable again and may have newer data`;
  const { probeError } = seen.value;
  return probeError && `etcd on ${name} cannot be asked whether it has a leader (${probeError})`;
}

/** The same check immediately before etcd is started. Also verifies that every fenced master is still fenced. */
export function checkBeforeStart(inspection: Inspection, params: QuorumParameters): string | undefined {
  const open = mastersWhere(
    inspection,
    (master) => params.fenced.includes(master.name) && (master.listening || ownDirectory(master)),
  );
  return (
    checkBeforeFence(inspection, params) ??
    (open.length > 0 ? `etcd is running or has data again on ${listOf(open)}` : undefined)
  );
}
