import type { Finding } from './finding.ts';

/** Labels a check that was made while a recovery was changing the cluster. */
export function describeDuringRun(runbook: string): string {
  return `This check was made while ${runbook} was changing the cluster, so it may show that run's unfinished work.`;
}

export function adviceDuringRun(cluster: string): string {
  return `Do not start another repair or a restore. Continue the open recovery: \`cpr status ${cluster}\`.`;
}

/**
 * Whether a finding's own advice is unsafe during a run. A run stops members and moves their data, which looks like a
 * loss. Advice about other faults, such as a full disk, may be what the run needs in order to continue.
 */
function mayBeCausedByRun({ code, remedy }: Finding): boolean {
  return 'runbook' in remedy || code.startsWith('Etcd') || code === 'MasterReset';
}

/** Replaces the advice of findings that the open run may have caused. */
export function duringRun(findings: readonly Finding[], cluster: string): Finding[] {
  return findings.map((finding) => {
    if (!mayBeCausedByRun(finding)) return finding;
    const { commands: _commands, commandsOn: _commandsOn, ...rest } = finding;
    return { ...rest, fix: adviceDuringRun(cluster) };
  });
}

export function hasAdviceReplaced(check: { duringRun?: string }, finding: Finding): boolean {
  return check.duringRun !== undefined && mayBeCausedByRun(finding);
}
