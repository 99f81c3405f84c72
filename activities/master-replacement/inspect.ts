import { perPlatform } from '../../domain/platform/index.ts';
import type { RecoveryRequest } from '../../domain/run/run.ts';
import {
  hasNoEtcd,
  type ReplacementObservation,
} from '../../domain/runbooks/master-replacement/observation.ts';
import { readingOf } from '../cluster/control-plane/readings.ts';
import { observeEtcd } from '../cluster/etcd/observe/observe-etcd.ts';
import { inspectInstallation } from '../cluster/platform/read-installation.ts';
import type { ClusterRegistry } from '../common/cluster-registry.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { findNode, inspectJoin } from './inspect-join.ts';
import { inspectProvisioning } from './openshift/inspect.ts';

export type InspectInput = Pick<RecoveryRequest, 'cluster' | 'node' | 'replace'>;

const inspectOn = perPlatform<
  (...args: Parameters<typeof inspectJoin>) => Promise<Partial<ReplacementObservation>>
>({
  kubeadm: inspectJoin,
  openshift: (_registry, access, { name }) => inspectProvisioning(access, name),
});

/** Unreadable values are returned as unknown. Without `node`, the first blank master is the one to replace. */
export async function inspectReplacement(
  registry: ClusterRegistry,
  access: ClusterAccess,
  { node, replace }: InspectInput,
): Promise<ReplacementObservation> {
  const { cluster, signal } = access;
  const observing = observeEtcd(access);
  const name = node ?? (await observing).masters.find(hasNoEtcd)?.name ?? '';
  const entry = Object.hasOwn(cluster.masters, name) ? cluster.masters[name] : undefined;
  const isRescue = cluster.session !== undefined;
  const observeOthers = async () => {
    const etcd = await observing;
    const others = etcd.masters.flatMap((master) =>
      master.name === name ? [] : { name: master.name, reading: master.host },
    );
    return { ...etcd, ...(await inspectInstallation(access, others, etcd.api.known)), isRescue };
  };
  if (!entry) return await observeOthers();
  const [common, nodeUid, own] = await Promise.all([
    observeOthers(),
    readingOf(
      findNode(access, name).then((found) => ({ ...(found?.metadata?.uid && { uid: found.metadata.uid }) })),
      `GET nodes/${name}`,
    ),
    inspectOn(cluster)(registry, access, { name, entry }, replace),
  ]);
  signal.throwIfAborted();
  return { ...common, ...own, old: { name, entry, nodeUid } };
}
