import { errorClassOf } from '../../../cluster/host/error-classes.ts';
import type { HostUnit } from '../../../cluster/host/host.ts';
import { components } from '../../../cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../../../cluster/observation.ts';
import { type Evidence, evidenceFrom, valueOf } from '../../../cluster/reading.ts';
import { loggedBy, loggedRecently, ownErrorsOf } from '../../causes/own-errors.ts';
import { explainRuntimeState, isStorageError } from '../../configuration/runtime-state.ts';
import {
  explainConfigError,
  explainEarlyStart,
  explainKubeletExit,
  explainRunningRuntime,
} from '../../configuration/units.ts';
import {
  type FindingDefinition,
  type ObservedMaster,
  type Occurrence,
  onEachMaster,
} from '../../definition.ts';
import { impactSummary } from '../../overview/impact.ts';
import { isUnitCrashLooping, isUnitStopped, mainContainerOf } from '../../programs.ts';

/** A container runtime or kubelet that fails by itself, so that a restart does not help. */
export const unitFindings = {
  ContainerRuntimeFailing: {
    headline: 'the container runtime on NODE is failing',
    breaks: 'runtime',
    symptomOf: 'runtime',
    program: 'runtime',
    find: onEachMaster((observed, { observation }) => {
      const { master } = observed;
      const unit = valueOf(master.host)?.units.runtime;
      const hasFailed = unit?.activeState === 'failed' && unit.lastExit?.endsWith('FAILURE') === true;
      if (unit && (hasFailed || isUnitCrashLooping(unit, master)))
        return {
          ...crashLoop(`the container runtime on ${master.name}`, unit, observed),
          ...explainRuntimeExit(master, unit, observation),
        };
      return cannotRunPods(master, observation);
    }),
  },

  KubeletCrashLooping: {
    headline: "NODE's kubelet is crash-looping",
    breaks: 'kubelet',
    symptomOf: 'kubelet',
    program: 'kubelet',
    find: onEachMaster((observed, { observation }) => {
      const { master } = observed;
      const unit = valueOf(master.host)?.units.kubelet;
      if (!unit || !isKubeletCrashLooping(observed)) return undefined;
      return {
        ...crashLoop(`the kubelet on ${master.name}`, unit, observed),
        ...explainEarlyStart(master, unit),
        ...explainKubeletExit(master, unit.error ?? ''),
        ...impactSummary(master, observation),
      };
    }),
  },
} satisfies Record<string, FindingDefinition>;

function explainRuntimeExit(master: MasterObservation, { error = '' }: HostUnit, observation: Observation) {
  return explainConfigError(master, 'runtime', error) ?? explainRuntimeState(master, error, observation);
}

/**
 * A container that cannot be created usually has a mistake in its own manifest. The runtime is to blame only if its
 * storage is damaged, or if it runs no component at all.
 */
function creationErrors(master: MasterObservation): Evidence[] {
  const runsNone = components.every((component) => !mainContainerOf(master, component)?.running);
  return loggedBy(master, 'kubelet', (error) => {
    const kind = errorClassOf(error);
    if (error.count < 3) return false;
    // A sandbox that exceeds its pod's memory limit is no fault of the runtime.
    if (kind === 'sandbox') return !error.message.includes('OOM-killed');
    return kind === 'container' && (runsNone || isStorageError(error.message));
  });
}

function cannotRunPods(master: MasterObservation, observation: Observation): Occurrence | undefined {
  // The kubelet also logs these errors while the runtime is stopped, which is a finding of its own.
  if (isUnitStopped(master, 'runtime')) return undefined;
  const lacksCri = isUnitCrashLooping(valueOf(master.host)?.units.kubelet, master)
    ? ownErrorsOf(master, 'kubelet', observation).filter(({ fact }) =>
        fact.includes('unknown service runtime.'),
      )
    : [];
  // containerd keeps running if its CRI plugin fails to load.
  const errors =
    lacksCri.length > 0
      ? [...loggedRecently(master, /failed to load plugin.*\bcri\b/), ...lacksCri]
      : creationErrors(master);
  const explanation = explainRunningRuntime(master);
  if (errors.length === 0 && !explanation) return undefined;
  const sentence = `the container runtime on ${master.name} cannot create the control plane pods`;
  const evidence = evidenceFrom(master.host?.source ?? '', explanation ? [explanation.sentence] : []);
  const state = errors.map(({ fact }) => explainRuntimeState(master, fact, observation)).find(Boolean);
  return {
    severity: 'critical',
    sentence,
    evidence,
    errors,
    ...(explanation ?? state),
  };
}

/** A kubelet without a usable credential also exits, but that fault has a runbook. */
export function isKubeletCrashLooping({ master, kubelet }: ObservedMaster): boolean {
  const hasCredentialFault = kubelet.standing === 'lost' || kubelet.standing === 'latent';
  return !hasCredentialFault && isUnitCrashLooping(valueOf(master.host)?.units.kubelet, master);
}

function crashLoop(what: string, unit: HostUnit, { master }: ObservedMaster): Occurrence {
  const { name, activeState, subState, recentFailures } = unit;
  return {
    severity: 'critical',
    sentence: `${what} exits with an error each time it starts`,
    evidence: evidenceFrom(master.host?.source ?? '', [
      `${name}.service: ${activeState} (${subState}), failed exits in the last five minutes: ${recentFailures}`,
    ]),
  };
}
