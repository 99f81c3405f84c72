import type { ProgramFault } from '../../cluster/host/configuration.ts';
import { type Component, components, isComponent, type Program } from '../../cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { configurationOf } from '../../diagnosis/configuration/units.ts';
import { describeBlame } from '../../diagnosis/differences/describe.ts';
import { type Finding, headlineOf } from '../../diagnosis/finding.ts';
import {
  failureOf,
  mainContainerOf,
  programNames,
  respondsLocally,
  secondsSince,
} from '../../diagnosis/programs.ts';
import { causesIn } from '../../diagnosis/repairs/causes.ts';
import { faultsIn } from '../../diagnosis/repairs/faults.ts';
import { type ConfigurationRunbook, runbookFor } from '../../diagnosis/repairs/propose.ts';
import { hasOwnFiles } from '../../platform/index.ts';
import { sentenceCase } from '../../text.ts';
import { changedPodsOn, checkBackupSpace, checkUnlistedVoters } from '../preflight/masters.ts';
import { checkListedMasters, kubeletConnected, nodeReady } from './conditions.ts';
import { type Condition, scriptStep, verifyStep } from './definition.ts';

/** What ConfigurationRepair and ConfigurationRollback have in common. */

export interface PlannedFault extends ProgramFault {
  /** Stays the same as long as the fault does. */
  problem: string;
}

type FaultsOn = (master: MasterObservation, observation: Observation) => PlannedFault[];

export function faultsFor(runbook: ConfigurationRunbook): FaultsOn {
  return (master, observation) =>
    causesIn(observation).flatMap((cause) =>
      faultsIn(cause, master)
        .filter((fault) => runbookFor(master, fault, observation) === runbook)
        .map((fault) => {
          const failing = sentenceCase(`${programNames[fault.program]} on ${master.name} keeps failing.`);
          const problem = fault.misconfiguration ? cause.sentence : failing;
          return Object.assign(fault, {
            problem: cause.differences ? describeBlame(master.name, cause.differences) : problem,
          });
        }),
    );
}

export function describeProblem(faultsOn: FaultsOn, nodes: string[], observation: Observation): string {
  const masters = observation.masters.filter(({ name }) => nodes.includes(name));
  const faults = masters.flatMap((master) => faultsOn(master, observation));
  return [...new Set(faults.map(({ problem }) => problem))].join(' ');
}

/** After a change of the node's name or cgroup driver, the kubelet replaces every pod. */
function repairedFor({ program, misconfiguration }: ProgramFault): Program[] {
  const replacesPods = ['cgroup-driver-mismatch', 'node-name-changed'].includes(misconfiguration?.kind ?? '');
  return replacesPods ? [program, ...components] : [program];
}

export function restartedFor(fault: ProgramFault): Program[] {
  return withDependents(repairedFor(fault));
}

/** `restart::programs` in the node scripts stops the API server together with etcd. */
export function withDependents(programs: Program[]): Program[] {
  return [...new Set([...programs, ...(programs.includes('etcd') ? (['kube-apiserver'] as const) : [])])];
}

function isFullyWorking(master: MasterObservation): boolean {
  return (
    valueOf(master.kubelet)?.healthz === 'answers' && components.every((one) => respondsLocally(master, one))
  );
}

function othersServe(master: MasterObservation, { masters }: Observation): true | string {
  const down = masters.find(
    (one) => one !== master && !(respondsLocally(one, 'etcd') && respondsLocally(one, 'kube-apiserver')),
  );
  return (
    !down ||
    respondsLocally(master, 'etcd') === false ||
    `etcd or the API server on ${down.name} is not healthy`
  );
}

/**
 * Whether a component's changed manifest is known to work. A tool may have rewritten the file without changing its
 * settings. Without the API, only the list of differences can show that.
 */
function isKnownToWork({ differences }: MasterObservation, component: Component): boolean {
  const { items, incomplete } = valueOf(differences) ?? {};
  if (!items || incomplete !== undefined) return false;
  return items.every(({ readBy, history }) => !readBy.includes(component) || history === 'deliberate');
}

