import {
  type ErrorClassName,
  errorClassOf,
  isAboutConnection,
  isPersistent,
} from '../cluster/host/error-classes.ts';
import type { HostUnit } from '../cluster/host/host.ts';
import {
  type Component,
  componentOfPod,
  type ContainerState,
  type Exit,
  type LoggedError,
  type Program,
} from '../cluster/host/programs.ts';
import type { MasterObservation } from '../cluster/observation.ts';
import { valueOf } from '../cluster/reading.ts';

/** Determines the state of the programs on a master. */

function containersOf(master: MasterObservation, component: Component): ContainerState[] {
  const listed = (valueOf(master.programs)?.containers ?? []).filter(
    ({ pod }) => componentOfPod(pod, master.name) === component,
  );
  return isRenamed(master)
    ? listed.filter(({ running, lastExit }) => running || (lastExit && isCrash(lastExit)))
    : listed;
}

/** A kubelet that starts under another name replaces its static pods with ones that the observation does not list. */
function isRenamed({ name, host }: MasterObservation): boolean {
  return (valueOf(host)?.configuration?.nodeName ?? name) !== name;
}

export function mainContainerOf(master: MasterObservation, component: Component): ContainerState | undefined {
  return containersOf(master, component).find(({ name }) => name === component);
}

/** Undefined for a program in a static pod. */
export function unitOf(master: MasterObservation | undefined, program: Program): HostUnit | undefined {
  const units: Partial<Record<Program, HostUnit>> = valueOf(master?.host)?.units ?? {};
  return units[program];
}

/** The result of cpr's own probe on the master. Undefined if it is unknown. */
export function respondsLocally(master: MasterObservation, component: Component): boolean | undefined {
  if (component === 'etcd') return valueOf(master.etcd)?.healthy;
  if (component === 'kube-apiserver') return valueOf(master.apiServer)?.healthy;
  return valueOf(master.host)?.health[component]?.healthy;
}

/** Seconds since a time on this master's clock. NaN if either is unknown. */
export function secondsSince(time: string | undefined, { programs }: MasterObservation): number {
  return (Date.parse(valueOf(programs)?.at ?? '') - Date.parse(time ?? '')) / 1000;
}

/** The container that keeps the pod from working. An init container that failed precedes the main container. */
export function failedContainerOf(
  master: MasterObservation,
  component: Component,
): ContainerState | undefined {
  const main = mainContainerOf(master, component);
  const other = containersOf(master, component).find(
    (one) => one !== main && !one.running && ((one.lastExit?.code ?? 0) !== 0 || one.waiting !== undefined),
  );
  const isMainExplained = main?.lastExit !== undefined || main?.waiting !== undefined;
  if (main && (main.running ? isBetweenCrashes(main, master) : isMainExplained)) return main;
  return other;
}

/** The kubelet restarts a container at once after its first exit, so a delay shows that it has exited repeatedly. */
function isBetweenCrashes({ lastExit, startedAt }: ContainerState, master: MasterObservation): boolean {
  if (!lastExit || !isCrash(lastExit) || !(secondsSince(startedAt, master) < 30)) return false;
  return lastExit.reason === 'OOMKilled' || Date.parse(startedAt ?? '') - Date.parse(lastExit.at) >= 8000;
}

/** After a reboot, the runtime or the kubelet invents an exit code for each container, with one of these reasons. */
export function isCrash({ code, reason }: Exit): boolean {
  return code !== 0 && reason !== 'Unknown' && reason !== 'ContainerStatusUnknown';
}

/** Whether the container exited recently, and has been restarted at least twice. */
export function hasRestartedAgain({ lastExit, restarts }: ContainerState): boolean {
  return lastExit !== undefined && restarts >= 2;
}

export function isCrashLooping(container: ContainerState | undefined): boolean {
  return container?.lastExit !== undefined && isCrash(container.lastExit) && container.restarts > 0;
}

