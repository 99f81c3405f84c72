import { listOf, sizeOf } from '../../../text.ts';
import { spaceForMember } from '../../etcd-space/disk-space.ts';
import { readableDataDirectories } from '../data-directories.ts';
import { dataDirectory, type Inspection, type ReachableMaster, reachedIn } from '../inspection.ts';
import type { QuorumPreflightFailure } from '../refusals.ts';
import type { SizedSource } from '../sources.ts';

/** Faults that keep etcd from running on a master, with either old or restored data. */
const obstacles: [is: (master: ReachableMaster) => boolean, what: string][] = [
  [
    ({ stalled }) => stalled === 'runtime',
    'the container runtime is not responding (restart it, then the kubelet)',
  ],
  [({ stalled }) => stalled === 'kubelet', 'the kubelet is hung (`sudo systemctl restart kubelet`)'],
  [({ kubeletRuns }) => !kubeletRuns, 'the kubelet is not running (`sudo systemctl start kubelet`)'],
  [({ unmounted }) => unmounted, 'the /var/lib/etcd disk is not mounted'],
  [({ host }) => host?.data.writable === false, '/var/lib/etcd is missing or read-only'],
  [({ host }) => (host?.data.freeBytes ?? 0) < spaceForMember(0), 'the /var/lib/etcd disk is full'],
  [
    ({ host }) => host?.certificates.state !== 'usable',
    'the etcd certificates are missing, damaged or expired',
  ],
  [
    ({ host }) => host?.log.addressRefused !== 0,
    'etcd is configured for an address that the machine does not have (restore the old address)',
  ],
  [
    ({ host }) => host?.manifest.state === 'differs' || host?.manifest.state === 'unparsable',
    'the etcd manifest differs from what the operator wrote (there is a copy in /etc/kubernetes/static-pod-resources)',
  ],
  [
    ({ hasApiServer, isArbiter }) => !hasApiServer && !isArbiter,
    'kube-apiserver-pod.yaml is not in /etc/kubernetes/manifests',
  ],
];

export function checkMasters(inspection: Inspection): QuorumPreflightFailure | undefined {
  const masters = reachedIn(inspection);
  if (inspection.masters.length !== 3)
    return [
      'TopologyNotSupported',
      `a quorum restore requires three masters, but the inventory has ${inspection.masters.length}`,
    ];
  if (!masters.some(({ installed }) => installed))
    return [
      'TopologyNotSupported',
      'these masters were not installed by an etcd operator, so the other members would not be added back',
    ];
  if (masters.every(({ isArbiter }) => isArbiter))
    return ['MastersSilent', 'only the arbiter is reachable, and it has no API server'];
  const found = masters.flatMap((master) => {
    const [, what] = obstacles.find(([is]) => is(master)) ?? [];
    return what === undefined ? [] : [`on ${master.name}, ${what}`];
  });
  return found.length > 0 ? ['MasterUnfit', found.join('; ')] : checkSingleCluster(inspection);
}

function checkSingleCluster(inspection: Inspection): QuorumPreflightFailure | undefined {
  const own = readableDataDirectories(inspection).filter(({ path }) => path === dataDirectory);
  if (new Set(own.map(({ log }) => log.clusterId)).size < 2) return undefined;
  const each = own.map(({ master, log }) => `${log.clusterId} on ${master.name}`);
  return ['TwoPasts', `the masters have data from different clusters: ${listOf(each)}`];
}

export function checkMasterNames(
  { masters, cluster }: Inspection,
  named: string[],
): QuorumPreflightFailure | undefined {
  const unknownName = named.find((node) => !masters.some(({ name }) => name === node));
  return unknownName === undefined ? undefined : ['UnknownNode', `${cluster} has no master ${unknownName}`];
}

/** The snapshot, the restored data and each joining master's database all need space next to the old data. */
export function checkDiskSpace(
  inspection: Inspection,
  { node, bytes }: Pick<SizedSource, 'node' | 'bytes'>,
): QuorumPreflightFailure | undefined {
  const short = reachedIn(inspection).flatMap(({ name, host }) => {
    const free = host?.data.freeBytes ?? 0;
    const needed = (name === node ? 2 : 1) * spaceForMember(bytes);
    return free >= needed
      ? []
      : [`on ${name}, /var/lib/etcd has ${sizeOf(free)} free, but a restore needs ${sizeOf(needed)}`];
  });
  return short.length > 0 ? ['MasterUnfit', short.join('; ')] : undefined;
}
