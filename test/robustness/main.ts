import { randomInt } from 'node:crypto';
import { appendFileSync, mkdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { messageOf } from '../../domain/text.ts';
import { minorOf } from '../../lab/kubeadm/releases.ts';
import { labDown, labUp, openLab } from '../../lab/lab.ts';
import { withLock } from '../../lib/locks.ts';
import { elapsed, silentProgress, terminalProgress } from '../../lib/progress.ts';
import { succeeds } from '../../lib/wait.ts';
import { abortOnInterrupt } from '../../scripts/interrupt.ts';
import { makeDeliberateEdits } from '../lab/faults/random-edits.ts';
import { checkHealthy } from './invariants/health.ts';
import { playRound } from './round.ts';
import { describeSchedule, type Schedule, scheduleOf } from './schedule.ts';

const HELP = `
Each round has its own seed, counted up from --seed, which selects the lab, a
site or a rescue, the faults and the disruption. Results and evidence go to
out/robustness/.

Examples:
  npm run test:robustness -- --seed 100 --rounds 24
  npm run test:robustness -- --seed 107 --rounds 1 --keep-lab`;

const atLeast = (minimum: number) => (text: string) => {
  if (/^\d{1,9}$/.test(text) && Number(text) >= minimum) return Number(text);
  throw new InvalidArgumentError(`Expected a whole number from ${minimum} to 999999999.`);
};

const {
  seed = randomInt(1e6),
  rounds,
  list,
  keepLab,
} = new Command('npm run test:robustness --')
  .description('Repair random faults on the kubeadm lab, and check invariants from outside.')
  .option('--seed <number>', 'seed of the first round (default: random)', atLeast(0))
  .option('--rounds <number>', 'number of rounds', atLeast(1), 24)
  .option('--list', 'print the rounds instead of running them')
  .option('--keep-lab', 'stop at the first failure, and leave the lab running')
  .addHelpText('after', HELP)
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .parse()
  .opts<{ seed?: number; rounds: number; list?: true; keepLab?: true }>();

// The campaign replaces its lab without asking, so it never uses the user's.
const LAB = 'robust';
Object.assign(process.env, { CPR_LAB_NAME: LAB, CPR_LAB_SUBNET: process.env['CPR_LAB_SUBNET'] || '10.66.0' });
const DISK_BYTES = 4 * 1024 ** 3;

const output = join(import.meta.dirname, '../../out/robustness');
const schedules = Array.from({ length: rounds }, (_, index) => scheduleOf(seed + index));
const progress = terminalProgress();
const signal = abortOnInterrupt(() =>
  progress.say('Stopping and cleaning up. Press Ctrl-C again to exit immediately.'),
);
const takeLabDown = () => labDown({ progress: silentProgress() });

if (list) console.log(schedules.map(describeSchedule).join('\n'));
else {
  mkdirSync(output, { recursive: true });
  await withLock(`tests on ${LAB}`, { what: 'robustness tests', progress, signal }, runCampaign).catch(
    (error: unknown) => {
      console.error(signal.aborted ? 'Interrupted.' : messageOf(error));
      process.exitCode = signal.aborted ? 130 : 1;
    },
  );
}

async function runCampaign(): Promise<void> {
  const failed: number[] = [];
  let passed = 0;
  try {
    for (const [index, schedule] of schedules.entries()) {
      console.log(`\n[${index + 1}/${rounds}] ${describeSchedule(schedule)}`);
      await ensureLab(schedule);
      if (await passes(schedule)) passed++;
      else {
        failed.push(schedule.seed);
        if (keepLab) break;
        await takeLabDown();
      }
    }
  } finally {
    if (keepLab) console.log(`To remove the lab: CPR_LAB_NAME=${LAB} npm run cpr -- lab down`);
    else await takeLabDown();
    console.log(`\n${passed} of ${rounds} rounds passed.`);
    for (const one of failed) console.log(`Failed: npm run test:robustness -- --seed ${one} --rounds 1`);
    if (failed.length > 0) process.exitCode = 1;
  }
}

async function ensureLab({ kubernetes, masters }: Schedule): Promise<void> {
  const lab = await openLab();
  const isSame = lab?.masters.length === masters && minorOf(lab.kubernetesVersion) === kubernetes;
  if (isSame && (await succeeds(checkHealthy(lab)))) return;
  await takeLabDown();
  const started = await labUp({
    platform: 'kubeadm',
    kubernetes,
    masters,
    diskBytes: DISK_BYTES,
    progress,
    signal,
  });
  await Promise.all(started.masters.map((node) => makeDeliberateEdits(started, node)));
}

async function passes(schedule: Schedule): Promise<boolean> {
  const began = Date.now();
  const directory = join(
    output,
    `${schedule.seed}-${new Date(began).toISOString().replaceAll(/[-:]|\.\d+/g, '')}`,
  );
  const say = (line: string) => console.log(`${elapsed(Date.now() - began).padStart(12)}  ${line}`);
  const result = await playRound(schedule, { directory, say, signal }).catch((error: unknown) => ({
    failure: messageOf(error),
  }));
  signal.throwIfAborted();
  const seconds = Math.round((Date.now() - began) / 1000);
  appendFileSync(join(output, 'results.jsonl'), `${JSON.stringify({ ...schedule, seconds, ...result })}\n`);
  if ('failure' in result) say(`FAILED. ${result.failure}\nEvidence: ${relative('.', directory)}`);
  else
    say(
      `passed: ${result.acknowledged} writes${result.lost > 0 ? `, ${result.lost} given up as planned` : ''}`,
    );
  return !('failure' in result);
}
