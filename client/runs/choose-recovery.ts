import { chooseRunbook, findingsOn } from '../../domain/choose-runbook.ts';
import { isMendedBy } from '../../domain/diagnosis/causes.ts';
import { recoveries } from '../../domain/runbooks.ts';
import type { HealthCheckResult } from '../../workflows/messages.ts';
import { CommandFailure, failure } from '../failure.ts';

/** A health check has a minute for each of its three observations, and makes them all where etcd has lost its quorum. */
export const DIAGNOSIS_MINUTES = 3;

/**
 * The recovery to start. If none repairs what was found, it is the one that can best explain why, by refusing. Throws if the
 * diagnosis failed: a guess would hold the cluster's lock, and give advice for another fault.
 */
export async function chooseRecovery(diagnosis: Promise<HealthCheckResult>, node?: string): Promise<string> {
  const result = await diagnosis.catch((error: unknown) => {
    throw error instanceof CommandFailure && ['TimedOut', 'RunFailed'].includes(error.code)
      ? notDiagnosed(error.message)
      : error;
  });
  const [first] = result.findings;
  // This is how every version of the worker reports an observation that failed.
  if (first?.code === 'ApiUnreachable' && result.cost.milliseconds === 0) throw notDiagnosed(first.sentence);
  const { runbook } = chooseRunbook(result.findings, node) ?? {};
  if (runbook?.command === 'recover') return runbook.name;
  const findings = findingsOn(result.findings, node);
  const blocked = recoveries.find(({ name }) => findings.some((finding) => isMendedBy(name, finding)));
  // The last one has the widest scope: a lost quorum explains more than a failed member does.
  const explaining = recoveries.findLast(({ explains }) => explains?.({ ...result, findings }));
  return (blocked ?? explaining ?? recoveries[0]!).name;
}

function notDiagnosed(why: string): CommandFailure {
  return failure('DiagnosisFailed', {
    what: `The diagnosis failed, so no runbook was started. ${why}`,
    next: 'Try again, or name a runbook with `--runbook`. If etcd has lost its quorum, that is EtcdQuorumRestore.',
  });
}
