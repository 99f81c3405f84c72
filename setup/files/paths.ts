import { dirname, join } from 'node:path';

/** Paths of a cluster's files, next to the inventory. */
export interface ClusterPaths {
  inventory: string;
  kubeconfig: string;
  sshConfig: string;
  knownHosts: string;
}

export function clusterPaths(inventory: string, cluster: string): ClusterPaths {
  const beside = (ending: string) => join(dirname(inventory), `${cluster}.${ending}`);
  return {
    inventory,
    kubeconfig: beside('kubeconfig'),
    sshConfig: beside('ssh_config'),
    knownHosts: beside('known_hosts'),
  };
}
