import { hostsOf, includesHost } from '../../cluster/etcd/addresses.ts';
import { hasStarted } from '../../cluster/etcd/assessment/cluster-view.ts';
import { certificateFaults } from '../../cluster/etcd/certificates.ts';
import type { EtcdMember } from '../../cluster/etcd/member.ts';
import { ipVariable, urlHostVariable } from '../../cluster/etcd/names.ts';
import type { EtcdMaster, EtcdPod } from '../../cluster/etcd/observation.ts';
import { isMachineStale } from '../../cluster/etcd/operator/machines.ts';
import type { EtcdOperator } from '../../cluster/etcd/operator/operator.ts';
import { type Reading, valueOf } from '../../cluster/reading.ts';
import type { GoalParameters } from './parameters.ts';

/** Each function lists the unmet conditions of a goal; empty if it is reached. Unreadable data counts as unmet. */

type CertifiedMaster = Pick<EtcdMaster, 'name' | 'node' | 'certificates'>;

/** Requires a revision newer than `after` and, if planned, certificates for the node's current addresses. */
export function missingForRevision(
  { operator, target }: { operator: Reading<EtcdOperator>; target: CertifiedMaster },
  { after, pins: params, at }: { after: number; pins: GoalParameters; at: string },
): string[] {
  return [
    ...notNewer(operator, after),
    ...(params.certificates.cure === 'none' ? [] : staleCertificates(target, at)),
  ];
}

function notNewer(operator: Reading<EtcdOperator>, after: number): string[] {
  if (!operator.known) return [`etcds/cluster could not be read (${operator.why})`];
  const { latestAvailableRevision } = operator.value;
  if (latestAvailableRevision > after) return [];
  return [`the etcd operator's latest revision is ${latestAvailableRevision}, not yet newer than ${after}`];
}

function staleCertificates(target: CertifiedMaster, at: string): string[] {
  const { name, node, certificates } = target;
  if (!node.known) return [`Node ${name} could not be read (${node.why})`];
  if (!certificates.known) return [`the certificates of ${name} could not be read (${certificates.why})`];
  return certificateFaults(target, at).map(({ fact }) => fact);
}

/** Requires that the target's pod has the latest revision and its node's addresses. */
export function missingForRollout(
  operator: Reading<EtcdOperator>,
  pod: Reading<EtcdPod>,
  { target: { node, addresses } }: GoalParameters,
): string[] {
  if (!operator.known) return [`etcds/cluster could not be read (${operator.why})`];
  if (!pod.known) return [`pod etcd-${node} could not be read (${pod.why})`];
  const { latestAvailableRevision: newest } = operator.value;
  const { value } = pod;
  if (value.state === 'absent')
    return [`pod etcd-${node} does not exist; revision ${newest} is not installed yet`];
  if (value.terminating) return [`pod etcd-${node} at revision ${value.revision} is being deleted`];
  if (value.revision !== newest)
    return [`pod etcd-${node} is at revision ${value.revision}, not yet at ${newest}`];
  return [ipVariable(node), urlHostVariable(node)].flatMap((variable) => {
    const reported = value.env[variable];
    if (reported !== undefined && includesHost(addresses, reported)) return [];
    return [
      `${variable}=${reported ?? '(unset)'} in pod etcd-${node}, but the node has ${addresses.join(', ')}`,
    ];
  });
}

type QueriedMaster = Pick<EtcdMaster, 'name' | 'view'>;

/** Requires one voter at the target's addresses that every survivor in the plan lists and can reach. */
export function missingForVoter(masters: QueriedMaster[], params: GoalParameters): string[] {
  const reports = params.survivors.map(({ node }) => reportOf(node, masters, params));
  const ids = new Set(reports.flatMap(({ id }) => id ?? []));
  const faults = reports.flatMap(({ missing }) => missing ?? []);
  return ids.size > 1
    ? [...faults, `the surviving members list different members at that address: ${[...ids].join(', ')}`]
    : faults;
}

interface Report {
  id?: string;
  missing?: string;
}

function reportOf(name: string, masters: QueriedMaster[], params: GoalParameters): Report {
  const survivor = masters.find((master) => master.name === name);
  const { addresses } = params.target;
  const where = addresses.join(' or ');
  if (!survivor) return { missing: `${name} was not checked` };
  const { self, members } = survivor.view;
  if (!members.known) return { missing: `${name} did not return a member list (${members.why})` };
  if (valueOf(self)?.clusterId !== params.clusterId)
    return { missing: `${name} is not in cluster ${params.clusterId}` };
  const there = members.value.filter(({ peerUrls }) =>
    hostsOf(peerUrls).some((host) => includesHost(addresses, host)),
  );
  const [member, ...more] = there;
  if (member && more.length === 0) return reportOn(member, survivor, params);
  const listed = member ? `${there.length} members` : 'no member';
  return { missing: `${name} lists ${listed} at ${where}` };
}

function reportOn(
  member: EtcdMember,
  { name, view }: QueriedMaster,
  { strategy, target: { addresses, member: old } }: GoalParameters,
): Report {
  const { id, learner } = member;
  const what = `${id} at ${addresses.join(' or ')}`;
  if (strategy === 'replace' && id === old?.id)
    return { id, missing: `${name} still lists the old member ${id}` };
  if (!hasStarted(member)) return { id, missing: `${name} lists ${what}, which has not started` };
  if (learner) return { id, missing: `${name} lists ${what}, which is still a learner` };
  const reported = valueOf(view.reach)?.find(({ memberId }) => memberId === id);
  if (reported?.healthy === true) return { id };
  return { id, missing: `${name} cannot reach ${what} (${reported?.detail ?? 'not checked'})` };
}

/** While the Machine status has an old address, the operator adds no member, and logs that only at high verbosity. */
export function waitsForMachine(
  masters: EtcdMaster[],
  { strategy, target: { node: name }, survivors }: GoalParameters,
): string | undefined {
  const target = masters.find((one) => one.name === name);
  const machine = target && valueOf(target.machine);
  if (!target || strategy !== 'replace' || machine?.state !== 'present') return undefined;
  if (!isMachineStale(target, masters, survivors)) return undefined;
  const has = machine.addresses.join(', ') || 'no address';
  const node = valueOf(target.node)?.internalIps.join(', ') ?? '';
  return `the status of Machine ${machine.name} has ${has}, but Node ${name} has ${node}: the operator does not add a member there until the Machine is updated`;
}
