export interface Failure {
  name: string;
  /** Where the test is defined, which may be a support file. */
  file: string;
}

/** The result of one `node --test` run, of a tier, or of all tiers. */
export interface Result {
  passed: number;
  failed: Failure[];
  /** Failed at first and passed on the retry. Not counted as passed. */
  flaky: Failure[];
  /** The reason for each skipped test, suite or file. */
  skipped: string[];
}

export function emptyResult(): Result {
  return { passed: 0, failed: [], flaky: [], skipped: [] };
}

export function failure(name: string, file: string): Result {
  return { ...emptyResult(), failed: [{ name, file }] };
}

export function merge(results: readonly Result[]): Result {
  return {
    passed: results.reduce((sum, { passed }) => sum + passed, 0),
    failed: results.flatMap(({ failed }) => failed),
    flaky: results.flatMap(({ flaky }) => flaky),
    skipped: results.flatMap(({ skipped }) => skipped),
  };
}

export function summarize({ passed, failed, flaky, skipped }: Result): string {
  return `${passed} passed, ${failed.length} failed, ${flaky.length} flaky, ${skipped.length} skipped`;
}
