import { type NamedReading, unreadFacts } from '../../../cluster/etcd/facts.ts';
import { evidenceFrom, factOf, valueOf } from '../../../cluster/reading.ts';
import { overridesForm } from '../../../run/etcd/parameters.ts';
import { checkOperator, checkRemediation, checkTopology, kindOf } from '../../../run/etcd/preflight.ts';
import { refuseFor as refuseForEtcd } from '../../../run/etcd/refusals.ts';
import type { Refuse } from '../../../run/verdict.ts';
import { listOf } from '../../../text.ts';
import type { ReplacementDecision, ReplacementObservation } from '../observation.ts';
import type { ReplacementParameters } from '../parameters.ts';
import { refuse } from '../refusals.ts';
import type { NamedNode, ProvisionObservation, Registered } from './observation.ts';
import type { ProvisionParameters } from './parameters.ts';
import { newNodesIn, ocMachineApi } from './waits.ts';

type Common = Omit<ReplacementParameters, 'summary'>;

export function planProvisioning(
  { observation, request }: ReplacementDecision,
  common: Common,
): ProvisionParameters | Refuse {
  const { provision, operator, masters, cluster } = observation;
  const options = Object.values<string>({ ...request.replace });
  if (options.length > 0)
    return refuse(
      'PlatformProvidesMachine',
      'OpenShift installs the new machine, so cpr does not log in to it',
      evidenceFrom('the request', options),
    );
  const unread = unreadIn(observation);
  if (unread.length > 0 || !provision?.registered.known || !operator.known)
    return refuse('EvidenceIncomplete', 'the cluster could not be read completely', unread);
  const registered = provision.registered.value;
  const [oldMachine, template] = [common.target, common.executor].map(({ node }) => {
    const own = valueOf(masters.find(({ name }) => name === node)?.machine);
    return registered.machines.find(({ name }) => own?.state === 'present' && name === own.name);
  });
  const refusal =
    checkMasters(registered, common) ??
    deferToMachineSet(provision, oldMachine?.name) ??
    checkPlatform(observation, common);
  if (refusal) return refusal;
  return {
    ...common,
    overrides: overridesForm(operator.value.overrides),
    ...(oldMachine && { oldMachine }),
    ...(template && { template }),
    summary: summaryOf(cluster, common, newNodesIn(registered, common)),
  };
}

function unreadIn({ provision, operator, version, topology, masters }: ReplacementObservation) {
  if (!provision) return [];
  return unreadFacts([
    ['ControlPlaneMachineSet', provision.machineSet],
    ['Nodes and Machines', provision.registered],
    ['etcds/cluster', operator],
    ['ClusterVersion', version],
    ['Infrastructure', topology],
    ...masters.map(({ name, machine }): NamedReading => [`Machine of ${name}`, machine]),
  ]);
}

/**
 * Only one master may be missing. The operator's rollout stops at any dead master, and with two missing it would be
 * unclear which of them a new Node replaces.
 */
function checkMasters(registered: Registered, common: Common): Refuse | undefined {
  const { remaining, survivors, target } = common;
  if (remaining.length > 0 || survivors.length < 2)
    return refuse(
      'SeveralMastersMissing',
      `${target.node} is not the only master without a healthy member`,
      evidenceFrom("etcd's member list", [
        `healthy: ${listOf(survivors.map(({ node }) => node))}`,
        ...remaining.map((name) => `${name} has no member`),
      ]),
    );
  const found = newNodesIn(registered, common);
  if (found.length < 2) return undefined;
  return refuse(
    'NewMasterAmbiguous',
    `several Nodes could be the replacement for ${target.node}`,
    evidenceFrom(
      'GET nodes',
      found.map(({ name }) => `${name} is a master that the inventory does not list`),
    ),
  );
}

function deferToMachineSet(
  { machineSet }: ProvisionObservation,
  machine: string | undefined,
): Refuse | undefined {
  if (valueOf(machineSet) !== 'Active') return undefined;
  const refusal = refuse('MachineSetActive', 'an active ControlPlaneMachineSet replaces the masters', [
    factOf(machineSet, 'ControlPlaneMachineSet', String),
  ]);
  return machine === undefined
    ? refusal
    : { ...refusal, handOver: `Run \`${ocMachineApi} delete machine ${machine}\`. ${refusal.handOver}` };
}

/** A rollout or remediation that concerns only the dead master is ignored, because it would never finish. */
function checkPlatform(observation: ReplacementObservation, { target }: Common): Refuse | undefined {
  const { operator } = observation;
  const masters = observation.masters.filter(({ name }) => name !== target.node);
  const release = kindOf(observation);
  const failure =
    checkTopology(observation) ??
    ('reason' in release ? release : undefined) ??
    checkOperator(observation, undefined) ??
    checkRemediation({ ...observation, masters });
  if (failure) return refuseForEtcd(failure);
  const updating = valueOf(operator)?.nodeStatuses.find(
    ({ nodeName, targetRevision }) => targetRevision !== 0 && masters.some(({ name }) => name === nodeName),
  );
  return (
    updating &&
    refuse('RollOutInProgress', `the etcd operator is about to restart the member on ${updating.nodeName}`, [
      { fact: `its target is revision ${updating.targetRevision}`, source: operator.source },
    ])
  );
}

function summaryOf(
  cluster: string,
  { target, isRescue }: Common,
  [existing]: NamedNode[],
): ProvisionParameters['summary'] {
  const then = existing
    ? `The existing Node ${existing.name} at ${existing.internalIps.join(', ')} takes its place.`
    : 'You then create a new master, and the etcd operator adds its member.';
  const confirm = isRescue
    ? 'connect to it with `ssh`'
    : `run \`cpr setup ${cluster}\` with an admin kubeconfig`;
  return {
    plan: `Take a snapshot, remove the member of ${target.node}, and wait for you to delete its machine. ${then}`,
    done: 'Snapshot taken, old member removed, new member added by the operator.',
    impact: `By approving, you confirm that the old machine of ${target.node} is erased, or is off and will stay off. No data is lost, but the API may pause if the operator restarts a member. The run shows you what to do, and waits without a deadline. Abort it if the cluster needs another recovery or a backup.`,
    afterwards: `Confirm the new master's SSH host key: ${confirm}, and compare the fingerprint with the one on the machine's console. If the address has changed, update your own load balancer and DNS. If the old disk still exists, erase it: it has the cluster's keys.`,
  };
}
