import { loadavg } from 'node:os';
import { faultNamed } from '../../lab/faults/index.ts';
import { endBackOff, untilAllHealthy } from '../../lab/faults/kubeadm/control-plane.ts';
import type { Lab } from '../../lab/lab.ts';
import { silentProgress } from '../../lib/progress.ts';
import { untilEtcdApprovalRequest } from '../../test/lab/support/etcd/recoveries.ts';
import {
  approveRequest,
  type LabFixture,
  openLabFixture,
  waitForResult,
} from '../../test/lab/support/lab-fixture.ts';
import { startRecovery } from '../../test/temporal/support/recoveries.ts';
import { medianOfThree, type RepairTimes } from './repair-times.ts';
import { profileOf } from './runbooks/history.ts';
import { type Incident, until } from './runbooks/incidents.ts';
import { timesOf } from './runbooks/runbook.ts';

type Say = (text: string) => void;

const policy = {
  reobserveEvery: '5s',
  votes: { quorumRestore: 1 },
  etcd: { quorumAwayFor: '0s', seenFor: '5s' },
};
const quietly = { progress: silentProgress() };

/** The time until clients are served again, from an approval and from the start of a script. */
export async function measureService(
  lab: Lab,
  incidents: Incident[],
  { say, signal }: { say: Say; signal: AbortSignal },
): Promise<RepairTimes[]> {
  await using fixture = await openLabFixture((cluster) => Object.assign(cluster.policy!, policy));
  await fixture.startWorker();
  const rows: RepairTimes[] = [];
  for (const incident of incidents) {
    const measure = async () => {
      signal.throwIfAborted();
      const runbookMs = await whileBroken(lab, incident, () => byRunbook(fixture, incident, say));
      const scriptMs = await whileBroken(lab, incident, () =>
        timeUntilServing(lab, incident, () => timesOf(incident.bare(lab))),
      );
      say(`${incident.runbook}: ${runbookMs} ms, script ${scriptMs} ms`);
      return { fault: incident.runbook, runbookMs, scriptMs, load: loadavg()[0] ?? 0 };
    };
    rows.push(await medianOfThree(measure));
  }
  return rows;
}

async function whileBroken(
  lab: Lab,
  { fault, node, settle }: Incident,
  repair: () => Promise<number>,
): Promise<number> {
  await faultNamed(fault).break(lab, node, quietly);
  await settle?.(lab);
  const since = new Date();
  const ms = await repair();
  await endBackOff(lab);
  await untilAllHealthy(lab, since, quietly);
  return ms;
}

/** The repair may go on afterwards, to verify itself or to restore redundancy. */
async function timeUntilServing(
  lab: Lab,
  { isRecovered }: Incident,
  repair: () => Promise<unknown>,
): Promise<number> {
  const began = Date.now();
  const [ms] = await Promise.all([until(() => isRecovered(lab)).then(() => Date.now() - began), repair()]);
  return ms;
}

async function byRunbook({ lab, temporal }: LabFixture, incident: Incident, say: Say): Promise<number> {
  const recovery = await startRecovery(temporal, { cluster: lab.name }, incident.runbook);
  const { gate } = await untilEtcdApprovalRequest(recovery);
  const ms = await timeUntilServing(lab, incident, async () => {
    await approveRequest(recovery, gate!);
    const { outcome } = await waitForResult(recovery);
    if (outcome.status !== 'healed') throw new Error(`not recovered: ${outcome.sentence}`);
  });
  say(await profileOf(recovery, ms));
  return ms;
}
