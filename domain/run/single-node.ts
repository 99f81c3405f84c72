import type { Observation } from '../cluster/observation.ts';
import { isSingleNode } from '../cluster/topology.ts';

/** Plan parameters of the runbooks that restart a kubelet. */
export interface OnSingleNode {
  /** The target is the only master. */
  singleNode?: true;
}

export function onSingleNode(
  { masters }: Pick<Observation, 'masters'>,
  node: string | undefined,
): OnSingleNode {
  return isSingleNode(masters) && masters[0]?.name === node ? { singleNode: true } : {};
}

/** Empty if there are other masters. */
export function kubeletDowntime({ singleNode }: OnSingleNode): string[] {
  if (!singleNode) return [];
  return [
    'Downtime: this is the only master. The API server and etcd keep running, but until the kubelet is back, normally within a minute, no pod on it starts or stops, and a control plane container that exits stays down.',
  ];
}
