import { platformOf } from '../../platform/index.ts';
import type { OnPlatform } from '../../platform/platform.ts';
import { sizeOf } from '../../text.ts';
import { largestOf } from './disk-space.ts';
import type { KindSize, MemberSpace } from './observation.ts';

/** The threshold of OpenShift's `etcdDatabaseQuotaLowSpace` alert. */
const soonFullAt = 0.65;

export interface Afterwards {
  /** From the member with the largest file. */
  space: Pick<MemberSpace, 'fileBytes' | 'quotaBytes'>;
  kinds: readonly KindSize[];
}

/** Advice for after the recovery: whether etcd will soon fill up again, and what raising the quota involves. */
export function outlookOf({ space, kinds }: Afterwards, on: OnPlatform): string {
  const { fileBytes, quotaBytes } = space;
  const percent = Math.round((100 * fileBytes) / quotaBytes);
  const most = kinds.length === 0 ? '' : ` Largest: ${largestOf(kinds)}.`;
  const filled = `The database uses ${sizeOf(fileBytes)} of ${sizeOf(quotaBytes)} (${percent}%).${most}`;
  return fileBytes < soonFullAt * quotaBytes
    ? `${filled} Find out what wrote so much data, or etcd will fill up again.`
    : `${filled} etcd will soon be full again: delete unneeded objects. ${platformOf(on).advice.raiseQuota(quotaBytes)}`;
}
