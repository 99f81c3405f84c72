import { loadavg } from 'node:os';
import { join } from 'node:path';
import { mustRun } from '../../lib/process.ts';
import { sharedArchive, unpackedArchive } from '../../test/installed/support/archive.ts';
import { sharedDirectory } from '../../test/installed/support/user.ts';

const rounds = 5;
/** The shell measures hundredths of a second. */
const startsInRound = 10;

export interface StartCosts {
  megabytes: { archive: number; unpacked: number };
  /** CPU time of `cpr --help`, and of Node alone. Unlike the elapsed time, it hardly depends on the load. */
  milliseconds: { help: number; bareNode: number };
  /** Medians for `cpr --help`. A user's first start has no compile cache. */
  elapsedMilliseconds: { first: number; later: number };
  load: number;
}

/** Builds the archive, and measures its size and how long it takes to start. */
export async function measureStart(): Promise<StartCosts> {
  const folder = await unpackedArchive();
  const cpr = [join(folder, 'bin/cpr'), '--help'];
  const node = [join(folder, 'libexec/node'), '-e', '0'];
  const milliseconds = { help: 0, bareNode: 0 };
  const [first, later]: [number[], number[]] = [[], []];
  // Alternate, so that background load affects all of them equally.
  for (let round = 0; round < rounds; round++) {
    const env = { XDG_CACHE_HOME: sharedDirectory() };
    first.push(await elapsedTime(cpr, env));
    later.push(await elapsedTime(cpr, env));
    milliseconds.help += (await cpuTime(cpr, env)) / rounds;
    milliseconds.bareNode += (await cpuTime(node, env)) / rounds;
  }
  const kibibytes = Number.parseInt((await mustRun(['du', '-sk', folder])).stdout, 10);
  return {
    megabytes: { archive: (await sharedArchive()).bytes / 1e6, unpacked: (kibibytes * 1024) / 1e6 },
    milliseconds,
    elapsedMilliseconds: { first: median(first), later: median(later) },
    load: loadavg()[0] ?? 0,
  };
}

export function startTable({ megabytes, milliseconds, elapsedMilliseconds, load }: StartCosts): string {
  const [{ help, bareNode }, { first, later }] = [milliseconds, elapsedMilliseconds];
  return [
    `Archive     ${megabytes.archive.toFixed(1)} MB, unpacked ${megabytes.unpacked.toFixed(0)} MB`,
    `cpr --help  ${first.toFixed(0)} ms the first time, then ${later.toFixed(0)} ms, at load ${load.toFixed(1)}`,
    `CPU time    ${help.toFixed(0)} ms, bare node ${bareNode.toFixed(0)} ms: ${(help / bareNode).toFixed(1)} x`,
  ].join('\n');
}

function median(values: number[]): number {
  return values.toSorted((left, right) => left - right)[Math.floor(values.length / 2)]!;
}

async function elapsedTime(argv: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  const began = performance.now();
  await mustRun(argv, { env });
  return performance.now() - began;
}

/** The CPU time of one start, as measured by the shell. */
async function cpuTime(argv: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  const loop = `i=0; while [ $i -lt ${startsInRound} ]; do "$@" >/dev/null || exit 1; i=$((i + 1)); done; times`;
  const { stdout } = await mustRun(['sh', '-c', loop, 'sh', ...argv], { env });
  const [, ofChildren = ''] = stdout.trim().split('\n');
  const parts = [...ofChildren.matchAll(/(\d+)m([\d.]+)s/g)];
  const seconds = parts.reduce((sum, [, minutes, rest]) => sum + Number(minutes) * 60 + Number(rest), 0);
  return (seconds * 1000) / startsInRound;
}
