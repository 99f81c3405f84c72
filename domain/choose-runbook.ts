import { isMendedBy } from './diagnosis/causes.ts';
import type { Finding } from './diagnosis/finding.ts';
import type { Runbook } from './run/runbook.ts';
import { runbooks } from './runbooks.ts';

export interface Choice {
  runbook: Runbook;
  /** The first finding that it repairs. */
  finding: Finding;
  /** Absent: there is none, or more than one; the runbook's decision says what that means. */
  node?: string;
}

/**
 * The runbook to run next. `cpr diagnose`, `cpr recover`, the HTTP API, the health check and a run that ends all choose here, so
 * they cannot contradict each other. With `named`, faults of other nodes are left out.
 */
export function chooseRunbook(findings: Finding[], named?: string): Choice | undefined {
  const relevant = findingsOn(findings, named);
  const choices = runbooks.flatMap((runbook): Choice[] => {
    const fitting = relevant.filter((finding) => isMendedBy(runbook.name, finding));
    const [finding] = fitting;
    if (!finding || findings.some(({ code }) => runbook.notBeside?.includes(code))) return [];
    const nodes = [...new Set(fitting.flatMap(({ node }) => node ?? []))];
    const node = nodes.length === 1 || runbook.oneAfterAnother ? nodes[0] : undefined;
    return [{ runbook, finding, ...(node === undefined ? {} : { node }) }];
  });
  return choices.find(({ finding }) => finding.repairFirst) ?? choices[0];
}

/** Those of one node and of the whole cluster. */
export function findingsOn(findings: Finding[], node: string | undefined): Finding[] {
  return node === undefined ? findings : findings.filter((finding) => (finding.node ?? node) === node);
}
