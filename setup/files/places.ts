import { dirname, join } from 'node:path';

/** Paths of a cluster's files, next to the inventory. */
export interface Places {
  inventory: string;
  kubeconfig: string;
  sshConfig: string;
  knownHosts: string;
}

export function placesOf(inventory: string, cluster: string): Places {
  const beside = (ending: string) => join(dirname(inventory), `${cluster}.${ending}`);
  return {
    inventory,
    kubeconfig: beside('kubeconfig'),
    sshConfig: beside('ssh_config'),
    knownHosts: beside('known_hosts'),
  };
}
