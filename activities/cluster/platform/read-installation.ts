import type { Reading } from '../../../domain/cluster/reading.ts';
import {
  detectFencing,
  type Detection,
  detectPlatform,
  mayHaveFencing,
} from '../../../domain/platform/detect.ts';
import { platformOf } from '../../../domain/platform/index.ts';
import {
  type InspectedMaster,
  installationOf,
  isRecognized,
  type WithInstallation,
} from '../../../domain/platform/installation.ts';
import { verbatim } from '../../common/redact.ts';
import { type ClusterAccess, withApi } from '../../connections/api/cluster-api.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import { readInfrastructure } from '../../connections/objects/platform-reads.ts';
import {
  listApiServerPods,
  listSomeNodes,
  orUndefined,
  readVersion,
} from '../../connections/objects/reads.ts';
import { parseNode } from '../control-plane/parse/objects.ts';
import { readingOf } from '../control-plane/readings.ts';
import { observeNodeInstallation } from '../kubelet/observe-kubelet.ts';
import { accessOn } from './platforms.ts';

const TIMEOUT_MS = 12_000;

type Found = Pick<WithInstallation, 'installation'>;

/** What the API shows about the platform. */
export async function readDetection(api: Kubernetes): Promise<Detection | undefined> {
  const [{ gitVersion = '' }, nodes, pods] = await Promise.all([
    readVersion(api),
    listSomeNodes(api),
    listApiServerPods(api),
  ]);
  const found = detectPlatform({
    version: verbatim(gitVersion, 100),
    nodes: nodes.map((node) => ({
      name: verbatim(node.metadata?.name ?? '', 253),
      isMaster: parseNode(node).isMaster,
      osImage: verbatim(node.status?.nodeInfo?.osImage ?? '', 100),
      keys: Object.keys({ ...node.metadata?.labels, ...node.metadata?.annotations }).map((key) =>
        verbatim(key),
      ),
    })),
    apiServers: pods.flatMap(({ metadata: { namespace = '', name = '', annotations = {} } = {} }) =>
      'kubernetes.io/config.mirror' in annotations
        ? { namespace: verbatim(namespace), name: verbatim(name), keys: Object.keys(annotations) }
        : [],
    ),
  });
  const masters = new Set(
    nodes.filter((node) => parseNode(node).isMaster).map(({ metadata }) => metadata?.name),
  );
  if (!mayHaveFencing(found?.platformName, masters.size)) return found;
  const infrastructure = await orUndefined(readInfrastructure(api));
  return detectFencing(infrastructure?.status?.controlPlaneTopology, 'GET infrastructures/cluster') ?? found;
}

/** Queries the API only if the masters' results are inconclusive, so a typical installation needs no request. */
export async function readInstallation(
  { cluster }: Pick<ClusterAccess, 'cluster'>,
  masters: InspectedMaster[],
  detect: () => Promise<Detection | undefined>,
): Promise<Found> {
  const found = installationOf(cluster, masters);
  const isAmbiguous = mayHaveFencing(platformOf(cluster).name, Object.keys(cluster.masters).length);
  if (found.installation?.mismatch || (masters.some(isRecognized) && !isAmbiguous)) return found;
  return installationOf(cluster, masters, await detect());
}

/** For an observation whose scripts do not report the installation. `seen`: what they returned on each master. */
export async function inspectInstallation(
  access: ClusterAccess,
  seen: { name: string; reading: Reading<unknown> }[],
  apiResponds: boolean,
): Promise<Found> {
  if (accessOn(access.cluster).isInstallationKnown(seen.map(({ reading }) => reading))) return {};
  const masters = seen.filter(({ reading }) => reading.known || reading.cause !== 'NodeUnreachable');
  return askForInstallation(
    access,
    masters.map(({ name }) => name),
    apiResponds,
  );
}

/** Throws only if `signal` aborts. Omit masters and an API that just failed to respond, to avoid their timeouts. */
export async function askForInstallation(
  access: ClusterAccess,
  masters = Object.keys(access.cluster.masters),
  apiResponds = true,
): Promise<Found> {
  const { transport, signal } = access;
  const inspected = await Promise.all(
    masters.map(async (name) => ({
      name,
      node: await readingOf(
        observeNodeInstallation(transport, name, { signal, timeoutMs: TIMEOUT_MS }),
        `ssh ${name}: observe-kubelet.sh`,
      ),
    })),
  );
  const found = await readInstallation(access, inspected, async () => {
    const limited = { ...access, signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]) };
    return apiResponds ? withApi(limited, readDetection).catch(() => undefined) : undefined;
  });
  signal.throwIfAborted();
  return found;
}
