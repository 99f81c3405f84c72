import { loadavg } from 'node:os';
import type { Lab } from '../../lab/lab.ts';
import { requireHealthy, withFault } from '../../test/lab/faults/broken.ts';
import { runCpr } from '../../test/lab/support/cpr.ts';
import { type LabFixture, openLabFixture } from '../../test/lab/support/lab-fixture.ts';
import type { HealthCheckResult } from '../../workflows/messages.ts';

export interface DiagnosisCost {
  state: string;
  /** The median time of the whole command, and of the observations within it. */
  commandMs: number;
  observationMs: number;
  apiCalls: number;
  load: number;
}

const RUNS = 5;
const faults = ['kubelet-anonymous', 'node-off', 'node-frozen'];

/** Runs `cpr diagnose` on the healthy lab, and with each fault on master-1. */
export async function measureDiagnosis(lab: Lab, say: (text: string) => void): Promise<DiagnosisCost[]> {
  await requireHealthy(lab);
  await using fixture = await openLabFixture();
  await fixture.startWorker();
  const costs = [await medianCost(fixture, 'healthy')];
  for (const fault of faults) {
    say(fault);
    costs.push(await withFault(lab, fault, 'master-1', () => medianCost(fixture, fault)));
  }
  return costs;
}

async function medianCost(fixture: LabFixture, state: string): Promise<DiagnosisCost> {
  const costs: DiagnosisCost[] = [];
  for (let run = 0; run < RUNS; run++) {
    const began = performance.now();
    const { stdout } = await runCpr(fixture, ['diagnose', fixture.lab.name, '-o', 'json']);
    const commandMs = performance.now() - began;
    const { cost, healthy } = JSON.parse(stdout) as HealthCheckResult;
    if (healthy !== (state === 'healthy')) throw new Error(`wrong diagnosis for ${state}: ${stdout}`);
    costs.push({
      state,
      commandMs,
      observationMs: cost.milliseconds,
      apiCalls: cost.apiCalls,
      load: loadavg()[0] ?? 0,
    });
  }
  return costs.toSorted((left, right) => left.commandMs - right.commandMs)[Math.floor(RUNS / 2)]!;
}
