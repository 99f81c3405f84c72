import { existsSync } from 'node:fs';
import { hasOperators } from '../../lib/lab-variants.ts';
import { sleepUnlessAborted } from '../../lib/wait.ts';
import { openLab } from '../handle.ts';
import { runEtcdOperator } from '../operator/operator.ts';
import { labSettings } from '../settings.ts';
import { servingApprover } from './approver.ts';
import { runLoops } from './loops.ts';
import { machineProvider, machineSetController } from './machine-set.ts';
import { machineStatusFollower } from './machines.ts';
import { staticPodOperatorsFollower } from './static-pods.ts';
import { workerLeases } from './workers.ts';

const RESTART_MS = 2000;

function write(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** Restarts an operator that fails, as its Deployment would. */
async function keepRunning(signal: AbortSignal, work: () => Promise<void>): Promise<void> {
  while (!signal.aborted) {
    await work().catch((error: unknown) =>
      write(`${new Date().toISOString()} etcd-operator failed: ${String(error)}`),
    );
    await sleepUnlessAborted(RESTART_MS, signal);
  }
}

/** The process that `lab up --platform` starts; see process.ts. Its output is `platform.log`. */
async function main(): Promise<void> {
  const lab = await openLab(labSettings());
  if (!lab || !hasOperators(lab.platform)) return;
  const profile = lab.platform;
  const stop = new AbortController();
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => stop.abort());
  // Exit if the lab's directory is deleted manually.
  const watch = setInterval(() => existsSync(lab.dir) || stop.abort(), 2000);
  const { signal } = stop;
  const loops = [
    machineStatusFollower(),
    machineSetController(),
    machineProvider(),
    servingApprover(),
    staticPodOperatorsFollower(),
    workerLeases(),
  ];
  const usesStandIn = lab.etcdOperator === 'stand-in';
  await Promise.all([
    runLoops(loops, { lab, signal, write }),
    usesStandIn && keepRunning(signal, () => runEtcdOperator({ lab, profile, signal, write })),
  ]);
  clearInterval(watch);
}

await main();
