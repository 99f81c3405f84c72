import { Argument, Command, InvalidArgumentError } from 'commander';
import type { Shard } from './suite.ts';
import { type Tier, TIERS } from './tiers.ts';

export interface TestOptions {
  tiers: Tier[];
  shard?: Shard;
  list?: true;
  resume?: true;
  restart?: true;
}

const HELP = `
Tiers (* runs by default):
${TIERS.map(({ name, description, onRequest }) => `${onRequest ? ' ' : '*'} ${name.padEnd(14)} ${description}`).join('\n')}

Examples:
  npm test -- check fast
  npm run test:lab -- --shard 2/8
  npm run test:lab -- --shard 2/8 --list`;

/** Exits with code 2 on a usage error. */
export function parseOptions(): TestOptions {
  const command = new Command('npm test --')
    .addArgument(new Argument('[tier...]').choices(TIERS.map(({ name }) => name)))
    .option('--shard <index/total>', 'run one part of the files of each tier', parseShard)
    .option('--list', 'print the files instead of running them')
    .option(
      '--resume',
      'skip lab test files that passed in an interrupted or failed run of the same command and sources',
    )
    .option('--restart', 'with --resume, discard the earlier results')
    .addHelpText('after', HELP)
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
    .parse();
  const { args } = command;
  const tiers = TIERS.filter(({ name, onRequest }) => (args.length === 0 ? !onRequest : args.includes(name)));
  return { ...command.opts<Omit<TestOptions, 'tiers'>>(), tiers };
}

function parseShard(text: string): Shard {
  const [index = 0, total = 0] = /^\d+\/\d+$/.test(text) ? text.split('/').map(Number) : [];
  if (index >= 1 && index <= total) return { index, total };
  throw new InvalidArgumentError('Expected an index from 1 to the total, such as 2/8.');
}
