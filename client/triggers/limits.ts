import { isIPv6 } from 'node:net';

/** Server limits. Tests can override them. */
export interface Limits {
  bodyBytes: number;
  handshakeTimeoutMs: number;
  /** Timeout for the headers, and again for the body. */
  readTimeoutMs: number;
  responseTimeoutMs: number;
  connections: number;
  connectionsPerAddress: number;
  /** For each address of anonymous requests, and each signed-in user. */
  address: RateLimit;
  /** For each authenticated caller. */
  caller: RateLimit;
}

interface RateLimit {
  burst: number;
  perSecond: number;
}

export const defaultLimits: Limits = {
  bodyBytes: 1_000_000,
  handshakeTimeoutMs: 5000,
  readTimeoutMs: 5000,
  responseTimeoutMs: 60_000,
  connections: 200,
  connectionsPerAddress: 50,
  address: { burst: 100, perSecond: 20 },
  caller: { burst: 50, perSecond: 5 },
};

/** How many addresses or callers are tracked. The least recently seen is evicted first. */
const MAX_BUCKETS = 10_000;

export type RateLimiter = (name: string) => 'taken' | 'empty' | 'still empty';

/** One token bucket per name. `still empty` means that the previous request was also refused and already logged. */
export function tokenBuckets({ burst, perSecond }: RateLimit, now = () => performance.now()): RateLimiter {
  const buckets = new Map<string, { left: number; at: number; refused: boolean }>();
  return (name) => {
    const at = now();
    const before = buckets.get(name) ?? { left: burst, at, refused: false };
    const left = Math.min(burst, before.left + ((at - before.at) / 1000) * perSecond);
    const isTaken = left >= 1;
    // Reinsert, so that the first map entry is always the least recently seen.
    buckets.delete(name);
    buckets.set(name, { left: isTaken ? left - 1 : left, at, refused: !isTaken });
    if (buckets.size > MAX_BUCKETS) buckets.delete(buckets.keys().next().value!);
    if (isTaken) return 'taken';
    return before.refused ? 'still empty' : 'empty';
  };
}

/** An IPv6 client usually controls an entire /64, so the network counts as one address. */
export function networkOf(address: string): string {
  if (!isIPv6(address)) return address;
  const [head = '', tail] = address.split('::');
  const groups = head === '' ? [] : head.split(':');
  const filled = tail === undefined ? groups : [...groups, '0', '0', '0', '0'];
  return `${filled.slice(0, 4).join(':')}::/64`;
}
