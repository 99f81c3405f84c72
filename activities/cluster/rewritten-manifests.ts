import type { StaticPodManifest } from '../../domain/cluster/observation.ts';
import { type Reading, valueOf } from '../../domain/cluster/reading.ts';
import type { PodObject } from '../connections/objects/objects.ts';
import { listWholeMirrorPods } from '../connections/objects/reads.ts';
import type { NodeObservation } from '../kubelet/parse/kubelet.ts';
import { podDigest } from '../kubelet/parse/pod-digest.ts';
import { type ApiSession, readUnlessBrief } from './api-session.ts';
import { mapReading } from './readings.ts';

/**
 * kubeadm and configuration management rewrite manifests without changing them, and the kubelet then keeps the pod.
 * Such a manifest is not a pending change. If its mirror pod cannot be read, it still counts as one.
 */
export async function withoutRewrites(
  reading: Reading<NodeObservation>,
  session: ApiSession,
): Promise<Reading<NodeObservation>> {
  const { kubelet, podDigests } = valueOf(reading) ?? {};
  if (!kubelet || !podDigests) return reading;
  const { nodeName } = kubelet;
  const pods = await readUnlessBrief(session, `GET pods on ${nodeName}`, (api) =>
    listWholeMirrorPods(api, nodeName),
  );
  const manifests = kubelet.manifests.map((manifest) => {
    const { writtenSince: _, ...unchanged } = manifest;
    const running = valueOf(pods)?.find((pod) => mirrors(pod, manifest));
    return running && podDigest(running) === podDigests[manifest.file] ? unchanged : manifest;
  });
  return mapReading(reading, (own) => ({ ...own, kubelet: { ...kubelet, manifests } }));
}

function mirrors({ metadata }: PodObject, { runningHash }: StaticPodManifest): boolean {
  return runningHash !== undefined && metadata?.annotations?.['kubernetes.io/config.mirror'] === runningHash;
}
