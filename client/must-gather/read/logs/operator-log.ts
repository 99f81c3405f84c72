import type { UnreachableAddress } from '../../../../domain/cluster/platform-view.ts';

/** The etcd operator's log lines about unreachable members. */
export interface OperatorLog {
  /** The time of the last line, in ISO 8601. */
  newest: string;
  failures: { at: string; address: string; because: string }[];
}

const windowMs = 15 * 60_000;
/** The operator can repeat the same error every second for days. */
const maxFailures = 2000;

const failed =
  /connection error.* dial tcp \[?([\d.]+|[\da-f:]+)\]?:2379: ((?:connect: )?(?:no route to host|connection refused|i\/o timeout))/;

/** Each line starts with a timestamp: `2023-11-10T14:17:44.067767000Z `. */
export function recordOperatorLine(log: OperatorLog, line: string): void {
  const [at = ''] = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/.exec(line) ?? [];
  if (at > log.newest) log.newest = at;
  const [, address, because] = failed.exec(line) ?? [];
  if (address === undefined || because === undefined) return;
  log.failures.push({ at, address, because });
  if (log.failures.length > maxFailures) log.failures.splice(0, maxFailures / 2);
}

/** Uses only the last few minutes, because earlier errors may have been resolved. */
export function unreachedIn({ newest, failures }: OperatorLog): UnreachableAddress[] {
  const recent = failures.filter(({ at }) => Date.parse(newest) - Date.parse(at) < windowMs);
  const same = Map.groupBy(recent, ({ address, because }) => `${address} ${because}`);
  return [...same.values()].map((all) => {
    const { address, because } = all[0]!;
    return { address, because, times: all.length };
  });
}
