import type { MasterObservation } from '../cluster/observation.ts';
import { factOf, valueOf } from '../cluster/reading.ts';
import { manifestObjection } from '../run/guards/masters.ts';
import { objection } from '../run/refusals.ts';
import type { Stalled } from './guards.ts';
import type { KubeletRestartObjection } from './refusals.ts';

/**
 * Why static pods would be stopped or replaced as soon as the kubelet works again. A runtime that hangs or is stopped cannot
 * say what runs, and stopping CRI-O stops the kubelet too. The API still has a mirror pod for each manifest that was there before.
 */
export function podsObjection(
  { node, stall }: Stalled,
  target: MasterObservation,
): KubeletRestartObjection | undefined {
  const kubelet = valueOf(target.kubelet);
  if (!kubelet)
    return objection('EvidenceIncomplete', `the manifests on ${node.name} could not be read`, [
      factOf(target.kubelet, node.name, () => ''),
    ]);
  if (stall.runtime === undefined) return manifestObjection({ target });
  const pods = valueOf(target.mirrorPods);
  if (!pods)
    return objection('EvidenceIncomplete', `the static pods of ${node.name} could not be read`, [
      { fact: `${node.name}: its mirror pods are not known`, source: target.mirrorPods.source },
    ]);
  const written = new Set(kubelet.manifests.map(({ podName }) => `${podName}-${node.name}`));
  const gone = pods.filter(({ name }) => !written.has(name));
  if (gone.length === 0) return undefined;
  return objection(
    'ManifestChanged',
    `static pods on ${node.name} have no manifest any more, and the kubelet would stop them as soon as its runtime answers`,
    gone.map(({ namespace, name }) => ({
      fact: `${namespace}/${name} has a mirror pod, and no manifest is there for it`,
      source: target.mirrorPods.source,
    })),
  );
}
