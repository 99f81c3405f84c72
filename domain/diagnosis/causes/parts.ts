/** The parts of a control plane, and what each needs in order to work. A finding names the part that it is about. */

export type Part =
  | 'machine'
  | 'resources'
  | 'clock'
  | 'network'
  | 'certificates'
  | 'services'
  | 'runtime'
  | 'kubelet'
  | 'manifests'
  | 'etcd member'
  | 'API server'
  | 'etcd'
  | 'API'
  | 'API writes'
  | 'permissions'
  | 'controller manager'
  | 'scheduler'
  | 'Node'
  | 'installer'
  | 'master'
  | 'control plane';

interface Dependencies {
  needs: Part[];
  /** For a part that the masters provide together, the parts that must work on enough of those masters. */
  runsOn?: Part[];
}

const staticPod: Part[] = ['kubelet', 'manifests'];

const graph: Record<Part, Dependencies> = {
  machine: { needs: [] },
  resources: { needs: [] },
  clock: { needs: [] },
  network: { needs: [] },
  certificates: { needs: [] },
  services: { needs: ['resources'] },
  runtime: { needs: ['services'] },
  kubelet: { needs: ['runtime', 'certificates'] },
  manifests: { needs: ['runtime', 'certificates'] },
  'etcd member': { needs: [...staticPod, 'machine', 'network', 'etcd'] },
  'API server': { needs: ['etcd member'] },
  etcd: { needs: ['certificates'], runsOn: staticPod },
  API: { needs: ['etcd'], runsOn: ['API server'] },
  'API writes': { needs: ['API'] },
  permissions: { needs: [] },
  'controller manager': { needs: ['API writes', 'permissions'], runsOn: staticPod },
  scheduler: { needs: ['API writes', 'permissions'], runsOn: staticPod },
  Node: { needs: ['machine', 'runtime', 'clock', 'API writes', 'permissions'] },
  installer: { needs: ['Node', 'kubelet'] },
  master: { needs: ['Node', 'API server'] },
  'control plane': { needs: ['master', 'controller manager', 'scheduler'] },
};

/** The part itself, and everything that it needs. */
export function withDependencies(part: Part): Part[] {
  return [part, ...graph[part].needs.flatMap(withDependencies)];
}

export function dependenciesOnMasters(part: Part): Part[] {
  return (graph[part].runsOn ?? []).flatMap(withDependencies);
}
