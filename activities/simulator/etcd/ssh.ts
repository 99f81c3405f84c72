import { failure } from '../../common/failure.ts';
import { etcdMasterIn, type EtcdModel } from './state.ts';

export function requireReachable(cluster: EtcdModel, node: string): void {
  if (!etcdMasterIn(cluster, node).ssh) throw failure('NodeUnreachable', `ssh ${node}: Connection refused`);
}
