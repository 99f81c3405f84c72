import { messageOf } from '../../../domain/text.ts';
import type { Lab } from '../../../lab/lab.ts';
import { type PracticeFault, type PracticeFaultName, practiceFaults } from '../../../simulator/faults.ts';
import type { Context } from '../../context.ts';
import { progressOf } from '../../terminal/show-progress.ts';
import { loadLab } from '../lab/lab-work.ts';
import type { DemoEnvironment } from './environment.ts';
import type { Narrator } from './narrator.ts';
import type { Scenario } from './scenario.ts';

/** A kubectl command that shows a fault's effect on the lab, before and after the recovery. */
const evidence: Partial<Record<PracticeFaultName, (node: string) => string>> = {
  'kubelet-anonymous': (node) => `get pods -A --field-selector spec.nodeName=${node}`,
  'certificates-expired': () => 'get nodes',
};

export async function injectFault(
  context: Context,
  narrator: Narrator,
  { lab }: DemoEnvironment,
  scenario: Scenario,
): Promise<void> {
  const { fault, node } = scenario;
  const { sentence, onAllMasters }: PracticeFault = practiceFaults[fault];
  narrator.chapter(`The incident: ${fault}${onAllMasters ? '' : ` on ${node}`}`);
  narrator.say(`${sentence} cpr has to diagnose this on its own.`);
  // A simulated control plane has its fault from the start.
  if (!lab) return;
  const { faultNamed } = await loadLab();
  await faultNamed(fault).break(lab, node, { progress: progressOf(context), signal: context.io.signal });
  await showEvidence(narrator, lab, scenario);
}

/** Returns false if only a diagnosis shows this fault. */
export async function showEvidence(
  narrator: Narrator,
  lab: Lab,
  { fault, node }: Scenario,
): Promise<boolean> {
  const command = evidence[fault]?.(node);
  if (command === undefined) return false;
  narrator.showCommand(`kubectl ${command}`);
  const output = await lab
    .kubectl(command.split(' '), { timeoutMs: 30_000 })
    .catch((error: unknown) => messageOf(error).split('\n').at(-1) ?? '');
  narrator.show((output.trim() || 'No resources found').replaceAll(/^/gm, '     '));
  return true;
}
