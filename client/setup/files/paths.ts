import { dirname, join } from 'node:path';

export type ClusterPaths = ReturnType<typeof clusterPaths>;

/** Paths of a cluster's files, next to the inventory. */
export function clusterPaths(inventory: string, cluster: string) {
  const beside = (ending: string) => join(dirname(inventory), `${cluster}.${ending}`);
  return {
    inventory,
    kubeconfig: beside('kubeconfig'),
    sshConfig: beside('ssh_config'),
    knownHosts: beside('known_hosts'),
  };
}
