import { defaultDataDirectory } from '../../../cluster/etcd/names.ts';
import { layoutProblem, spaceForMember } from '../../../cluster/etcd/support.ts';
import { platformOf } from '../../../platform/index.ts';
import { listOf, sizeOf } from '../../../text.ts';
import { isInPlace, readableDataDirectories } from '../data-directories.ts';
import { type Inspection, type ReachableMaster, reachedIn } from '../inspection.ts';
import { type Obstacle, restoreOn } from '../platforms.ts';
import type { QuorumPreflightFailure } from '../refusals.ts';
import type { SizedSource } from '../sources.ts';

/** Faults that keep etcd from running on a master, with either old or restored data. */
function obstaclesOn(master: ReachableMaster, inspection: Inspection): Obstacle[] {
  const { stalled, host } = master;
  const directory = dataDirectoryOf(master);
  const layout = layoutProblem(host?.data) ?? '';
  return [
    [stalled === 'runtime', 'the container runtime is not responding (`cpr recover` restarts it)'],
    [stalled === 'kubelet', 'the kubelet is hung (`sudo systemctl restart kubelet`)'],
    [!master.kubeletRuns, 'the kubelet is not running (`sudo systemctl start kubelet`)'],
    ...restoreOn(inspection).obstacles(master),
    [layout, layout],
    [master.unmounted, `the ${directory} disk is not mounted`],
    [host?.data.writable === false, `${directory} is missing or read-only`],
    [(host?.data.freeBytes ?? 0) < spaceForMember(0), `the ${directory} disk is full`],
    ...configurationFaults(master),
    [master.probeError, `etcd cannot be asked whether it has a leader (${master.probeError})`],
    [
      !master.hasApiServer && !master.isArbiter,
      `${platformOf(inspection).layout.apiServerManifestName} is not in /etc/kubernetes/manifests`,
    ],
  ];
}

function configurationFaults({ host }: ReachableMaster): Obstacle[] {
  return [
    [host?.certificates.state !== 'usable', 'the etcd certificates are missing, damaged or expired'],
    [
      host?.log.addressRefused !== 0 || host.missingAddress,
      'etcd is configured for an address that the machine does not have (restore the old address)',
    ],
    [
      host?.manifest.state === 'differs' || host?.manifest.state === 'unparsable',
      'the etcd manifest differs from what the operator wrote (there is a copy in /etc/kubernetes/static-pod-resources)',
    ],
  ];
}

function dataDirectoryOf({ host }: ReachableMaster): string {
  return host?.data.path ?? defaultDataDirectory;
}

export function checkMasters(inspection: Inspection): QuorumPreflightFailure | undefined {
  const masters = reachedIn(inspection);
  if (masters.every(({ isArbiter }) => isArbiter))
    return ['MastersSilent', 'only the arbiter is reachable, and it has no API server'];
  const found = masters.flatMap((master) => {
    const [, what] = obstaclesOn(master, inspection).find(([is]) => is) ?? [];
    return what === undefined ? [] : [`on ${master.name}, ${what}`];
  });
  return found.length > 0 ? ['MasterUnfit', found.join('; ')] : checkSingleCluster(inspection);
}

function checkSingleCluster(inspection: Inspection): QuorumPreflightFailure | undefined {
  const own = readableDataDirectories(inspection).filter(isInPlace);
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
  const short = reachedIn(inspection).flatMap((master) => {
    const { name, host } = master;
    const free = host?.data.freeBytes ?? 0;
    const needed = (name === node ? 2 : 1) * spaceForMember(bytes);
    return free >= needed
      ? []
      : [
          `on ${name}, ${dataDirectoryOf(master)} has ${sizeOf(free)} free, but a restore needs ${sizeOf(needed)}`,
        ];
  });
  return short.length > 0 ? ['MasterUnfit', short.join('; ')] : undefined;
}
