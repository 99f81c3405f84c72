import { sizeOf } from '../../text.ts';
import { largestOf } from './disk-space.ts';
import type { KindSize, MemberSpace } from './observation.ts';

/** The threshold of OpenShift's `etcdDatabaseQuotaLowSpace` alert. */
const soonFullAt = 0.65;
const gibibyte = 1024 ** 3;

export interface Afterwards {
  /** From the member with the largest file. */
  space: Pick<MemberSpace, 'fileBytes' | 'quotaBytes'>;
  kinds: readonly KindSize[];
  /** The cluster has `etcds.operator.openshift.io`. */
  isOpenShift: boolean;
}

/** Advice for after the recovery: whether etcd will soon fill up again, and what raising the quota involves. */
export function outlookOf({ space, kinds, isOpenShift }: Afterwards): string {
  const { fileBytes, quotaBytes } = space;
  const percent = Math.round((100 * fileBytes) / quotaBytes);
  const most = kinds.length === 0 ? '' : ` Largest: ${largestOf(kinds)}.`;
  const filled = `The database uses ${sizeOf(fileBytes)} of ${sizeOf(quotaBytes)} (${percent}%).${most}`;
  return fileBytes < soonFullAt * quotaBytes
    ? `${filled} Find out what wrote so much data, or etcd will fill up again.`
    : `${filled} etcd will soon be full again: delete unneeded objects. ${quotaAdvice(quotaBytes, isOpenShift)}`;
}

/** The operator's field is in whole gibibytes. */
function quotaAdvice(quotaBytes: number, isOpenShift: boolean): string {
  if (!isOpenShift)
    return `The quota can be raised (--quota-backend-bytes in the etcd manifest, the same on every member, one master at a time); etcd advises against more than 8 GiB.`;
  return quotaBytes >= 32 * gibibyte
    ? 'The quota is already the largest that OpenShift supports.'
    : 'OpenShift can raise the quota up to 32 GiB (backendQuotaGiB in etcds/cluster, behind a feature gate), but cannot lower it again.';
}
