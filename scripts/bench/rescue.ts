import { loadavg } from 'node:os';
import { exitCodes } from '../../client/exit-codes.ts';
import type { Lab } from '../../lab/lab.ts';
import { withFault } from '../../test/lab/faults/broken.ts';
import { installCpr, type Person } from '../../test/lab/support/rescue/person.ts';
import { approvalPrompt, rescuesOn } from '../../test/lab/support/rescue/rescue-lab.ts';

/** Medians, from the start of the command. */
export interface RescueTimes {
  fault: string;
  /** `ssh HOST sudo id`. */
  loginMs: number;
  diagnosisMs: number;
  planMs: number;
  load: number;
}

const RUNS = 3;
const faults = ['kubelet-certificate-missing', 'certificates-expired-after-shutdown'];

/** Times the archive. Every run is by a new user, without caches or state. */
export async function measureRescue(lab: Lab, say: (text: string) => void): Promise<RescueTimes[]> {
  say('Building the archive');
  const { admin, host } = rescuesOn(lab, await installCpr());
  async function median(command: string, until: RegExp): Promise<number> {
    const times: number[] = [];
    for (let run = 0; run < RUNS; run++) times.push(await timeUntil(await admin(), command, until));
    return times.toSorted((left, right) => left - right)[Math.floor(RUNS / 2)]!;
  }
  const rows: RescueTimes[] = [];
  for (const fault of faults) {
    say(fault);
    const measure = async () => ({
      fault,
      loginMs: await median(`ssh ${host()} sudo id`, /root/),
      diagnosisMs: await median(`cpr diagnose ssh://${host()}`, /Cause/),
      planMs: await median(`cpr rescue ${host()}`, approvalPrompt),
      load: loadavg()[0] ?? 0,
    });
    rows.push(await withFault(lab, fault, 'master-0', measure));
  }
  return rows;
}

async function timeUntil(person: Person, command: string, until: RegExp): Promise<number> {
  const began = performance.now();
  const terminal = person.start(command);
  await terminal.expect(until);
  const took = performance.now() - began;
  if (until === approvalPrompt) {
    terminal.type('no\r');
    await terminal.exits(exitCodes.usage);
  }
  return took;
}
