import { objection, type Objection } from '../refusals.ts';

/** The plan needs the hash of every script it runs as root, and a run ID that is safe in directory names. */
export function scriptsObjection(
  needed: readonly string[],
  { scripts, runId }: { scripts: Record<string, string>; runId: string },
): Objection<'EvidenceIncomplete'> | undefined {
  const unnamed = needed.filter((name) => !/^[0-9a-f]{64}$/.test(scripts[name] ?? ''));
  if (unnamed.length === 0 && /^[\w-][\w.-]*$/.test(runId)) return undefined;
  const fact = unnamed.length > 0 ? `no hash for ${unnamed.join(', ')}` : `run ID ${runId}`;
  return objection('EvidenceIncomplete', 'the plan cannot be bound to the scripts that it would run', [
    { fact, source: 'the cpr worker' },
  ]);
}
