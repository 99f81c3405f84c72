import { isIP } from 'node:net';
import type { NodeObject } from './objects.ts';

/** The kubelet uses the first InternalIP. The API accepts any text as an address, and ssh may pass it to a shell. */
export function internalAddress(node: NodeObject): string | undefined {
  const address = node.status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? '';
  return isIP(address) === 0 ? undefined : address;
}
