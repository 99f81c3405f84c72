import { healthFact } from '../../cluster/health-fact.ts';
import type { MasterObservation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { type CommonRefusal, preflightFailure, type PreflightFailure } from '../../run/refusals.ts';

/**
 * A master is changed only while a majority of etcd members is known to be healthy. `names` lists every master in the
 * API: one that is missing from the inventory also has a member, which was not checked.
 */
export function checkEtcdMajority(
  masters: readonly Pick<MasterObservation, 'name' | 'etcd' | 'member'>[],
  names: readonly string[],
): PreflightFailure<CommonRefusal> | undefined {
  const all = new Set([...masters.map(({ name }) => name), ...names]);
  const needed = Math.floor(all.size / 2) + 1;
  const healthy = masters.filter(({ etcd }) => etcd.known && etcd.value.healthy).length;
  if (all.size > 0 && healthy >= needed) return undefined;
  if (masters.some(({ member }) => areAllVotersHealthy(member, masters))) return undefined;
  const isKnown = masters.length === all.size && masters.every(({ etcd }) => etcd.known);
  return preflightFailure(
    isKnown ? 'OtherMasterUnhealthy' : 'OtherMasterUnknown',
    `${healthy} of ${all.size} etcd members are known to be healthy; ${needed} must be healthy before a kubelet is changed`,
    masters.map(({ name, etcd }) => healthFact(`the etcd member on ${name}`, etcd)),
  );
}

/** After a restore, etcd has fewer members than masters; the rest cannot join until their kubelets get certificates. */
export function areAllVotersHealthy(
  view: MasterObservation['member'],
  masters: readonly Pick<MasterObservation, 'name' | 'etcd'>[],
): boolean {
  if (!view?.members.known || !valueOf(view.read)?.healthy) return false;
  const healthy = masters.filter(({ etcd }) => valueOf(etcd)?.healthy).map(({ name }) => name);
  const voters = view.members.value.filter(({ learner }) => !learner);
  return (
    voters.length > 0 && voters.length < masters.length && voters.every(({ name }) => healthy.includes(name))
  );
}
