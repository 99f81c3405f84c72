import type { Kubernetes } from '../../activities/connections/api/kubernetes.ts';
import { orUndefined } from '../../activities/connections/objects/reads.ts';
import { readDetection } from '../../activities/platform/read-installation.ts';
import { unknownDistribution } from '../../domain/platform/detect.ts';
import { supportedPlatforms } from '../../domain/platform/installation.ts';
import type { PlatformName } from '../../domain/platform/platform.ts';
import { setupRefused } from '../error.ts';

/** Objects that only an administrator can read. They identify a cluster whose mirror pods are missing or edited. */
const ownObjects: [PlatformName, string][] = [
  ['openshift', '/api/v1/namespaces/openshift-etcd'],
  ['kubeadm', '/api/v1/namespaces/kube-system/configmaps/kubeadm-config'],
];

/** Refuses any platform that cpr does not support. */
export async function identifyPlatform(api: Kubernetes): Promise<PlatformName> {
  const found = await readDetection(api);
  if (found?.platformName) return found.platformName;
  const runs = found?.runs ?? unknownDistribution;
  if (runs === unknownDistribution)
    for (const [name, path] of ownObjects) if (await orUndefined(api.get(path))) return name;
  throw setupRefused(
    `The cluster runs ${runs}, which cpr does not support.`,
    `${supportedPlatforms} Nothing was changed.`,
    [api.server, ...(found?.evidence ?? []).map(({ fact }) => fact)].join(': '),
  );
}
