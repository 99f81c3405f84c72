import { listOf } from '../../text.ts';
import type { EtcdHost } from './observation.ts';

/** Where a run moves old etcd data. `lib/etcd-stop.sh` applies the same rule on the node. */
export interface QuarantineParameters {
  runId: string;
  /** Nodes whose quarantine is next to /var/lib/etcd. Absent in plans up to a11d06fd, whose scripts put it inside. */
  quarantineBeside?: string[];
}

/** Data is moved by renaming, so it cannot leave its file system. */
export function canQuarantineBeside(host: EtcdHost | undefined): boolean {
  return host?.data.ownMount === false;
}

export function quarantineDirectory(
  { runId, quarantineBeside = [] }: QuarantineParameters,
  node: string,
): string {
  return `/var/lib/etcd${quarantineBeside.includes(node) ? '-' : '/'}quarantine-${runId}`;
}

export function quarantinesOn(
  pins: QuarantineParameters,
  nodes: string[],
): [directory: string, nodes: string][] {
  const groups = Map.groupBy(nodes, (node) => quarantineDirectory(pins, node));
  return [...groups].map(([directory, group]) => [directory, listOf(group)]);
}

/** Empty unless OpenShift's own restore would destroy this directory. */
export function vendorRestoreWarning(directory: string): string {
  return directory.startsWith('/var/lib/etcd/')
    ? ' Move it out of /var/lib/etcd before you run cluster-restore.sh, which would either refuse to run or delete it.'
    : '';
}
