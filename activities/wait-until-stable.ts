import { pause, reportWaiting } from './heartbeat.ts';

interface WaitOptions {
  soakMs: number;
  timeoutMs: number;
  pollMs: number;
  signal: AbortSignal;
}

/** Polls until all conditions have held for `soakMs`. After `timeoutMs`, throws `timeoutError` with the unmet ones. */
export async function waitUntilStable<Result extends { missing: string[] }>(
  checkOnce: () => Promise<Result>,
  timeoutError: (missing: string, result: Result) => Error,
  { soakMs, timeoutMs, pollMs, signal }: WaitOptions,
): Promise<Result> {
  const deadline = Date.now() + timeoutMs;
  let stableSince: number | undefined;
  for (;;) {
    const result = await checkOnce();
    const now = Date.now();
    stableSince = result.missing.length > 0 ? undefined : (stableSince ?? now);
    if (stableSince !== undefined && now - stableSince >= soakMs) {
      reportWaiting([]);
      return result;
    }
    if (now >= deadline) throw timeoutError(describeUnmet(result, soakMs), result);
    reportUnmet(result, soakMs);
    await pause(pollMs, signal);
  }
}

export function describeUnmet({ missing }: { missing: string[] }, soakMs: number): string {
  return missing.length === 0
    ? `the checks have not yet passed continuously for ${soakMs / 1000} s`
    : missing.join('; ');
}

export function reportUnmet({ missing }: { missing: string[] }, soakMs: number): void {
  reportWaiting(
    missing.length > 0 ? missing : [`all checks pass, and must keep passing for ${soakMs / 1000} s`],
  );
}
