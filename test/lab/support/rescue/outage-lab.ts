import type { TestContext } from 'node:test';
import { waitUntil } from '../../../../lab/host/wait.ts';
import { type Outage, reboot, untilApiServersReady } from '../../faults/outages.ts';
import type { LabRequest } from '../use-lab.ts';
import { recordConfiguration } from './record.ts';
import { approve, openRescueLab, type rescuesOn } from './rescue-lab.ts';

export async function openOutageLab(request: LabRequest) {
  return await outagesOn(await openRescueLab(request));
}

export async function outagesOn(rescues: ReturnType<typeof rescuesOn>) {
  const { lab, sh, host, admin, expectRescued } = rescues;
  const ada = await admin();
  const untilDiagnosed = (pattern: RegExp) =>
    waitUntil(
      `the diagnosis matches ${pattern}`,
      async () => {
        const { text } = await ada.sh(`cpr diagnose ssh://${host()}`);
        return pattern.test(text.replaceAll(/\s+/g, ' ')) || text;
      },
      { withinMs: 90_000, everyMs: 3000 },
    );
  const untilHealthy = async () => {
    await untilApiServersReady(lab);
    await untilDiagnosed(/: healthy/);
  };
  /** After the reboot, no container runs and the API is down. */
  const breakAll = async ({ inject, cause }: Omit<Outage, 'manually'>) => {
    for (const node of lab.masters) await sh(node, inject);
    await reboot(lab);
    await untilDiagnosed(cause);
  };
  const startRescue = () => ada.start(`cpr rescue ${host()}`);
  return {
    ...rescues,
    person: ada,
    untilDiagnosed,
    untilHealthy,
    breakAll,
    record: async () => {
      await untilHealthy();
      for (const node of lab.masters) await recordConfiguration(lab, node);
    },
    startRescue,
    /** One rescue runs these runbooks in order, and the repair survives a reboot. */
    expectRepaired: async (t: TestContext, ...runbooks: string[]) => {
      const terminal = startRescue();
      for (const runbook of runbooks) await approve(terminal, runbook);
      const screen = await expectRescued(t, ada, terminal);
      await reboot(lab);
      await untilHealthy();
      return screen;
    },
  };
}
