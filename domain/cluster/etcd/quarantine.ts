import { platformOf } from '../../platform/index.ts';
import type { OnPlatform } from '../../platform/platform.ts';
import { listOf } from '../../text.ts';
import { defaultDataDirectory } from './names.ts';
import type { EtcdHost } from './observation.ts';

/** Where a run moves old etcd data. `lib/etcd/etcd-stop.sh` applies the same rule on the node. */
export interface QuarantineParameters extends OnPlatform {
  runId: string;
  /** Nodes whose quarantine is next to /var/lib/etcd. Absent in plans up to a11d06fd, whose scripts put it inside. */
  quarantineBeside?: string[];
  /** The data directory of each node that does not use /var/lib/etcd. */
  dataDirectories?: Record<string, string>;
}

export function dataDirectoriesOf(
  hosts: [node: string, host: EtcdHost | undefined][],
): Pick<QuarantineParameters, 'dataDirectories'> {
  const custom = hosts.flatMap(([node, host]) =>
    host?.data.path === undefined ? [] : [[node, host.data.path] as const],
  );
  return custom.length === 0 ? {} : { dataDirectories: Object.fromEntries(custom) };
}

export function dataDirectory({ dataDirectories }: QuarantineParameters, node: string): string {
  return dataDirectories?.[node] ?? defaultDataDirectory;
}

/** Data is moved by renaming it, so the quarantine must be inside a data directory that is its own file system. */
export function canQuarantineBeside(host: EtcdHost | undefined): boolean {
  return host?.data.ownMount === false;
}

export function quarantineDirectory(params: QuarantineParameters, node: string): string {
  const { runId, quarantineBeside = [] } = params;
  const separator = quarantineBeside.includes(node) ? '-' : '/';
  return `${dataDirectory(params, node)}${separator}quarantine-${runId}`;
}

export function quarantinesOn(
  params: QuarantineParameters,
  nodes: string[],
): [directory: string, nodes: string][] {
  const groups = Map.groupBy(nodes, (node) => quarantineDirectory(params, node));
  return [...groups].map(([directory, group]) => [directory, listOf(group)]);
}

export function vendorRestoreWarning(directory: string, on: OnPlatform): string {
  return platformOf(on).advice.onKeptData(directory);
}
