import { parseNode } from '../../activities/cluster/parse-objects.ts';
import { isNodeName } from '../node-name.ts';
import type { Collected } from '../read/collect.ts';
import { objectsOf } from './objects.ts';

/**
 * Master names from Nodes, the etcd operator's status or static pods; a master's Node may be missing. Host names
 * from logs are only a fallback, because they may omit the domain.
 */
export function mastersIn(collected: Collected): string[] {
  const shown = [
    ...objectsOf(collected, 'Node')
      .filter((node) => parseNode(node).isMaster)
      .map(({ metadata }) => metadata?.name),
    ...objectsOf(collected, 'Etcd').flatMap(({ status }) =>
      (status?.nodeStatuses ?? []).map(({ nodeName }) => nodeName),
    ),
    ...objectsOf(collected, 'Pod')
      .filter(({ metadata, spec }) => metadata?.name === `etcd-${spec?.nodeName}`)
      .map(({ spec }) => spec?.nodeName),
    ...collected.masters,
  ].filter(isNodeName);
  return [...new Set(shown.length > 0 ? shown : hostsIn(collected).filter(isNodeName))].sort();
}

/** All masters share one log file, whereas per-node logs can belong to any node. */
function hostsIn({ kubeletLogs }: Collected): string[] {
  return [...kubeletLogs]
    .filter(([file]) => file.includes('host_service_logs/masters/'))
    .flatMap(([, logs]) => Array.from(logs.keys()));
}
