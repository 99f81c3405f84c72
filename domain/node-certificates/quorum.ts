import { healthFact } from '../cluster/health-fact.ts';
import type { MasterObservation } from '../cluster/observation.ts';
import { valueOf } from '../cluster/reading.ts';
import { type CommonRefusal, objection, type Objection } from '../run/refusals.ts';

/**
 * A master is touched only while most members of etcd are known to be healthy. `names`: every master that the API knows; one that the
 * inventory lacks has a member too, which nobody has asked.
 */
export function quorumObjection(
  masters: readonly Pick<MasterObservation, 'name' | 'etcd' | 'member'>[],
  names: readonly string[],
): Objection<CommonRefusal> | undefined {
  const all = new Set([...masters.map(({ name }) => name), ...names]);
  const needed = Math.floor(all.size / 2) + 1;
  const healthy = masters.filter(({ etcd }) => etcd.known && etcd.value.healthy).length;
  if (all.size > 0 && healthy >= needed) return undefined;
  if (masters.some(({ member }) => areAllVotersHealthy(member, masters))) return undefined;
  const isKnown = masters.length === all.size && masters.every(({ etcd }) => etcd.known);
  return objection(
    isKnown ? 'OtherMasterUnhealthy' : 'OtherMasterUnknown',
    `${healthy} of ${all.size} members of etcd are known to be healthy, and ${needed} must be before a kubelet is touched`,
    masters.map(({ name, etcd }) => healthFact(`the etcd member on ${name}`, etcd)),
  );
}

/** After a restore etcd has fewer members than masters, and the others cannot join until their kubelets have certificates. */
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
