import { preflightFailure, type PreflightFailure } from '../refusals.ts';

/** The plan needs the hash of every script it runs as root, and a run ID that is safe in directory names. */
export function checkScriptHashes(
  needed: readonly string[],
  { scripts, runId }: { scripts: Record<string, string>; runId: string },
): PreflightFailure<'EvidenceIncomplete'> | undefined {
  const unhashed = needed.filter((name) => !/^[0-9a-f]{64}$/.test(scripts[name] ?? ''));
  if (unhashed.length === 0 && /^[\w-][\w.-]*$/.test(runId)) return undefined;
  const fact = unhashed.length > 0 ? `no hash for ${unhashed.join(', ')}` : `run ID ${runId}`;
  return preflightFailure('EvidenceIncomplete', 'the plan cannot be bound to the scripts that it would run', [
    { fact, source: 'the cpr worker' },
  ]);
}
