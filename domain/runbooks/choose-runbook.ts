import { isFixedBy } from '../diagnosis/causes/causes.ts';
import type { Finding } from '../diagnosis/finding.ts';
import { stalledFindings } from '../diagnosis/findings/node/stalled.ts';
import { ifDefined } from '../if-defined.ts';
import type { Runbook } from '../run/runbook.ts';
import { runbooks } from './index.ts';

export interface Choice {
  runbook: Runbook;
  /** The first finding that the runbook repairs. */
  finding: Finding;
  /** Absent if no node or several nodes are affected; the runbook's decision handles both cases. */
  node?: string;
}

/**
 * Chooses the next runbook. Shared by `cpr diagnose`, `cpr recover`, the HTTP API, the health check and finishing runs,
 * so that they always agree. With `named`, faults on other nodes are ignored.
 */
export function chooseRunbook(findings: Finding[], named?: string): Choice | undefined {
  const relevant = findingsOn(findings, named);
  const choices = runbooks.flatMap((runbook): Choice[] => {
    const matching = relevant.filter((finding) => isFixedBy(runbook.name, finding));
    const [finding] = matching;
    if (!finding || findings.some(({ code }) => runbook.proposal?.blockedBy?.includes(code))) return [];
    const nodes = [...new Set(matching.flatMap(({ node }) => node ?? []))];
    const node = nodes.length === 1 || runbook.scope === 'cluster' ? nodes[0] : undefined;
    return [{ runbook, finding, ...ifDefined({ node }) }];
  });
  const urgent = relevant.filter((one) => one.repairFirst && choices.some(({ finding }) => finding === one));
  // Everything needs the kubelet and the runtime. The rest is in dependency order: a renewal precedes a restore.
  const first = urgent.find(({ code }) => code in stalledFindings) ?? urgent[0];
  return choices.find(({ finding }) => finding === first) ?? choices[0];
}

/** The findings for one node, plus the cluster-wide findings. */
export function findingsOn(findings: Finding[], node: string | undefined): Finding[] {
  return node === undefined ? findings : findings.filter((finding) => (finding.node ?? node) === node);
}
