import { pause, reportWaiting } from './heartbeat.ts';

interface Waiting {
  soakMs: number;
  timeoutMs: number;
  pollMs: number;
  signal: AbortSignal;
}

/** Polls until all conditions have held for `soakMs`. After `timeoutMs`, throws `timeoutError` with the unmet ones. */
export async function untilHeld<Look extends { missing: string[] }>(
  lookOnce: () => Promise<Look>,
  notYet: (missing: string, look: Look) => Error,
  { soakMs, timeoutMs, pollMs, signal }: Waiting,
): Promise<Look> {
  const deadline = Date.now() + timeoutMs;
  let heldSince: number | undefined;
  for (;;) {
    const look = await lookOnce();
    const now = Date.now();
    heldSince = look.missing.length > 0 ? undefined : (heldSince ?? now);
    if (heldSince !== undefined && now - heldSince >= soakMs) {
      reportWaiting([]);
      return look;
    }
    if (now >= deadline) throw notYet(missingIn(look, soakMs), look);
    reportUnmet(look, soakMs);
    await pause(pollMs, signal);
  }
}

export function missingIn({ missing }: { missing: string[] }, soakMs: number): string {
  return missing.length === 0
    ? `the checks have not yet passed continuously for ${soakMs / 1000} s`
    : missing.join('; ');
}

export function reportUnmet({ missing }: { missing: string[] }, soakMs: number): void {
  reportWaiting(
    missing.length > 0 ? missing : [`all checks pass, and must keep passing for ${soakMs / 1000} s`],
  );
}
