import { type NamedReading, unreadFacts } from '../../../cluster/etcd/facts.ts';
import { evidenceFrom, unknown, valueOf } from '../../../cluster/reading.ts';
import { ifDefined } from '../../../if-defined.ts';
import { overridesForm } from '../../../run/etcd/parameters.ts';
import { checkOperator, checkRemediation, checkTopology, kindOf } from '../../../run/etcd/preflight.ts';
import { refuseFor as refuseForEtcd } from '../../../run/etcd/refusals.ts';
import type { Refuse } from '../../../run/verdict.ts';
import { listOf } from '../../../text.ts';
import type { ReplacementDecision, ReplacementObservation } from '../observation.ts';
import type { ReplacementParameters } from '../parameters.ts';
import { refuse } from '../refusals.ts';
import { checkMachineSet } from './machine-set.ts';
import type { MachineRef, NamedNode, ProvisionObservation, Registered } from './observation.ts';
import type { ProvisionParameters } from './parameters.ts';
import { newNodesIn } from './waits.ts';

type Common = Omit<ReplacementParameters, 'summary'>;

export function planProvisioning(
  { observation, request }: ReplacementDecision,
  common: Common,
): ProvisionParameters | Refuse {
  const { provision, operator, cluster } = observation;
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
  const machines =
    checkMasters(registered, common) ?? planMachines(observation, provision, registered, common);
  if ('kind' in machines) return machines;
  const params = { ...common, overrides: overridesForm(operator.value.overrides), ...machines };
  const summary = summaryOf(cluster, params, newNodesIn(registered, common));
  return checkPlatform(observation, common) ?? { ...params, summary };
}

/** Finds the old Machine, and decides whether the set or a person creates the new one. */
function planMachines(
  observation: ReplacementObservation,
  provision: ProvisionObservation,
  registered: Registered,
  common: Common,
): Pick<ProvisionParameters, 'oldMachine' | 'template' | 'machineSet'> | Refuse {
  const [oldMachine, template] = [common.target, common.executor].map(({ node }) =>
    machineOf(node, observation, registered),
  );
  const set = activeSetIn(provision);
  if (!set?.known) return ifDefined({ oldMachine, template });
  return (
    checkMachineSet(set, registered, common, oldMachine?.uid) ??
    ifDefined({ oldMachine, machineSet: { uid: set.value.uid } })
  );
}

/** Only the Machine's identity, because the plan's digest must not change with its status. */
function machineOf(
  node: string,
  { masters }: ReplacementObservation,
  { machines }: Registered,
): MachineRef | undefined {
  const own = valueOf(masters.find(({ name }) => name === node)?.machine);
  const found = machines.find(({ name }) => own?.state === 'present' && name === own.name);
  return found && { name: found.name, uid: found.uid, ...ifDefined({ host: found.host }) };
}

function activeSetIn({ machineSet, activeSet }: ProvisionObservation): ProvisionObservation['activeSet'] {
  if (valueOf(machineSet) !== 'Active') return undefined;
  return activeSet ?? unknown('the worker did not report its status', machineSet.source);
}

function unreadIn({ provision, operator, version, topology, masters }: ReplacementObservation) {
  if (!provision) return [];
  return unreadFacts([
    ['ControlPlaneMachineSet', activeSetIn(provision) ?? provision.machineSet],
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
  params: Omit<ProvisionParameters, 'summary'>,
  [existing]: NamedNode[],
): ProvisionParameters['summary'] {
  const confirm = params.isRescue
    ? 'connect to it with `ssh`'
    : `run \`cpr setup ${cluster}\` with an admin kubeconfig`;
  return {
    ...(params.machineSet ? summaryWithSet(params) : summaryWithPerson(params, existing)),
    done: 'Snapshot taken, old member removed, new member added by the operator.',
    afterwards: `Confirm the new master's SSH host key: ${confirm}, and compare the fingerprint with the one on the machine's console. If the address has changed, update your own load balancer and DNS. If the old disk still exists, erase it: it has the cluster's keys.`,
  };
}

function summaryWithPerson({ target }: Common, existing: NamedNode | undefined) {
  const then = existing
    ? `The existing Node ${existing.name} at ${existing.internalIps.join(', ')} takes its place.`
    : 'You then create a new master, and the etcd operator adds its member.';
  return {
    plan: `Take a snapshot, remove the member of ${target.node}, and wait for you to delete its machine. ${then}`,
    impact: `By approving, you confirm that the old machine of ${target.node} is erased, or is off and will stay off. No data is lost, but the API may pause if the operator restarts a member. The run shows you what to do, and waits without a deadline. Abort it if the cluster needs another recovery or a backup.`,
  };
}

/** Does not name a new Node, because the set may register one while the plan waits for approval. */
function summaryWithSet({ target, oldMachine }: Omit<ProvisionParameters, 'summary'>) {
  const deletion = oldMachine ? `, and delete its Machine ${oldMachine.name}` : '';
  return {
    plan: `Take a snapshot, remove the member of ${target.node}${deletion}. The ControlPlaneMachineSet provides a new master with a new name, and the etcd operator adds its member.`,
    impact: `By approving, you confirm that ${target.node} is gone for good, and that its instance and disks may be destroyed. No etcd data is lost, but the API may pause if the operator restarts a member. Do not edit the ControlPlaneMachineSet until the run has ended.`,
  };
}
