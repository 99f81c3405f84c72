import type { MasterObservation } from '../../cluster/observation.ts';
import { factOf, valueOf } from '../../cluster/reading.ts';
import { checkManifests } from '../../run/preflight/masters.ts';
import { preflightFailure } from '../../run/refusals.ts';
import type { StalledNode } from './preflight.ts';
import type { KubeletRestartPreflightFailure } from './refusals.ts';

/**
 * Checks that no static pod would be stopped or replaced once the kubelet works again. A hung or stopped runtime cannot
 * list its pods, and stopping CRI-O also stops the kubelet, so the mirror pods show which manifests existed before.
 */
export function checkStaticPods(
  { node, stall }: StalledNode,
  target: MasterObservation,
): KubeletRestartPreflightFailure | undefined {
  const kubelet = valueOf(target.kubelet);
  if (!kubelet)
    return preflightFailure('EvidenceIncomplete', `could not read the manifests on ${node.name}`, [
      factOf(target.kubelet, node.name, () => ''),
    ]);
  if (stall.runtime === undefined) return checkManifests({ target });
  const pods = valueOf(target.mirrorPods);
  if (!pods)
    return preflightFailure('EvidenceIncomplete', `could not read the static pods on ${node.name}`, [
      { fact: `${node.name}: mirror pods unknown`, source: target.mirrorPods.source },
    ]);
  const expected = new Set(kubelet.manifests.map(({ podName }) => `${podName}-${node.name}`));
  const orphaned = pods.filter(({ name }) => !expected.has(name));
  if (orphaned.length === 0) return undefined;
  return preflightFailure(
    'ManifestChanged',
    `static pods on ${node.name} no longer have a manifest, so the kubelet would stop them as soon as the runtime responds`,
    orphaned.map(({ namespace, name }) => ({
      fact: `${namespace}/${name} has a mirror pod but no manifest`,
      source: target.mirrorPods.source,
    })),
  );
}
