import { abortOnInterrupt } from '../lab/host/interrupt.ts';
import { elapsed, terminalProgress } from '../lab/host/progress.ts';
import { emptyResult, merge, type Result, summarize } from './test/result.ts';
import { type Tier, TIERS } from './test/tiers.ts';

/** `npm test` runs the default tiers; `npm test -- fast temporal` runs the named ones. */
const progress = terminalProgress();
const signal = abortOnInterrupt(() =>
  progress.say('Stopping and cleaning up. Press Ctrl-C again to exit immediately.'),
);

const chosen = process.argv.slice(2);
const unknown = chosen.find((name) => !TIERS.some((tier) => tier.name === name));
if (unknown) {
  console.error(`Unknown tier "${unknown}". The tiers are: ${TIERS.map(({ name }) => name).join(', ')}.`);
  process.exit(2);
}

const began = Date.now();
const results: Result[] = [];
const lines: string[] = [];
for (const tier of TIERS) {
  if (signal.aborted) break;
  if (chosen.length === 0 ? tier.onRequest : !chosen.includes(tier.name)) continue;
  const start = Date.now();
  const result = await runTier(tier);
  results.push(result);
  lines.push(`${tier.name.padEnd(13)} ${summarize(result)}, ${elapsed(Date.now() - start)}`);
}

const total = merge(results);
for (const [reason, all] of Map.groupBy(total.skipped, (each) => each))
  lines.push(`Skipped (${all.length}): ${reason}`);
for (const { name, file } of total.flaky) lines.push(`Flaky: ${name} (${file})`);
for (const { name, file } of total.failed) lines.push(`Failed: ${name} (${file})`);
if (signal.aborted) lines.push('Interrupted: not all tests were run.');
console.log(`\n${lines.join('\n')}\n${summarize(total)}, ${elapsed(Date.now() - began)}`);
process.exitCode = signal.aborted ? 130 : total.failed.length > 0 ? 1 : 0;

async function runTier(tier: Tier): Promise<Result> {
  console.log(`\n▶ ${tier.name}: ${tier.description}`);
  try {
    return await tier.run({ progress, signal });
  } catch (error) {
    const name = error instanceof Error ? error.message : String(error);
    return { ...emptyResult(), failed: signal.aborted ? [] : [{ name, file: tier.name }] };
  }
}
