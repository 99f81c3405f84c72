import { cp, mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mustRun } from '../../lib/process.ts';

const root = join(import.meta.dirname, '../..');
const rounds = 5;
/** The shell measures hundredths of a second. */
const startsInRound = 10;

export interface StartCosts {
  /** CPU milliseconds for `cpr --help` in an installed package. */
  help: number;
  /** The same for Node alone. */
  bareNode: number;
}

/** Measures CPU time, because wall-clock time would include background load. */
export async function measureStart(): Promise<StartCosts> {
  await mustRun([process.execPath, join(root, 'scripts/build.ts')]);
  const place = await mkdtemp(join(tmpdir(), 'cpr-start-'));
  try {
    await cp(join(root, 'bin'), join(place, 'bin'), { recursive: true });
    for (const name of ['dist', 'node_modules', 'package.json']) {
      await symlink(join(root, name), join(place, name));
    }
    const cpr = [join(place, 'bin/cpr'), '--help'];
    const node = [join(root, 'node_modules/.bin/node'), '-e', '0'];
    // The first start fills the compile cache.
    await mustRun(cpr);
    const costs = { help: 0, bareNode: 0 };
    // Alternate, so that background load affects both equally.
    for (let round = 0; round < rounds; round++) {
      costs.help += (await cpuTime(cpr)) / rounds;
      costs.bareNode += (await cpuTime(node)) / rounds;
    }
    return costs;
  } finally {
    await rm(place, { recursive: true });
  }
}

/** The CPU time of one start, as measured by the shell. */
async function cpuTime(argv: readonly string[]): Promise<number> {
  const loop = `i=0; while [ $i -lt ${startsInRound} ]; do "$@" >/dev/null || exit 1; i=$((i + 1)); done; times`;
  const { stdout } = await mustRun(['sh', '-c', loop, 'sh', ...argv]);
  const [, ofChildren = ''] = stdout.trim().split('\n');
  const parts = [...ofChildren.matchAll(/(\d+)m([\d.]+)s/g)];
  const seconds = parts.reduce((sum, [, minutes, rest]) => sum + Number(minutes) * 60 + Number(rest), 0);
  return (seconds * 1000) / startsInRound;
}
