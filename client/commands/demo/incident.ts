import { faultNamed } from '../../../lab/faults/index.ts';
import type { Lab } from '../../../lab/lab.ts';
import type { Context } from '../../context.ts';
import { progressOf } from '../lab/lab-work.ts';
import type { DemoEnvironment } from './environment.ts';
import type { Narrator } from './narrator.ts';

export const FAULT = 'kubelet-anonymous';
export const NODE = 'master-1';

export async function breakKubelet(
  context: Context,
  narrator: Narrator,
  { lab }: DemoEnvironment,
): Promise<void> {
  narrator.chapter(`The incident: the kubelet on ${NODE} loses its credentials`);
  narrator.say(
    `The demo deletes the kubelet client certificate on ${NODE} and replaces the bootstrap credential, which the kubelet needs ` +
      'to request a new certificate, with one that the API server rejects. cpr has to diagnose this on its own.',
  );
  // A simulated control plane has this fault from the start.
  if (!lab) return;
  await faultNamed(FAULT).break(lab, NODE, { progress: progressOf(context), signal: context.io.signal });
  narrator.say(`Pods that the API server still lists on ${NODE}:`);
  narrator.show(await podsOn(lab));
  narrator.say("The node's etcd and API server keep running, but are no longer visible or manageable.");
}

export async function podsOn(lab: Lab): Promise<string> {
  const args = ['get', 'pods', '-A', '--field-selector', `spec.nodeName=${NODE}`];
  const listed = await lab.kubectl(args, { timeoutMs: 20_000 });
  return (listed.trim() || 'no pods').replaceAll(/^/gm, '     ');
}
