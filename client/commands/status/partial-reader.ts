import { failure } from '../../failure.ts';

/** Runs concurrent reads that may fail individually, and collects the reasons for the failures. */
export interface PartialReader {
  /** Returns undefined if the read fails or the deadline has passed. */
  attempt<T>(read: () => Promise<T>): Promise<T | undefined>;
  /** The distinct failure reasons. Throws if every read failed. */
  missing(): string[];
}

export function createPartialReader(withinMs: number): PartialReader {
  const until = performance.now() + withinMs;
  const failures: Error[] = [];
  let successes = 0;
  return {
    async attempt(read) {
      try {
        if (performance.now() > until)
          throw failure('TimedOut', {
            what: `Temporal did not respond to all requests within ${withinMs / 1000} s.`,
          });
        const result = await read();
        successes += 1;
        return result;
      } catch (error) {
        failures.push(error instanceof Error ? error : new Error(String(error)));
        return undefined;
      }
    },
    missing() {
      const [first] = failures;
      if (first && successes === 0) throw first;
      return [...new Set(failures.map(({ message }) => message))];
    },
  };
}
