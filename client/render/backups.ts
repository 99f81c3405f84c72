import { formatRelative } from './time.ts';

/** "Last tested backup: 3 h 10 min ago", with the newest backup if that one is untested. */
export function describeBackups(
  { newest, tested }: { newest?: string | undefined; tested?: string | undefined },
  now: number,
): string {
  const last =
    tested === undefined ? 'No tested backup' : `Last tested backup: ${formatRelative(tested, now)}`;
  return newest === undefined || newest === tested
    ? last
    : `${last}; untested: ${formatRelative(newest, now)}`;
}