/** Whether the container crashed for a reason of its own, and not because another component was unavailable. */
export function hasOwnCrash(container: ContainerState | undefined): boolean {
  const { error, reason } = container?.lastExit ?? {};
  return (
    isCrashLooping(container) && (error === undefined ? reason === 'OOMKilled' : !isAboutConnection(error))
  );
}

/** Completes "etcd on master-0 …". Undefined if the pod's containers run, or nothing is known about them. */
export function failureOf(master: MasterObservation, component: Component): string | undefined {
  const unit = unitOf(master, component);
  if (unit) return unitFailureOf(unit);
  const main = mainContainerOf(master, component);
  const failed = failedContainerOf(master, component);
  if (!valueOf(master.programs)?.containers || (main?.running && !failed)) return undefined;
  if (lacksManifest(master, component))
    return 'is not running, and has no valid manifest in /etc/kubernetes/manifests';
  if (failed)
    return failed === main ? stateOf(failed) : `has a container, ${failed.name}, that ${stateOf(failed)}`;
  return isListComplete(master, main) ? 'is not running' : undefined;
}

/**
 * Whether a container that is not listed is really absent. An archive may lack the pod, and so may the observation of a
 * renamed master.
 */
function isListComplete(master: MasterObservation, main: ContainerState | undefined): boolean {
  return !isRenamed(master) && (main !== undefined || master.kubelet.known);
}

function unitFailureOf({ name, activeState, subState }: HostUnit): string | undefined {
  return subState === 'running' ? undefined : `is down: ${name}.service is ${activeState} (${subState})`;
}

function lacksManifest({ kubelet }: MasterObservation, component: Component): boolean {
  return kubelet.known && !kubelet.value.manifests.some(({ podName }) => podName.endsWith(component));
}

/** Like `failureOf`, but includes the health check, and excludes a crash from which the component has recovered. */
export function faultOf(master: MasterObservation, component: Component): string | undefined {
  if (valueOf(master.node)?.isArbiter && component !== 'etcd') return undefined;
  const health = valueOf(master.host)?.health[component];
  const failed = failedContainerOf(master, component);
  const hasRecovered = failed?.running === true && !hasOwnCrash(failed);
  const failure = hasRecovered ? undefined : failureOf(master, component);
  return failure ?? (health?.healthy === false ? `fails its health check (${health.detail})` : undefined);
}

function stateOf(failed: ContainerState): string {
  if (isCrashLooping(failed)) return 'is crash-looping';
  return failed.lastExit ? 'has exited' : 'cannot start';
}

/**
 * A single failure without an error does not count, because it can be a kill signal. A unit that has stayed up since
 * its failures has recovered.
 */
export function isUnitCrashLooping(unit: HostUnit | undefined, master: MasterObservation): boolean {
  if (unit?.subState === 'auto-restart' && unit.error && unit.lastExit?.endsWith('FAILURE')) return true;
  if (!unit || unit.recentFailures < 2 || unit.activeState === 'inactive') return false;
  return unit.subState !== 'running' || secondsSince(unit.startedAt, master) < 5;
}

/** Whether systemd reports that the unit is not running, and is not about to restart it. */
export function isUnitStopped({ host }: MasterObservation, program: 'kubelet' | 'runtime'): boolean {
  const { units, configuration } = valueOf(host) ?? {};
  // The name of the runtime's unit may be a wrong guess.
  if (configuration?.[program].unitFile === 'not-found') return false;
  return ['inactive', 'failed'].includes(units?.[program].activeState ?? '');
}

export function persistentErrorsOf(master: MasterObservation, ...classes: ErrorClassName[]): LoggedError[] {
  return (valueOf(master.programs)?.errors ?? []).filter(
    (error) => isPersistent(error) && classes.some((name) => name === errorClassOf(error)),
  );
}

export const programNames = {
  etcd: 'etcd',
  'kube-apiserver': 'the API server',
  'kube-controller-manager': 'the controller manager',
  'kube-scheduler': 'the scheduler',
  kubelet: 'the kubelet',
  runtime: 'the container runtime',
};
