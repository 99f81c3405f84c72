import { messageOf } from '../../domain/text.ts';
import { elapsed } from '../../lib/progress.ts';
import type { Checkpoint } from './checkpoint.ts';
import { retryOnce, type TierContext } from './node-test.ts';
import { failure, merge, type Result, summarize } from './result.ts';
import { filesOf, type Suite } from './suite.ts';

export interface TestLab {
  /** Succeeds if there is no lab. */
  down(): Promise<void>;
  test(file: string): Promise<Result>;
}

export interface ResumableContext extends TierContext {
  checkpoint: Checkpoint;
}

/**
 * Runs one file at a time, because two labs overload the machine. A file that fails is retried once. A lab stays
 * up for the next file of its suite, which reuses it if it fits, unless a test has failed on it or was interrupted.
 */
export async function runLabFiles(
  suites: readonly Suite[],
  lab: TestLab,
  context: ResumableContext,
): Promise<Result> {
  const { checkpoint, progress, signal } = context;
  const total = filesOf(suites).length;
  const results: Result[] = [];
  try {
    for (const { files } of suites) {
      await lab.down();
      for (const file of files) {
        signal.throwIfAborted();
        const title = `[${results.length + 1}/${total}] ${file}`;
        const earlier = checkpoint.get(file);
        progress.say(earlier ? `${title}: passed in an earlier run` : title);
        results.push(earlier ?? (await runFile(file, lab, context)));
      }
    }
  } catch (error) {
    if (!signal.aborted) results.push(failure(messageOf(error), 'the remaining files were not run'));
  }
  await lab.down();
  return merge(results);
}

async function runFile(file: string, lab: TestLab, context: ResumableContext): Promise<Result> {
  const { checkpoint, progress, signal } = context;
  const test = async () => {
    signal.throwIfAborted();
    return await lab.test(file);
  };
  const attempt = async () => {
    const result = await test().catch((error: unknown) => failure(messageOf(error), file));
    signal.throwIfAborted();
    if (result.failed.length > 0) await lab.down();
    return result;
  };
  const began = Date.now();
  const result = await retryOnce(attempt, context);
  await checkpoint.save(file, result);
  progress.say(`${summarize(result)}, ${elapsed(Date.now() - began)}`);
  return result;
}
