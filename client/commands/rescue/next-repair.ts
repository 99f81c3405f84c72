import { hasTimedOut } from '../../../domain/cluster/cost.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { headlineOf } from '../../../domain/diagnosis/finding.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import type { RecoveryRequest } from '../../../domain/run/run.ts';
import { chooseRunbook } from '../../../domain/runbooks/choose-runbook.ts';
import { formatDuration } from '../../../domain/text.ts';
import { raised } from '../../../lib/time-limits.ts';
import { poll } from '../../../lib/wait.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { exitCodes } from '../../exit-codes.ts';
import { diagnoseCluster } from '../../rescue/diagnose.ts';
import { relatedRunbook } from '../../runs/choose-recovery.ts';
import { viewOf } from '../../runs/run-view.ts';
import { showProgress } from '../../terminal/show-progress.ts';
import { exitCodeOf } from '../diagnose/diagnose.ts';
import { renderHealth } from '../diagnose/render.ts';
import { choicesOf } from '../recover/difference-options.ts';
import { replacementOf } from '../recover/replace-options.ts';
import { rebuildRunbook } from './options.ts';
import { type Rescue, show } from './rescue-context.ts';
import { diagnosisLimit } from './slow-masters.ts';

export interface Repair extends Pick<
  RecoveryRequest,
  'node' | 'restore' | 'replace' | 'differences' | 'breakGlass'
> {
  runbook: string;
  /** Identifies the finding to repair. Absent if the diagnosis did not choose the runbook. */
  fault?: string;
  /** The IDs of the configuration differences that the diagnosis identified as the cause. */
  blamed?: string[];
}

/**
 * How long to wait after a repair. Components that depend on the repaired one recover only after their own
 * backoff.
 */
const SETTLE_MS = 120_000;

/** Diagnoses the cluster, shows the result, and returns what to repair next. */
export async function findNextRepair(
  rescue: Rescue,
  mayBeSettling = rescue.runs.length > 0,
): Promise<Repair | undefined> {
  const { context, cluster, advice } = rescue;
  const { signal } = context.io;
  // A blank machine has nothing to diagnose, so a rebuild is the only repair. The caller then discovers the
  // masters again.
  if (cluster.session.backup) return rescue.runs.length === 0 ? { runbook: rebuildRunbook } : undefined;
  // This rescue holds the lock, so no other run is making changes.
  const open = known({ runs: [], leaseWatched: false }, 'the lock on the masters');
  const [timeoutMs, settleMs] = [diagnosisLimit(rescue.options.timeout), raised(SETTLE_MS)];
  const diagnosis = await showProgress(context, `Inspecting ${cluster.name}`, (report) =>
    poll(() => diagnoseCluster(cluster, { open, signal, timeoutMs }), {
      until: (result) => !(mayBeSettling || mayBeRestarting(result)) || isFinal(rescue, result),
      onWait: ({ findings: [first] }) => {
        const problem = first ? headlineOf(first) : 'incomplete checks';
        report(`Waiting up to ${formatDuration(settleMs)} for a change: ${problem}`);
      },
      everyMs: 5000,
      timeoutMs: settleMs,
      signal,
    }),
  );
  rescue.diagnosis = diagnosis;
  const repair = chooseRepair(rescue, diagnosis) ?? uncertainRepair(rescue, diagnosis);
  show(
    rescue,
    renderHealth(advice.inData(diagnosis), { ...viewOf(context), isRepairNext: repair !== undefined }),
  );
  return repair;
}

/**
 * Returns whether the diagnosis may become more specific soon. The cause of an etcd member's failure is
 * visible only after its third restart, and a failing probe only after a minute.
 */
function mayBeRestarting({ findings: [first], verdict, checks }: HealthCheckResult): boolean {
  const pods = checks?.find(({ name }) => name === 'static pods');
  if (first?.code === 'EtcdMemberUnhealthy' || first?.endsByItself) return true;
  return verdict === 'inconclusive' && pods?.status === 'unknown';
}

function isFinal(rescue: Rescue, result: HealthCheckResult): boolean {
  return isHealthy(result) || hasDeadMaster(rescue) || chooseRepair(rescue, result) !== undefined;
}

/**
 * Chooses a related runbook if the diagnosis selects none. As in `cpr recover`, the runbook's own inspection
 * may find more than the diagnosis did.
 */
function uncertainRepair(
  { options: { node }, runs }: Rescue,
  diagnosis: HealthCheckResult,
): Repair | undefined {
  const [first] = diagnosis.findings;
  // Ignore the manual fix for unreachable masters, because etcd may also have lost quorum.
  const hasManualFix = first?.fix !== undefined && first.code !== 'NodeUnreachable';
  if (runs.length > 0 || hasManualFix || isHealthy(diagnosis)) return undefined;
  const runbook = relatedRunbook(diagnosis, node);
  return runbook === undefined ? undefined : { runbook, ...(node && { node }) };
}

function hasDeadMaster({ cluster }: Rescue): boolean {
  return Object.keys(cluster.masters).some((name) => !cluster.session.responding().includes(name));
}

export function isHealthy(diagnosis: HealthCheckResult | undefined): boolean {
  return diagnosis !== undefined && exitCodeOf(diagnosis) === exitCodes.done;
}

/** The options that select a repair apply only to the first one. */
export function chooseRepair(
  { options, runs, attempted }: Pick<Rescue, 'options' | 'runs' | 'attempted'>,
  diagnosis: HealthCheckResult,
): Repair | undefined {
  const given = runs.length === 0 ? options : {};
  const repair: Repair | undefined =
    replacementOf(given) ??
    choicesOf(given) ??
    (given.runbook === undefined ? diagnosedRepair(diagnosis, given.node) : { runbook: given.runbook });
  // A repair that did not help would otherwise be proposed indefinitely.
  if (!repair || (repair.fault !== undefined && attempted.has(repair.fault))) return undefined;
  return {
    ...(given.node && { node: given.node }),
    ...repair,
    ...(options.breakGlass && { breakGlass: true }),
  };
}

function diagnosedRepair(diagnosis: HealthCheckResult, named: string | undefined): Repair | undefined {
  if (isHealthy(diagnosis) || hasTimedOut(diagnosis.cost)) return undefined;
  const choice = chooseRunbook(diagnosis.findings, named);
  if (!choice) return undefined;
  const { runbook, finding, node } = choice;
  const blamed = finding.differences?.blamed.map(({ id }) => id);
  const fault = JSON.stringify([
    runbook.name,
    finding.node,
    blamed ?? [finding.code, finding.misconfiguration],
  ]);
  return { runbook: runbook.name, fault, ...(blamed && { blamed }), ...ifDefined({ node }) };
}
