import { type Difference, isMissingEtcdManifest } from '../../cluster/host/differences.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { isFixedBy } from '../causes/causes.ts';
import type { Finding } from '../finding.ts';

/**
 * Whether the difference is the missing manifest of a member that an etcd runbook must start. Writing the manifest again
 * would start the member without that runbook's checks of its data.
 */
export function awaitsEtcdRunbook(
  difference: Difference,
  master: MasterObservation,
  causes: Finding[],
  { masters }: Observation,
): boolean {
  if (!isMissingEtcdManifest(difference)) return false;
  // Without a quorum, a member with older data can help to elect a leader that lacks acknowledged writes. The restore
  // can start a member only from a manifest that exists, such as that of an OpenShift revision.
  const needsQuorum = masters.length > 1 && causes.some((cause) => isFixedBy('EtcdQuorumRestore', cause));
  return (needsQuorum && difference.reference === 'revision') || awaitsNewMember(master, causes);
}

/** etcd cannot start on a master whose member was removed. EtcdRecovery adds one, with the quarantined manifest. */
function awaitsNewMember({ name, kubelet }: MasterObservation, causes: Finding[]): boolean {
  const hasCopy = valueOf(kubelet)?.traces.etcd?.some(({ manifestOut }) => manifestOut) ?? false;
  return hasCopy && causes.some(({ code, node }) => code === 'EtcdMemberNotRejoined' && node === name);
}
