import { wasNotInspected } from '../cluster/cost.ts';
import { isCause, isCausedBy } from '../diagnosis/causes/causes.ts';
import { describeDuringRun } from '../diagnosis/during-run.ts';
import { type Finding, headlineOf } from '../diagnosis/finding.ts';
import { apiOutageOf } from '../diagnosis/outage.ts';
import type { HealthVerdict } from '../diagnosis/overview/checks.ts';
import { ifDefined } from '../if-defined.ts';
import { plain } from '../pages/markdown.ts';
import { chooseRunbook } from '../runbooks/choose-runbook.ts';

/** A root cause that is critical or has a critical effect. With `isWarning`, it is a warning that a runbook repairs. */
export interface Fault {
  code: string;
  node?: string;
  headline: string;
  /** The runbook that repairs it. */
  runbook?: string;
  /** The entry represents all of the warnings that its runbook repairs. */
  isWarning?: true;
  details?: string[];
  /** The outage that it causes, such as "API down". Empty if there is none. */
  outage?: string;
}

/** What the `Incident` workflow needs to know about a health check. */
export interface CheckSummary {
  /** When the check started, by Temporal's clock. */
  at: string;
  /** `recheck`: started by the `Incident` workflow. */
  source: 'schedule' | 'trigger' | 'recheck';
  faults: Fault[];
  /** One for each runbook that has only warnings to repair. */
  warnings?: Fault[];
  /** The keys of the faults and of their critical effects. */
  critical: string[];
  /** The runbooks that repair a finding of any severity. */
  runbooks: string[];
  /** `worker`: the observation itself failed. `evidence`: too little could be read for a verdict. */
  missing?: 'worker' | 'cluster' | 'api' | 'evidence';
  unreachableNodes: string[];
  /** The open recovery. `changing`: it may have been changing the cluster during the check. */
  run?: { id: string; runbook: string; changing: boolean };
}

interface CheckResult {
  findings: Finding[];
  verdict?: HealthVerdict['verdict'];
  notProposed?: string;
  duringRun?: string;
  recovery?: { custom?: { runbook: string; findings: string[] } };
  cost: { milliseconds: number };
}

export function summarizeCheck(
  result: CheckResult,
  at: string,
  source: CheckSummary['source'],
): CheckSummary {
  const { findings } = result;
  const critical = findings.filter(({ severity }) => severity === 'critical');
  const causes = criticalCauses(findings);
  const missing = missingIn(result);
  return {
    at,
    source,
    faults: causes.map((finding) => faultOf(finding, result)),
    warnings: warningsIn(findings).map((one) => Object.assign(faultOf(one, result), { isWarning: true })),
    critical: [...new Set([...causes, ...critical].map(keyOf))],
    runbooks: [...new Set(findings.flatMap((one) => runbookOf(one) ?? []))],
    ...(missing && { missing }),
    unreachableNodes: findings.flatMap(({ code, node }) => (code === 'NodeUnreachable' && node) || []),
  };
}

function criticalCauses(findings: Finding[]): Finding[] {
  const critical = findings.filter(({ severity }) => severity === 'critical');
  return findings.filter(
    (one) => isCause(one) && critical.some((other) => other === one || isCausedBy(other, one)),
  );
}

/** Whether none of the findings that the runbook repairs is critical or has a critical effect. */
export function repairsOnlyWarnings(runbook: string, findings: Finding[]): boolean {
  const repaired = findings.filter((one) => runbookOf(one) === runbook);
  return areOnlyWarnings(repaired, findings);
}

/** A warning counts as critical if it is the cause of a critical finding among `all`. */
export function areOnlyWarnings(some: Finding[], all: Finding[]): boolean {
  const causes = criticalCauses(all);
  return !some.some((one) => one.severity === 'critical' || causes.includes(one));
}

function warningsIn(findings: Finding[]): Finding[] {
  return [...Map.groupBy(findings, runbookOf)].flatMap(([runbook, [first]]) =>
    first && runbook !== undefined && repairsOnlyWarnings(runbook, findings) ? first : [],
  );
}

function runbookOf({ remedy }: Finding): string | undefined {
  return 'runbook' in remedy ? remedy.runbook : undefined;
}

/** Identifies a finding from one check to the next. Its text may change, for example with a restart count. */
export function keyOf({ code, node, isWarning, runbook }: Omit<Fault, 'headline'>): string {
  if (isWarning) return `warning/${runbook}`;
  return node === undefined ? code : `${code}/${node}`;
}

/** Equal for two checks if the second has nothing new to report. */
export function fingerprintOf(check: CheckSummary): string {
  const { at: _, faults, warnings = [], ...rest } = check;
  return JSON.stringify([faults.map(keyOf), warnings.map(keyOf), rest]);
}

/** Whether the check would have found this fault. If not, its absence does not mean that it has cleared. */
export function couldSee({ missing, unreachableNodes }: CheckSummary, { code, node }: Fault): boolean {
  if (missing === 'worker' || missing === 'cluster') return false;
  if (code === 'ClusterUnreachable') return true;
  if (missing !== undefined) return false;
  return code === 'NodeUnreachable' || node === undefined || !unreachableNodes.includes(node);
}

function missingIn({ findings, verdict, cost }: CheckResult): CheckSummary['missing'] {
  const has = (wanted: Finding['code']) => findings.some(({ code }) => code === wanted);
  if (has('ClusterUnreachable')) return 'cluster';
  if (has('ApiUnreachable')) return wasNotInspected({ cost }) && findings.length === 1 ? 'worker' : 'api';
  return verdict === 'inconclusive' ? 'evidence' : undefined;
}

function faultOf(finding: Finding, result: CheckResult): Fault {
  const { code, node, sentence, errors = [], remedy } = finding;
  const details = [sentence, errors[0]?.fact ?? '', whyNoRecovery(finding, result)];
  return {
    code,
    ...ifDefined({ node }),
    headline: missingIn(result) === 'worker' ? 'its health check fails' : plain(headlineOf(finding), 300),
    ...('runbook' in remedy && { runbook: remedy.runbook }),
    outage:
      apiOutageOf({
        findings: result.findings.filter((one) => one === finding || isCausedBy(one, finding)),
      }) ?? '',
    details: details.map((detail) => plain(detail, 600)),
  };
}

function whyNoRecovery({ code, remedy }: Finding, result: CheckResult): string {
  const { findings, notProposed, duringRun, recovery: { custom } = {} } = result;
  if (duringRun !== undefined) return describeDuringRun(duringRun);
  if (custom?.findings.includes(code))
    return `${custom.runbook} is waiting for approval to repair this fault.`;
  if (!('runbook' in remedy)) return 'No runbook repairs this fault.';
  if (notProposed !== undefined && chooseRunbook(findings)?.runbook.name === remedy.runbook)
    return `${remedy.runbook} was not started: ${notProposed}`;
  return `${remedy.runbook} repairs this fault.`;
}
