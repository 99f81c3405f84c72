import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import * as fc from 'fast-check';

/** For a long run, list many: `CPR_TEST_SEEDS="$(seq 100 199)" node --test test/fuzz/inventory.test.ts`. */
const seeds = (process.env['CPR_TEST_SEEDS'] ?? '1').trim().split(/\s+/).map(Number);

/** The limits for one input. A valid one needs less than a hundredth of either. */
export const limits = { cpuSeconds: 10, memoryKiB: 512 * 1024 };

/** The random choices that make one input. */
export interface Random {
  /** An integer from 0 to `count - 1`. */
  below: (count: number) => number;
  pick: <T>(choices: readonly T[]) => T;
  /** Describes a choice in the report of a failure. */
  note: (text: string) => void;
}

/**
 * Declares a test that calls `check` with `inputs` random inputs for each seed. It continues after a failure, so that
 * a long run reports each distinct one.
 */
export function fuzz(
  title: string,
  inputs: number,
  check: (random: Random, t: TestContext) => void | Promise<void>,
): void {
  test(title, async (t) => {
    const failures = new Map<string, string>();
    for (const seed of seeds) {
      const property = fc.asyncProperty(fc.noBias(fc.gen()), async (draw) => {
        const notes: string[] = [];
        const below = (count: number) => draw(fc.nat, Math.max(0, count - 1));
        const random: Random = {
          below,
          pick: (choices) => choices[below(choices.length)]!,
          note: (text) => void notes.push(text),
        };
        await withinLimits(() => check(random, t)).catch((error: Error) => {
          const kind = error.message.split('\n', 1)[0]!.replaceAll(/\d+/g, '').slice(0, 60);
          if (!failures.has(kind)) failures.set(kind, `Seed ${seed}: ${notes.join('; ')}\n${error.stack}`);
        });
      });
      await fc.assert(property, { seed, numRuns: inputs, endOnFailure: true });
    }
    t.diagnostic(`${seeds.length * inputs} inputs`);
    if (failures.size > 0) assert.fail([...failures.values()].join('\n\n'));
  });
}

/** A promise that never settles uses no CPU time, so only the clock can detect it. */
const HANG_MS = 120_000;

/** Measures CPU time, which does not depend on the machine's load. The test runner ends an endless loop. */
async function withinLimits(check: () => void | Promise<void>): Promise<void> {
  const before = process.resourceUsage();
  const done = new AbortController();
  const hang = setTimeout(HANG_MS, undefined, done).then(() => assert.fail('the parser never returned'));
  await Promise.race([(async () => check())(), hang]).finally(() => done.abort());
  const { userCPUTime, maxRSS } = process.resourceUsage();
  assert.ok(userCPUTime - before.userCPUTime < limits.cpuSeconds * 1e6, 'the input took too much CPU time');
  assert.ok(maxRSS - before.maxRSS < limits.memoryKiB, 'the input took too much memory');
}

/** How the JavaScript engine and Zod describe a value that the code did not expect. */
const internalError =
  /Cannot (?:read|convert|destructure|use 'in')|is not (?:a function|iterable)|Invalid (?:time value|(?:array|string) length)|Maximum call stack|(?:Unexpected|Unterminated|Expected) .{0,60} JSON|" is not valid JSON|"code": "invalid_|\[object Object\]|\bNaN\b|Invalid Date/;

/** Fails if a result or a message has a trace of an internal error, even of one that was caught. */
export function assertNoInternalError(result: unknown): void {
  const text =
    typeof result === 'string'
      ? result
      : JSON.stringify(result, (_, value: unknown) => {
          if (value instanceof Map) return [...value];
          return typeof value === 'number' && !Number.isFinite(value) ? 'NaN' : value;
        });
  const found = internalError.exec(text ?? '');
  if (found) assert.fail(`internal error: ${text.slice(Math.max(0, found.index - 40), found.index + 80)}`);
}

/** Returns what `parse` returns, or undefined if it refuses the input with an error of this name. */
export async function unlessRefused<T>(name: string, parse: () => T | Promise<T>): Promise<T | undefined> {
  try {
    return await parse();
  } catch (error) {
    if (!(error instanceof Error) || error.name !== name) throw error;
    assertNoInternalError(error.message);
    return undefined;
  }
}
