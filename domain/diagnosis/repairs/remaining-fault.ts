import type { ProgramFault } from '../../cluster/host/configuration.ts';
import { components, isComponent, type Program } from '../../cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { platformOf } from '../../platform/index.ts';
import { isFixedBy } from '../causes/causes.ts';
import type { Finding } from '../finding.ts';
import { mainContainerOf, respondsLocally, secondsSince } from '../programs.ts';
import { causesIn } from './causes.ts';
import { isStoppedUnit } from './corrections.ts';
import { faultsIn } from './faults.ts';

/** A program that has run for this long has accepted its configuration, because it would otherwise have exited. */
const STARTED_SECONDS = 10;
/**
 * For this long after a repaired program starts, another component that is down without a known reason may still be
 * starting.
 */
const SETTLED_SECONDS = 60;

/**
 * Finds another fault that keeps a master unhealthy after a successful repair. Returns undefined if the repair failed,
 * or if its result is not known yet.
 */
export function findRemainingFault(
  master: MasterObservation,
  observation: Observation,
  repaired: ProgramFault[],
): Finding | undefined {
  const causes = causesIn(observation);
  // If no error confirmed the reverted difference, the program that reads the file may never have been broken. The
  // repair then counts as successful only if every program works.
  const isGuess = repaired.some((fault) => fault.isGuess);
  const programs: Program[] = isGuess
    ? ['runtime', 'kubelet', ...components]
    : repaired.map(({ program }) => program);
  const own = causes.filter((cause) =>
    faultsIn(cause, master).some(({ program }) => programs.includes(program)),
  );
  if (own.length > 0)
    return !isGuess && own.every((cause) => wasHidden(cause, repaired)) ? own[0] : undefined;
  const seconds = Math.min(...programs.map((program) => secondsWorking(master, program, observation)));
  if (seconds >= SETTLED_SECONDS * platformOf(observation).startupFactor) return causes[0];
  return seconds >= STARTED_SECONDS ? causes.find(hasKnownReason) : undefined;
}

function hasKnownReason({ misconfiguration, differences }: Finding): boolean {
  return misconfiguration !== undefined || differences?.isCertain === true;
}

/**
 * Whether this cause is a second fault that the repaired one concealed. A program reports only its first error, and
 * none while it is stopped.
 */
function wasHidden(cause: Finding, repaired: ProgramFault[]): boolean {
  const reverted = repaired.flatMap(({ reverts = [] }) => reverts);
  if (cause.differences)
    return cause.differences.isCertain && !cause.differences.blamed.some(({ id }) => reverted.includes(id));
  const isRepaired = ({ misconfiguration }: ProgramFault) =>
    JSON.stringify(misconfiguration) === JSON.stringify(cause.misconfiguration);
  if (!cause.misconfiguration || repaired.some(isRepaired)) return false;
  if (repaired.every(isStoppedUnit)) return !isStoppedUnit(cause);
  return isFixedBy('ConfigurationRepair', cause) || isFixedBy('ConfigurationRollback', cause);
}

/** NaN if the program does not work. */
function secondsWorking(master: MasterObservation, program: Program, { masters }: Observation): number {
  if (!isComponent(program)) {
    const unit = valueOf(master.host)?.units[program];
    return unit?.subState === 'running' ? secondsSince(unit.startedAt, master) : NaN;
  }
  const members = masters.filter((one) => mainContainerOf(one, 'etcd')?.running).length;
  const lacksQuorum = !respondsLocally(master, 'etcd') && members <= masters.length / 2;
  // Without a quorum, etcd can only be seen to run, and the other components cannot work at all.
  const container = mainContainerOf(master, lacksQuorum ? 'etcd' : program);
  const works = container?.running && (lacksQuorum || respondsLocally(master, program));
  return works ? secondsSince(container.startedAt, master) : NaN;
}
