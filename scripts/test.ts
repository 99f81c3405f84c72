import { messageOf } from '../domain/text.ts';
import { elapsed, terminalProgress } from '../lib/progress.ts';
import { abortOnInterrupt } from './interrupt.ts';
import { noCheckpoint, openCheckpoint } from './test/checkpoint.ts';
import { parseOptions } from './test/options.ts';
import { emptyResult, failure, merge, type Result, summarize } from './test/result.ts';
import { filesOf, root } from './test/suite.ts';
import { type Tier, tiersInShard } from './test/tiers.ts';

/** `npm test`. See `npm test -- --help`. */
const options = parseOptions();
const tiers = options.shard ? tiersInShard(options.tiers, options.shard) : options.tiers;
const files = tiers.flatMap(({ suites }) => filesOf(suites));
if (tiers.length === 0) {
  console.error('This shard has no tests. Use fewer shards.');
  process.exit(2);
}
if (options.list) {
  console.log(files.join('\n'));
  process.exit(0);
}

const progress = terminalProgress();
const signal = abortOnInterrupt(() =>
  progress.say('Stopping and cleaning up. Press Ctrl-C again to exit immediately.'),
);
// Variables such as CPR_TEST_PACKAGE change what is tested.
const variables = Object.entries(process.env).filter(([name]) => name.startsWith('CPR_'));
const selection = { files, variables: variables.map((pair) => pair.join('=')).toSorted() };
const checkpoint = options.resume ? await openCheckpoint(root, selection, progress) : noCheckpoint;
if (options.restart) await checkpoint.clear();

const began = Date.now();
const results: Result[] = [];
const lines: string[] = [];
for (const tier of tiers) {
  if (signal.aborted) break;
  const start = Date.now();
  const result = await runTier(tier);
  results.push(result);
  lines.push(`${tier.name.padEnd(14)} ${summarize(result)}, ${elapsed(Date.now() - start)}`);
}

const total = merge(results);
for (const [reason, all] of Map.groupBy(total.skipped, (each) => each))
  lines.push(`Skipped (${all.length}): ${reason}`);
for (const { name, file } of total.flaky) lines.push(`Flaky: ${name} (${file})`);
for (const { name, file } of total.failed) lines.push(`Failed: ${name} (${file})`);
if (signal.aborted) lines.push('Interrupted: not all tests were run.');
process.exitCode = signal.aborted ? 130 : total.failed.length > 0 ? 1 : 0;
if (process.exitCode === 0) await checkpoint.clear();
else if (files.some((file) => checkpoint.get(file)))
  lines.push(`To resume, run the same command again${options.restart ? ', without --restart' : ''}.`);
console.log(`\n${lines.join('\n')}\n${summarize(total)}, ${elapsed(Date.now() - began)}`);

async function runTier({ name, description, suites, run }: Tier): Promise<Result> {
  console.log(`\n▶ ${name}: ${description}`);
  try {
    return await run(suites, { progress, signal, checkpoint });
  } catch (error) {
    return signal.aborted ? emptyResult() : failure(messageOf(error), name);
  }
}
