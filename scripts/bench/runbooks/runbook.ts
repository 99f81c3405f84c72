import type { Lab } from '../../../lab/lab.ts';
import { requireHealthy, whileBroken, withFault } from '../../../test/lab/faults/broken.ts';
import {
  approve,
  type LabFixture,
  openLabFixture,
  waitForResult,
} from '../../../test/lab/support/lab-fixture.ts';
import { removeRetained } from '../../../test/lab/support/leftovers.ts';
import { startRecovery } from '../../../test/temporal/support/recoveries.ts';
import { healthySince, sampling } from '../sampling.ts';
import { type Share, sharesOf } from './etcd-shares.ts';
import { approvedAt } from './history.ts';
import type { Incident } from './incidents.ts';

/** From the test policy; the default is one minute. */
const SOAK_MS = 1_000;

/** Injects the same fault twice, and recovers once with bare commands and once with the runbook. */
export async function measureRunbook(
  incident: Incident,
  lab: Lab,
  say: (text: string) => void,
): Promise<Share[]> {
  say(`${incident.fault}, recovered by a bare script`);
  const bare = await withIncident(incident, lab, () => timesOf(incident.bare(lab)));
  const seconds = [...bare].map(([step, ms]) => `${step} ${(ms / 1000).toFixed(1)} s`);
  say(`the script took ${seconds.join(', ')}`);
  await using stage = await openLabFixture((cluster) => {
    cluster.policy = { ...cluster.policy, ...incident.policy };
  });
  await stage.startWorker();
  say(`${incident.fault}, recovered by ${incident.runbook}`);
  const shares = await withIncident(incident, lab, () => byRunbook(stage, incident, bare));
  await removeRetained(lab);
  return shares;
}

async function withIncident<T>(
  { fault, node, settle }: Incident,
  lab: Lab,
  work: () => Promise<T>,
): Promise<T> {
  await requireHealthy(lab);
  // The faults of the kubeadm benchmarks leave nothing to revert after a recovery.
  const applying = lab.platform === 'kubeadm' ? whileBroken : withFault;
  return applying(lab, fault, node, async () => {
    await settle?.(lab);
    return work();
  });
}

export async function timesOf(actions: Record<string, () => Promise<unknown>>): Promise<Map<string, number>> {
  const times = new Map<string, number>();
  for (const [step, act] of Object.entries(actions)) {
    const began = Date.now();
    await act();
    times.set(step, Date.now() - began);
  }
  return times;
}

async function byRunbook(
  { lab, temporal }: LabFixture,
  { runbook, isRecovered }: Incident,
  bare: ReadonlyMap<string, number>,
): Promise<Share[]> {
  const recovery = await startRecovery(temporal, { cluster: lab.name }, runbook);
  await using watched = sampling(async () => ({ whole: await isRecovered(lab) }));
  await approve(recovery);
  const { outcome, state } = await waitForResult(recovery);
  if (outcome.status !== 'healed') throw new Error(`not recovered: ${outcome.sentence}`);
  const run = { voted: await approvedAt(recovery), ended: Date.parse(outcome.endedAt), steps: state.steps };
  const wholeAt = () => healthySince(watched.samples);
  const seen = { voterAt: wholeAt, wholeAt };
  return sharesOf(run, bare, { seen, soakMs: SOAK_MS });
}
