import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from '../../lib/process.ts';
import { writeLargeMustGather } from './large-must-gather.ts';

const sizes = [375, 750, 1500];
const cpr = join(import.meta.dirname, '../../client/main.ts');
const reportUsage = `data:text/javascript,process.on('exit', () => console.error(JSON.stringify(process.resourceUsage())))`;

export interface ArchiveCost {
  /** Decompressed. */
  megabytes: number;
  peakMegabytes: number;
  milliseconds: number;
  processorMs: number;
  /** CPU time per byte, relative to the smallest archive. At most 1 if the time grows linearly. */
  ratio: number;
}

/** Runs the whole command in a new process for each size, so that each has its own peak memory. */
export async function measureArchives({
  say,
  signal,
}: {
  say: (text: string) => void;
  signal: AbortSignal;
}): Promise<ArchiveCost[]> {
  const place = await mkdtemp(join(tmpdir(), 'cpr-archive-'));
  const path = join(place, 'must-gather.tar.gz');
  const costs: ArchiveCost[] = [];
  try {
    for (const size of sizes) {
      say(`Writing and diagnosing ${size} MB.`);
      const megabytes = (await writeLargeMustGather(path, size * 1e6, signal)) / 1e6;
      const cost = { megabytes, ...(await diagnose(path, signal)) };
      const [smallest = cost] = costs;
      costs.push({
        ...cost,
        ratio: cost.processorMs / megabytes / (smallest.processorMs / smallest.megabytes),
      });
    }
    return costs;
  } finally {
    await rm(place, { recursive: true });
  }
}

async function diagnose(path: string, signal: AbortSignal) {
  const since = performance.now();
  const { stdout, stderr } = await run(
    [process.execPath, '--import', reportUsage, cpr, 'diagnose', path, '-o', 'json'],
    { signal },
  );
  const milliseconds = performance.now() - since;
  // A run that skipped or refused something would measure too little.
  const { mustGather } = JSON.parse(stdout || '{}') as { mustGather?: { damage: string[] } };
  if (mustGather?.damage.length !== 0)
    throw new Error(`The archive was not read completely:\n${stdout}${stderr}`);
  const usage = JSON.parse(stderr.trim().split('\n').at(-1) ?? '') as NodeJS.ResourceUsage;
  return {
    peakMegabytes: (usage.maxRSS * 1024) / 1e6,
    milliseconds,
    processorMs: (usage.userCPUTime + usage.systemCPUTime) / 1000,
  };
}
