import type { MasterObservation } from '../cluster/observation.ts';
import { factOf, valueOf } from '../cluster/reading.ts';
import { manifestObjection } from '../run/guards/masters.ts';
import { objection } from '../run/refusals.ts';
import type { Stalled } from './guards.ts';
import type { KubeletRestartObjection } from './refusals.ts';

/**
 * Checks that no static pod would be stopped or replaced once the kubelet works again. A hung or stopped runtime cannot
 * list its pods, and stopping CRI-O also stops the kubelet, so the mirror pods show which manifests existed before.
 */
export function podsObjection(
  { node, stall }: Stalled,
  target: MasterObservation,
): KubeletRestartObjection | undefined {
  const kubelet = valueOf(target.kubelet);
  if (!kubelet)
    return objection('EvidenceIncomplete', `could not read the manifests on ${node.name}`, [
      factOf(target.kubelet, node.name, () => ''),
    ]);
  if (stall.runtime === undefined) return manifestObjection({ target });
  const pods = valueOf(target.mirrorPods);
  if (!pods)
    return objection('EvidenceIncomplete', `could not read the static pods on ${node.name}`, [
      { fact: `${node.name}: mirror pods unknown`, source: target.mirrorPods.source },
    ]);
  const written = new Set(kubelet.manifests.map(({ podName }) => `${podName}-${node.name}`));
  const gone = pods.filter(({ name }) => !written.has(name));
  if (gone.length === 0) return undefined;
  return objection(
    'ManifestChanged',
    `static pods on ${node.name} no longer have a manifest, so the kubelet would stop them as soon as the runtime responds`,
    gone.map(({ namespace, name }) => ({
      fact: `${namespace}/${name} has a mirror pod but no manifest`,
      source: target.mirrorPods.source,
    })),
  );
}
