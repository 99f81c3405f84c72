/** Until clients are served again: from the start of the script, and from the approval. */
export interface RepairTimes {
  fault: string;
  scriptMs: number;
  runbookMs: number;
  load: number;
}

export async function medianOfThree(measure: () => Promise<RepairTimes>): Promise<RepairTimes> {
  const runs = [await measure(), await measure(), await measure()] as const;
  const median = (key: Exclude<keyof RepairTimes, 'fault'>) =>
    runs.map((run) => run[key]).toSorted((a, b) => a - b)[1]!;
  return {
    fault: runs[0].fault,
    scriptMs: median('scriptMs'),
    runbookMs: median('runbookMs'),
    load: median('load'),
  };
}

/** A runbook's checks may cost 5 s or half the script's time, whichever is more. */
export function targetMs(scriptMs: number): number {
  return scriptMs + Math.max(5000, scriptMs / 2);
}
