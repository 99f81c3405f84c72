import { faultNamed } from '../../../lab/faults/index.ts';
import { messageOf } from '../../../lab/host/message.ts';
import type { Lab } from '../../../lab/lab.ts';
import type { Context } from '../../context.ts';
import { progressOf } from '../lab/lab-work.ts';
import type { DemoEnvironment } from './environment.ts';
import type { Narrator } from './narrator.ts';

/** The fault that the demo injects, and how it shows the effect. */
export interface Incident {
  fault: string;
  node: string;
  /** The arguments of `cpr lab break` that repeat the incident. */
  again: string;
  title: string;
  cause: string;
  effect: string;
  /** Introduce `evidence` before and after the recovery. */
  before: string;
  after: string;
  evidence: (lab: Lab) => Promise<string>;
}

const NODE = 'master-1';

export const kubeletIncident: Incident = {
  fault: 'kubelet-anonymous',
  node: NODE,
  again: 'kubelet-anonymous master-2',
  title: `the kubelet on ${NODE} loses its credentials`,
  cause:
    `The demo deletes the kubelet client certificate on ${NODE} and replaces the bootstrap credential, which the kubelet needs ` +
    'to request a new certificate, with one that the API server rejects.',
  effect: "The node's etcd and API server keep running, but are no longer visible or manageable.",
  before: `Pods that the API server still lists on ${NODE}:`,
  after: `Pods that the API server now lists on ${NODE}:`,
  evidence: async (lab) => {
    const args = ['get', 'pods', '-A', '--field-selector', `spec.nodeName=${NODE}`];
    return (await lab.kubectl(args, { timeoutMs: 20_000 })).trim() || 'no pods';
  },
};

export const certificatesIncident: Incident = {
  fault: 'certificates-expired',
  node: 'master-0',
  again: 'certificates-expired',
  title: 'the control plane certificates expire',
  cause:
    "kubeadm's certificates are valid for a year. The demo replaces them with short-lived ones, " +
    'and waits until they expire.',
  effect:
    'All containers keep running, but no client trusts the API server, and the controllers have stopped working.',
  before: 'The result of kubectl get nodes:',
  after: 'The result of kubectl get nodes now:',
  evidence: (lab) =>
    lab
      .kubectl(['get', 'nodes'], { timeoutMs: 30_000 })
      .catch((error: unknown) => messageOf(error).split('\n').at(-1) ?? ''),
};

export async function injectFault(
  context: Context,
  narrator: Narrator,
  { lab }: DemoEnvironment,
  incident: Incident,
): Promise<void> {
  narrator.chapter(`The incident: ${incident.title}`);
  narrator.say(`${incident.cause} cpr has to diagnose this on its own.`);
  // A simulated control plane has its fault from the start.
  if (!lab) return;
  const options = { progress: progressOf(context), signal: context.io.signal };
  await faultNamed(incident.fault).break(lab, incident.node, options);
  await showEvidence(narrator, lab, incident, 'before');
  narrator.say(incident.effect);
}

export async function showEvidence(
  narrator: Narrator,
  lab: Lab,
  incident: Incident,
  when: 'before' | 'after',
): Promise<void> {
  narrator.say(incident[when]);
  narrator.show((await incident.evidence(lab)).trim().replaceAll(/^/gm, '     '));
}
