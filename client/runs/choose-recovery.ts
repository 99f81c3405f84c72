import { timedOut } from '../../domain/cluster/reading.ts';
import { isFixedBy } from '../../domain/diagnosis/causes.ts';
import { chooseRunbook, findingsOn } from '../../domain/runbooks/choose-runbook.ts';
import { recoveries } from '../../domain/runbooks/index.ts';
import type { HealthCheckResult } from '../../workflows/messages.ts';
import { type CommandFailure, failure, isFailure } from '../failure.ts';

/** A health check allows a minute for each of its three observations, and needs all three if etcd has lost quorum. */
export const DIAGNOSIS_MINUTES = 3;

/**
 * Chooses the runbook to start. If none fixes the findings, chooses the one whose refusal best explains why. Throws if
 * the diagnosis failed: a guess would hold the cluster lock and give advice for the wrong fault.
 */
export async function chooseRecovery(diagnosis: Promise<HealthCheckResult>, node?: string): Promise<string> {
  const result = await diagnosis.catch((error: unknown) => {
    throw isFailure(error, 'TimedOut', 'RunFailed') ? notDiagnosed(error.message) : error;
  });
  const [first] = result.findings;
  // Every worker version reports a failed observation this way.
  if (first?.code === 'ApiUnreachable' && result.cost.milliseconds === 0) throw notDiagnosed(first.sentence);
  if (result.cost.cutShort === timedOut) throw notDiagnosed('It timed out, so its result is partial.');
  const { runbook } = chooseRunbook(result.findings, node) ?? {};
  if (runbook?.command === 'recover') return runbook.name;
  const findings = findingsOn(result.findings, node);
  const blocked = recoveries.find(({ name }) => findings.some((finding) => isFixedBy(name, finding)));
  // The last match has the widest scope: quorum loss explains more than a failed member does.
  const explaining = recoveries.findLast(({ explainsRefusal }) => explainsRefusal?.({ ...result, findings }));
  return (blocked ?? explaining ?? recoveries[0]!).name;
}

function notDiagnosed(why: string): CommandFailure {
  return failure('DiagnosisFailed', {
    what: `The diagnosis failed, so no runbook was started. ${why}`,
    next: 'Try again, or select a runbook with `--runbook`. If etcd has lost quorum, use EtcdQuorumRestore.',
  });
}
