import assert from 'node:assert/strict';
import { withFunctionalChecks } from '../../activities/simulator/observations/host.ts';
import type { HostState } from '../../domain/cluster/host/host.ts';
import type {
  Component,
  ContainerState,
  LoggedError,
  Program,
  Programs,
} from '../../domain/cluster/host/programs.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import { masterOf, observedAt, secondsAfter } from './observations.ts';

/** These helpers first turn the observation into one for a diagnosis, which has the functional checks. */
export function forDiagnosis(observation: Observation): Observation {
  return observation.functions ? observation : withFunctionalChecks(observation);
}

export function hostOf(observation: Observation, node = 'master-1'): HostState {
  const { host } = masterOf(forDiagnosis(observation), node);
  assert.ok(host?.known);
  return host.value;
}

export function programsOf(observation: Observation, node = 'master-1'): Programs {
  const { programs } = masterOf(forDiagnosis(observation), node);
  assert.ok(programs?.known);
  return programs.value;
}

export function containerOf(
  observation: Observation,
  component: Component,
  node = 'master-1',
): ContainerState {
  return programsOf(observation, node).containers!.find(({ name }) => name === component)!;
}

export function crash(
  observation: Observation,
  component: Component,
  error: string,
  node = 'master-1',
): void {
  const lastExit = { code: 1, reason: 'Error', at: secondsAfter(observedAt, -8), error };
  Object.assign(containerOf(observation, component, node), {
    running: false,
    restarts: 3,
    startedAt: undefined,
    lastExit,
  });
}

/** By default, the error has been repeated for a minute and is still being logged. */
export function logError(
  observation: Observation,
  program: Program,
  message: string,
  { node = 'master-1', ...change }: Partial<LoggedError> & { node?: string } = {},
): void {
  const times = { firstAt: secondsAfter(observedAt, -60), lastAt: secondsAfter(observedAt, -2) };
  programsOf(observation, node).errors.push({
    program,
    message,
    count: 9,
    ...times,
    ongoing: true,
    ...change,
  });
}