export function commonPreflight(faultsOn: FaultsOn): Condition[] {
  return [
    {
      description: 'there is disk space for a backup',
      advice: 'Free some space, then try again. `sudo journalctl --vacuum-size=100M` is often enough.',
      check: (target, observation) =>
        faultsOn(target, observation).length === 0 ||
        (checkBackupSpace({ target })?.evidence[0]?.fact ?? true),
    },
    {
      description: 'etcd would keep its other members',
      advice: 'Remove the flag, unless a manual restore is in progress. Then try again.',
      check(master) {
        const forced = configurationOf(master)?.manifests.find(({ settings }) =>
          settings?.flags.includes('--force-new-cluster'),
        );
        return !forced || `${forced.path} has --force-new-cluster`;
      },
    },
    {
      description: 'the cluster can do without the components that restart',
      advice: 'Repair the other masters first.',
      check(master, observation) {
        const faults = faultsOn(master, observation);
        // The other Nodes may have been renamed too, and then are not Ready although their pods work.
        if (faults.some(({ misconfiguration }) => misconfiguration?.kind === 'node-name-changed'))
          return othersServe(master, observation);
        const isServing = faults.some(
          ({ program, misconfiguration }) =>
            (isComponent(program) || misconfiguration?.kind === 'cgroup-driver-mismatch') &&
            respondsLocally(master, isComponent(program) ? program : 'etcd'),
        );
        // Correcting drift on a master that works is not urgent.
        const isDriftOnly = !hasOwnFiles(observation) && isFullyWorking(master);
        const isNeeded = (isServing || isDriftOnly) && observation.masters.length > 1;
        return (isNeeded ? checkListedMasters(master, observation)?.because : undefined) ?? true;
      },
    },
    {
      description: 'etcd would keep its quorum during a restart',
      advice:
        'Add the missing masters with `cpr setup`, or remove the members of masters that no longer exist with `etcdctl member remove`.',
      check(master, observation) {
        const restartsEtcd = faultsOn(master, observation).flatMap(restartedFor).includes('etcd');
        if (!restartsEtcd || !respondsLocally(master, 'etcd')) return true;
        return checkUnlistedVoters({ observation })?.because ?? true;
      },
    },
    {
      description: 'a restarted kubelet would keep the working pods',
      advice:
        'The kubelet would apply that change at once. Undo it, or restart the kubelet yourself if it is intended.',
      check(target, observation) {
        const repaired = faultsOn(target, observation).flatMap(repairedFor);
        const kept = components.filter(
          (name) => respondsLocally(target, name) && !repaired.includes(name) && !isKnownToWork(target, name),
        );
        return changedPodsOn(target).find(({ pod }) => kept.some((name) => pod.includes(name)))?.fact ?? true;
      },
    },
  ];
}

const ELECTION_SECONDS = 60;

/**
 * A controller passes its health check before it has taken over the Lease, which it can do only while the API server
 * runs. If it still has not a minute after both started, that is another fault, and no reason to undo the repair.
 */
function awaitsElection({ code, program }: Finding, master: MasterObservation): boolean {
  return (
    (code === 'SignerDown' || code === 'SchedulerDown') &&
    program !== undefined &&
    isComponent(program) &&
    ([program, 'kube-apiserver'] as const).some(
      (name) => secondsSince(mainContainerOf(master, name)?.startedAt, master) < ELECTION_SECONDS,
    )
  );
}

const controlPlaneWorks: Condition = {
  description: 'every control plane component works',
  check(master, observation) {
    const cause = causesIn(observation).find(
      (one) => faultsIn(one, master).length > 0 || awaitsElection(one, master),
    );
    if (cause)
      return [headlineOf(cause), ...(cause.errors ?? []).slice(0, 1).map(({ fact }) => fact)].join(': ');
    if (valueOf(master.kubelet)?.healthz !== 'answers') return 'the kubelet does not respond';
    if (!valueOf(master.programs)?.containers) return 'the container runtime does not respond';
    const down = components.find((name) => !respondsLocally(master, name));
    return down ? `${programNames[down]} ${failureOf(master, down) ?? 'is not healthy'}` : true;
  },
};

export const masterWorks = [controlPlaneWorks, kubeletConnected, nodeReady] as const;

export function verifyControlPlane(faultsOn: FaultsOn) {
  return verifyStep({
    id: 'control-plane',
    title: 'Verify the control plane',
    timeoutSeconds: 180,
    until: masterWorks,
    repairs: faultsOn,
  });
}

/**
 * If another tool reverts a repaired file, the program keeps working until the next reboot, so verifying the control
 * plane would not detect it.
 */
export const checkChanges = scriptStep({
  id: 'check-changes',
  title: 'Check that nothing has reverted the changes',
  script: 'check-changes.sh',
  changes: () => [],
  rollback: 'not needed',
});

/** Starting the kubelet also starts the unit that blocks it. */
export function rerunUnits({ kubelet }: MasterObservation): string[] {
  const name = valueOf(kubelet)?.blocker?.name;
  if (name === undefined) return [];
  const effect = name === 'ovs-configuration.service' ? ", which reconfigures the node's network" : '';
  return [`Runs ${name} again${effect}.`];
}
