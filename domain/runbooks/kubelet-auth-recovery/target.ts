import type { Classification } from '../../cluster/kubelet/classification/classes.ts';
import { isReached } from '../../cluster/kubelet/classification/classify.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { type Evidence, valueOf } from '../../cluster/reading.ts';
import type { RecoveryRequest } from '../../run/run.ts';
import type { Refuse } from '../../run/verdict.ts';
import { refuse } from './refusals.ts';

export interface ChosenTarget {
  target: MasterObservation;
  seen: Classification;
}

/**
 * Returns the named node, or the affected masters in inventory order. If several cannot authenticate, the caller
 * takes the first recoverable one; a run never recovers two.
 */
export function chooseTargets(
  { cluster, masters }: Observation,
  request: RecoveryRequest,
  classes: Classification[],
): ChosenTarget[] | Refuse {
  const names = request.node === undefined ? affectedMasters(masters, classes) : [request.node];
  if (names.length === 0) {
    return refuse(
      'NodeHealthy',
      `no master of ${cluster} has a kubelet that needs recovery`,
      classes.map(summaryOf),
    );
  }
  const chosen = names.flatMap((name) => {
    const target = masters.find((master) => master.name === name);
    const seen = classes.find(({ node }) => node === name);
    return target && seen ? [{ target, seen }] : [];
  });
  if (chosen.length > 0) return chosen;
  const fact = `masters of ${cluster}: ${masters.map((master) => master.name).join(', ') || 'none'}`;
  return refuse('UnknownNode', `${names.join()} is not a master of ${cluster}`, [
    { fact, source: 'clusters.yaml' },
  ]);
}

/** The masters that cannot authenticate. If none, only the worst one (not Ready first), whose refusal is shown. */
function affectedMasters(masters: MasterObservation[], classes: Classification[]): string[] {
  const lost = classes.filter(({ standing }) => standing === 'lost').map(({ node }) => node);
  if (lost.length > 0) return lost;
  const unhealthy = classes.filter(({ standing }) => standing !== 'healthy');
  const notReady = masters.filter(({ node }) => valueOf(node)?.ready !== 'True').map(({ name }) => name);
  const worst =
    unhealthy.find(({ node }) => notReady.includes(node)) ??
    unhealthy.find(({ standing }) => standing === 'latent') ??
    unhealthy[0];
  return worst ? [worst.node] : [];
}

function summaryOf({ node, sentence }: Classification): Evidence {
  return { fact: sentence, source: `observation of ${node}` };
}

/** Refuses unless the target is an inspected master whose kubelet has an authentication fault. */
export function targetRefusal(
  target: MasterObservation,
  { standing, sentence, evidence }: Classification,
  classes: Classification[],
): Refuse | undefined {
  const { name, node, kubelet } = target;
  if (node.known && !node.value.isMaster) {
    const fact = `Node ${name} has neither the master nor the control-plane role`;
    return refuse('NotAMaster', `${name} is not a master`, [{ fact, source: node.source }]);
  }
  if (!kubelet.known) {
    const reason = isReached(target) ? 'EvidenceIncomplete' : 'NodeUnreachable';
    return refuse(reason, `${name} could not be inspected: ${kubelet.why}`, evidence);
  }
  switch (standing) {
    case 'healthy': {
      const lost = classes.filter((one) => one.standing === 'lost').map(summaryOf);
      return refuse('NodeHealthy', sentence, [...evidence, ...lost]);
    }
    case 'stopped':
      return refuse('KubeletStopped', sentence, evidence);
    case 'unknown':
      return refuse('EvidenceIncomplete', sentence, evidence);
    case 'ailing':
      return refuse('NotAnAuthenticationFault', sentence, evidence);
    case 'latent':
    case 'lost':
      return undefined;
  }
}
