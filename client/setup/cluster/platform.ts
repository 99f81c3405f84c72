import { readDetection } from '../../../activities/cluster/platform/read-installation.ts';
import type { Kubernetes } from '../../../activities/connections/api/kubernetes.ts';
import { orUndefined } from '../../../activities/connections/objects/reads.ts';
import { unknownDistribution } from '../../../domain/platform/detect.ts';
import { platformOf } from '../../../domain/platform/index.ts';
import { supportedPlatforms } from '../../../domain/platform/installation.ts';
import { type PlatformName, platformNames } from '../../../domain/platform/platform.ts';
import { setupRefused } from '../error.ts';

/** Refuses any platform that cpr does not support. */
export async function identifyPlatform(api: Kubernetes): Promise<PlatformName> {
  const found = await readDetection(api);
  if (found?.platformName) return found.platformName;
  const runs = found?.runs ?? unknownDistribution;
  if (runs === unknownDistribution)
    for (const platformName of platformNames)
      if (await orUndefined(api.get(platformOf({ platformName }).layout.identifyingObject)))
        return platformName;
  throw setupRefused(
    `The cluster runs ${runs}, which cpr does not support.`,
    `${supportedPlatforms} Nothing was changed.`,
    [api.server, ...(found?.evidence ?? []).map(({ fact }) => fact)].join(': '),
  );
}
