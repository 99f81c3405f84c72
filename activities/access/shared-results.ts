/** Long enough for many clusters to share a result, and short enough that the next `cpr doctor` notices a change. */
const KEEP_MS = 10_000;
const TIMEOUT_MS = 60_000;

type Share<T> = (key: string, work: (signal: AbortSignal) => Promise<T>) => Promise<T>;

/**
 * Lets the checks of a fleet share work that has the same key, while it runs and briefly afterwards. The work has its
 * own signal, because one cancelled check must not fail the others. A failure is not kept.
 */
export function sharedResults<T>(): Share<T> {
  const results = new Map<string, Promise<T>>();
  return (key, work) => {
    const known = results.get(key);
    if (known) return known;
    const result = work(AbortSignal.timeout(TIMEOUT_MS));
    const forget = () => results.delete(key);
    results.set(key, result);
    void result.then(() => setTimeout(forget, KEEP_MS).unref(), forget);
    return result;
  };
}
