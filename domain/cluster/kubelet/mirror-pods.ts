import type { KubeletEvidence, MasterObservation, MirrorPod, StaticPodManifest } from '../observation.ts';

/**
 * Describes each manifest on the node that lacks a current mirror pod.
 *
 * Ready and Running are not reliable: a dead kubelet's mirror pods report both indefinitely. With `since` (the
 * kubelet's start on the API server's clock, ISO 8601), each pod must have a newer status.
 */
export function mirrorGaps(
  { nodeName, manifests, runtime }: Pick<KubeletEvidence, 'nodeName' | 'manifests' | 'runtime'>,
  pods: MirrorPod[],
  since?: string,
): string[] {
  if (runtime === 'silent') return [`the container runtime on ${nodeName} is unresponsive`];
  if (runtime === 'unknown') return [`the pods on ${nodeName} cannot be listed without jq and crictl`];
  // Every master has manifests, so an empty list means that they could not be read.
  if (manifests.length === 0) return [`no static pod manifest was found on ${nodeName}`];
  return manifests.flatMap((manifest) => gapOf(manifest, nodeName, pods, since) ?? []);
}

/** Only confirmed gaps: empty if the node, its container runtime or its pods could not be read. */
export function missingMirrorPods({ kubelet, mirrorPods }: MasterObservation): string[] {
  if (!kubelet.known || !mirrorPods.known || (kubelet.value.runtime ?? 'answers') !== 'answers') return [];
  return mirrorGaps(kubelet.value, mirrorPods.value);
}

function gapOf(
  { namespace, podName, runningHash, file }: StaticPodManifest,
  node: string,
  pods: MirrorPod[],
  since: string | undefined,
): string | undefined {
  const name = `${podName}-${node}`;
  if (runningHash === undefined) return `${file} has no running pod sandbox`;
  const pod = pods.find((one) => one.namespace === namespace && one.name === name);
  if (!pod) return `mirror pod ${namespace}/${name} is missing`;
  if (pod.terminating) return `mirror pod ${namespace}/${name} is being deleted`;
  if (pod.configHash !== runningHash)
    return `mirror pod ${namespace}/${name} does not match the running manifest`;
  if (since === undefined || isNotOlder(pod.statusTime, since)) return undefined;
  return pod.statusTime === undefined
    ? `mirror pod ${namespace}/${name} has no status from the kubelet yet`
    : `the status of mirror pod ${namespace}/${name} is older than the restart`;
}

/** Kubernetes timestamps have whole seconds and systemd's have fractions, so the same second counts as not older. */
function isNotOlder(time: string | undefined, since: string): boolean {
  return Date.parse(time ?? '') >= Math.floor(Date.parse(since) / 1_000) * 1_000;
}
