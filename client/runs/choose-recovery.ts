import { hasTimedOut, wasNotInspected } from '../../domain/cluster/cost.ts';
import { isCausedBy, isFixedBy } from '../../domain/diagnosis/causes/causes.ts';
import type { Finding } from '../../domain/diagnosis/finding.ts';
import { commandOf } from '../../domain/pages/next-steps.ts';
import type { RecoveryRequest } from '../../domain/run/run.ts';
import { chooseRunbook, findingsOn } from '../../domain/runbooks/choose-runbook.ts';
import { defaultRecovery, recoveries } from '../../domain/runbooks/index.ts';
import type { HealthCheckResult } from '../../workflows/messages.ts';
import { type CommandFailure, failure, isFailure } from '../failure.ts';

export interface ChosenRecovery extends Pick<RecoveryRequest, 'unrepairable'> {
  runbook: string;
  /** Set if the diagnosis names no runbook. */
  diagnosis?: HealthCheckResult;
}

/**
 * Chooses the runbook to start. A run starts even if no runbook applies, because scripts, the HTTP API and
 * notifications rely on its recorded refusal. Throws if the diagnosis failed, because a guess could give
 * advice for the wrong fault.
 */
export async function chooseRecovery(
  diagnosis: Promise<HealthCheckResult>,
  node?: string,
): Promise<ChosenRecovery> {
  const result = await diagnosis.catch((error: unknown) => {
    throw isFailure(error, 'TimedOut', 'RunFailed') ? notDiagnosed(error.message) : error;
  });
  const [first] = result.findings;
  if (first?.code === 'ApiUnreachable' && wasNotInspected(result)) throw notDiagnosed(first.sentence);
  if (hasTimedOut(result.cost)) throw notDiagnosed('It timed out, so its result is partial.');
  const { runbook } = chooseRunbook(result.findings, node) ?? {};
  return runbook?.command === 'recover' ? { runbook: runbook.name } : withoutRunbook(result, node);
}

function withoutRunbook(diagnosis: HealthCheckResult, node: string | undefined): ChosenRecovery {
  const findings = findingsOn(diagnosis.findings, node);
  const blocked = recoveries.find(({ name }) => findings.some((finding) => isFixedBy(name, finding)));
  if (blocked) return { runbook: blocked.name };
  const related = relatedRunbook(diagnosis, node);
  if (related) return { runbook: related, diagnosis };
  const fault = findings.find(({ severity }) => severity !== 'info');
  const cause = fault && (diagnosis.findings.find((one) => isCausedBy(fault, one)) ?? fault);
  return {
    runbook: defaultRecovery.name,
    diagnosis,
    ...(cause && { unrepairable: { cause: cause.sentence, next: nextStepFor(cause, diagnosis.cluster) } }),
  };
}

/**
 * Returns a runbook that can provide more information about the cause: it either waits until the fault is
 * confirmed, or explains why it refuses.
 */
export function relatedRunbook(diagnosis: HealthCheckResult, node: string | undefined): string | undefined {
  const findings = findingsOn(diagnosis.findings, node);
  // The last match has the widest scope: quorum loss explains more than a failed member does.
  return recoveries.findLast(({ proposal }) => proposal?.explainsRefusal?.({ ...diagnosis, findings }))?.name;
}

/** A cause can have a runbook that this request does not start: Cleanup, or one for another node. */
function nextStepFor({ code, fix, remedy }: Finding, cluster: string): string {
  if ('runbook' in remedy) return `Run \`${commandOf({ runbook: remedy.runbook, cluster })}\`.`;
  return `${fix ?? 'Repair it manually.'} Run \`cpr explain ${code}\` for instructions.`;
}

function notDiagnosed(why: string): CommandFailure {
  return failure('DiagnosisFailed', {
    what: `The diagnosis failed, so no runbook was started. ${why}`,
    next: 'Try again, or select a runbook with `--runbook`. If etcd has lost quorum, use EtcdQuorumRestore.',
  });
}
