import type { CopyRecord } from '../../../domain/backups/record.ts';

export const day = 86_400_000;
export const now = '2026-11-28T06:00:00.000Z';

export function copy(daysAgo: number, change: Partial<CopyRecord> = {}): CopyRecord {
  return {
    cluster: 'prod-eu-1',
    run: `er-${daysAgo}`,
    time: new Date(Date.parse(now) - daysAgo * day).toISOString(),
    node: 'master-0',
    recipient: 'age1…',
    sha256: 'a'.repeat(64),
    bytes: 20512,
    revision: 4711,
    fileSha256: 'b'.repeat(64),
    fileBytes: 20800,
    ...change,
  };
}
