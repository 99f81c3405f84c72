import type { WarningEvent } from '../../cluster/functions.ts';
import { errorClassOf, isAboutConnection } from '../../cluster/host/error-classes.ts';
import {
  type Component,
  type ContainerState,
  type Exit,
  isComponent,
  type LoggedError,
  type Program,
} from '../../cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { type Evidence, evidenceFrom, valueOf } from '../../cluster/reading.ts';
import {
  failedContainerOf,
  hasOwnCrash,
  isCrash,
  isUnitCrashLooping,
  isUnitStopped,
  mainContainerOf,
  unitOf,
} from '../programs.ts';

/** What a failing program reports about itself, most relevant first. This needs no rule for the specific fault. */
export function ownErrorsOf(
  master: MasterObservation,
  program: Program,
  observation: Observation,
): Evidence[] {
  const unit = unitOf(master, program);
  if (isComponent(program) && !unit)
    return isWaitingForUnit(master, program)
      ? []
      : withEtcdRejection(
          master,
          program,
          fatalErrorOf(master, program) ?? componentErrors(master, program, observation),
        );
  // At boot, the kubelet often exits once, before its runtime is ready.
  const hasRecovered = unit?.subState === 'running' && !isUnitCrashLooping(unit, master);
  if (!unit?.recentFailures || unit.error === undefined || hasRecovered) return loggedBy(master, program);
  const { name, lastExit, error, restarts } = unit;
  const fact = `${name} exited with ${lastExit} (${restartsOf(restarts)}): ${error}`;
  return [{ fact, source: `ssh ${master.name}: journalctl -u ${name}` }];
}

/**
 * Whether the component is down only because the kubelet or the runtime is stopped. The container's last exit is then
 * irrelevant, because it does not explain why the container was not restarted.
 */
function isWaitingForUnit(master: MasterObservation, component: Component): boolean {
  const main = mainContainerOf(master, component);
  const hasCrashed = hasOwnCrash(main) && explainsItself(main?.lastExit);
  return (
    (isUnitStopped(master, 'kubelet') || isUnitStopped(master, 'runtime')) && !main?.running && !hasCrashed
  );
}

/** Adds etcd's error if it rejects the API server's certificate, because the API server logs only a timeout. */
function withEtcdRejection(master: MasterObservation, component: Component, own: Evidence[]): Evidence[] {
  if (component !== 'kube-apiserver' || !own.some(({ fact }) => isAboutConnection(fact))) return own;
  const rejected = valueOf(master.programs)?.errors.find((error) => errorClassOf(error) === 'rejectedClient');
  return rejected ? [loggedFact(master, rejected), ...own] : own;
}

function fatalErrorOf({ programs }: MasterObservation, component: Component): Evidence[] | undefined {
  const error = valueOf(programs)?.fatalErrors?.[component];
  return error === undefined
    ? undefined
    : evidenceFrom(programs?.source ?? '', [`the log of ${component} ends with: ${error}`]);
}

function componentErrors(
  master: MasterObservation,
  component: Component,
  observation: Observation,
): Evidence[] {
  const failed = failedContainerOf(master, component);
  const state = evidenceFrom(
    master.programs?.source ?? '',
    failed && (!failed.lastExit || isCrash(failed.lastExit)) ? [describeContainer(failed)] : [],
  );
  if (explainsItself(failed?.lastExit)) return state;
  const pod = `${component}-${master.name}`;
  const events = eventsIn(observation, ({ object, reason }) => object.endsWith(pod) && reason !== 'BackOff');
  if (mainContainerOf(master, component)?.running)
    return [...state, ...loggedBy(master, component), ...events];
  const fromKubelet = loggedBy(
    master,
    'kubelet',
    (error) =>
      !/CrashLoopBackOff|Failed to get status for pod/.test(error.message) &&
      (error.message.includes(pod) ||
        (errorClassOf(error) === 'manifest' && error.message.includes(component))),
  );
  return [...state, ...fromKubelet, ...events, ...loggedBy(master, component)];
}

/**
 * Whether the exit itself shows why the container failed. Exit codes 0 and 137 usually follow a signal from the
 * kubelet, whose events then give the reason.
 */
function explainsItself(exit: Exit | undefined): boolean {
  return (
    exit !== undefined &&
    isCrash(exit) &&
    (exit.reason === 'OOMKilled' || (exit.error !== undefined && exit.code !== 137))
  );
}

export function describeContainer({ name, restarts, lastExit, waiting }: ContainerState): string {
  if (!lastExit) return `${name} is waiting: ${waiting}`;
  const { code, reason, error = waiting } = lastExit;
  const isGeneric = ['', 'Error', 'Completed'].includes(reason);
  const details = isGeneric ? restartsOf(restarts) : `${reason}, ${restartsOf(restarts)}`;
  const message = error === undefined ? '' : `: ${error}`;
  return `${name} exited with code ${code} (${details})${message}`;
}

function restartsOf(count: number): string {
  return `${count} ${count === 1 ? 'restart' : 'restarts'}`;
}

/** Returns only the errors that a program is still logging, because older ones may belong to an earlier fault. */
export function loggedBy(
  master: MasterObservation,
  program: Program,
  matches: (error: LoggedError) => boolean = () => true,
): Evidence[] {
  const errors = valueOf(master.programs)?.errors ?? [];
  return errors
    .filter((error) => error.program === program && error.ongoing && matches(error))
    .map((error) => loggedFact(master, error));
}

/** Matching errors of any program, including those that have stopped. */
export function loggedRecently(master: MasterObservation, pattern: RegExp): Evidence[] {
  const errors = valueOf(master.programs)?.errors ?? [];
  return errors.filter(({ message }) => pattern.test(message)).map((error) => loggedFact(master, error));
}

export function loggedFact(
  { name, programs }: MasterObservation,
  { program, message, count }: LoggedError,
): Evidence {
  const times = count === 1 ? '' : ` ${count} times`;
  return { fact: `${program} on ${name} logged${times}: ${message}`, source: programs?.source ?? '' };
}

export function eventsIn({ functions }: Observation, matches: (event: WarningEvent) => boolean): Evidence[] {
  const events = (valueOf(functions?.events) ?? []).filter(matches);
  return evidenceFrom(
    functions?.events.source ?? '',
    events.map(({ object, reason, message }) => `event ${reason} for ${object}: ${message}`),
  );
}

/** The commands that show a program's state and log on its node. */
export function commandsFor(master: MasterObservation | undefined, program: Program): string[] {
  if (isComponent(program) && !unitOf(master, program))
    return [`sudo crictl ps -a --name ${program}`, `sudo sh -c 'tail /var/log/pods/*/${program}/*.log'`];
  const runtime =
    valueOf(master?.host)?.units.runtime.name ?? valueOf(master?.kubelet)?.runtimeUnit ?? 'crio';
  return unitCommands(program === 'runtime' ? runtime : program);
}

export function unitCommands(unit: string): string[] {
  return [`systemctl status ${unit}`, `sudo journalctl -u ${unit} -n 50`];
}
