import { valueOf } from '../reading.ts';
import { canonicalHost, includesHost } from './addresses.ts';
import { ipVariable, urlHostVariable } from './names.ts';
import type { EtcdMaster } from './observation.ts';

/** An address in a pod spec that the Node does not have. */
export interface Mismatch {
  /** The address in the spec. */
  address: string;
  what: string;
  source: string;
  /** True for the target's own pod. Another master's pod may be at an older revision. */
  own: boolean;
}

/**
 * Finds addresses in any master's etcd pod spec that contradict this master's Node. The Node may have additional
 * addresses, for example in a second address family.
 */
export function specMismatches(master: EtcdMaster, masters: EtcdMaster[]): Mismatch[] {
  const node = valueOf(master.node);
  if (!node) return [];
  return masters.flatMap(({ name, pod }) => {
    const seen = valueOf(pod);
    if (!pod.known || seen?.state !== 'present') return [];
    return [ipVariable(master.name), urlHostVariable(master.name)].flatMap((variable): Mismatch[] => {
      const value = seen.env[variable];
      if (value === undefined || includesHost(node.internalIps, value)) return [];
      const what = `${variable}=${value} in pod etcd-${name}`;
      return [{ address: canonicalHost(value), what, source: pod.source, own: name === master.name }];
    });
  });
}

/** Every address that any pod spec assigns to this master. Used to match it to a member at an old address. */
export function specAddresses(master: EtcdMaster, masters: EtcdMaster[]): string[] {
  const values = masters.flatMap(({ pod }) => {
    const seen = valueOf(pod);
    if (seen?.state !== 'present') return [];
    return [seen.env[ipVariable(master.name)], seen.env[urlHostVariable(master.name)]];
  });
  return [...new Set(values.flatMap((value) => (value === undefined ? [] : [canonicalHost(value)])))];
}
