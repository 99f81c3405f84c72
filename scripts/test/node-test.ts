import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from '../../lib/process.ts';
import type { Progress } from '../../lib/progress.ts';
import type { Result } from './result.ts';
import { root } from './suite.ts';

export interface TierContext {
  progress: Progress;
  signal: AbortSignal;
}

export interface NodeTest {
  files: readonly string[];
  flags: readonly string[];
  /** The timeout of one test. A file that hangs outside its tests is stopped a little later. */
  timeoutMinutes: number;
  /** Receives the whole output at the end, so that parallel runs do not interleave. By default it is printed live. */
  print?: (output: string) => void;
  env?: NodeJS.ProcessEnv;
}

export async function nodeTest(tests: NodeTest, context: TierContext): Promise<Result> {
  await using scratch = await mkdtempDisposable(join(tmpdir(), 'cpr-test-'));
  const summary = join(scratch.path, 'summary.json');
  const flags = [
    '--test',
    '--test-reporter=spec',
    '--test-reporter-destination=stdout',
    `--test-reporter=${import.meta.resolve('./summary-reporter.ts')}`,
    `--test-reporter-destination=${summary}`,
    // After a failed hook, Temporal's runtime can keep the process alive indefinitely.
    '--test-force-exit',
    `--test-timeout=${tests.timeoutMinutes * 60_000}`,
  ];
  const color = process.stdout.isTTY && !process.env['NO_COLOR'] ? { FORCE_COLOR: '1' } : {};
  using watchdog = abortWithoutOutput(tests.timeoutMinutes * 1.2);
  const { code, stdout, stderr } = await run([process.execPath, ...flags, ...tests.flags, ...tests.files], {
    cwd: root,
    signal: AbortSignal.any([context.signal, watchdog.signal]),
    env: { ...color, ...tests.env },
    onLine: (line, stream) => {
      watchdog.reset(line);
      if (!tests.print) process[stream].write(`${line}\n`);
    },
  });
  tests.print?.(stdout + stderr);
  const json = await readFile(summary, 'utf8').catch(() => '');
  if (json === '') throw new Error(`node --test exited with code ${code} before reporting its results`);
  const result = JSON.parse(json) as Result;
  if (code !== 0 && result.failed.length === 0)
    result.failed.push({ name: `node --test exited with code ${code}`, file: tests.files.join(' ') });
  return result;
}

/** Only for the lab, where a real control plane on a busy machine can miss a timeout. */
export async function retryOnce(
  attempt: () => Promise<Result>,
  { progress, signal }: TierContext,
): Promise<Result> {
  const first = await attempt();
  if (first.failed.length === 0 || signal.aborted) return first;
  progress.say(`Retrying after a failure: ${first.failed.map(({ name }) => name).join('; ')}`);
  const second = await attempt().catch((error: unknown) => {
    // An interrupted retry has no result, so the failure stands.
    if (signal.aborted) return first;
    throw error;
  });
  if (second.failed.length > 0) return second;
  return { ...second, passed: Math.max(0, second.passed - first.failed.length), flaky: first.failed };
}

function abortWithoutOutput(minutes: number) {
  const controller = new AbortController();
  let last = 'none yet';
  const timer = setTimeout(() => {
    const message = `No test output for ${minutes} minutes (last line: ${last})`;
    controller.abort(new Error(`${message}: a file hangs outside its tests. The run was stopped.`));
  }, minutes * 60_000);
  return {
    signal: controller.signal,
    reset(line: string) {
      last = line.trim() || last;
      timer.refresh();
    },
    [Symbol.dispose]: () => clearTimeout(timer),
  };
}
