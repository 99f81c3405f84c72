import type { UnreachableAddress } from '../../domain/cluster/platform-view.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import { readEtcdOperatorLog } from '../connections/objects/platform-reads.ts';

/** More than any cluster has members, even counting old addresses. */
const MAX_ADDRESSES = 20;

/** Lists member addresses that the etcd operator cannot reach, which reveals a master whose address changed. */
export async function readUnreached(api: Kubernetes): Promise<UnreachableAddress[]> {
  return parseUnreached(await readEtcdOperatorLog(api));
}

/** `dial tcp 10.32.105.71:2379: connect: no route to host` */
const dialErrorPattern =
  /dial tcp \[?([0-9a-fA-F.:]{3,45}?)\]?:(?:2379|2380): (?:connect: )?(no route to host|connection refused|i\/o timeout)/g;

export function parseUnreached(log: string): UnreachableAddress[] {
  const found = new Map<string, UnreachableAddress>();
  for (const [, address = '', because = ''] of log.matchAll(dialErrorPattern)) {
    const key = `${address} ${because}`;
    const seen = found.get(key) ?? { address, because, times: 0 };
    seen.times += 1;
    if (found.size < MAX_ADDRESSES || found.has(key)) found.set(key, seen);
  }
  return [...found.values()];
}
