import { errorClassOf } from '../../cluster/error-classes.ts';
import type { HostUnit } from '../../cluster/host.ts';
import { evidenceFrom, valueOf } from '../../cluster/reading.ts';
import { type FindingDefinition, type ObservedMaster, type Occurrence, onEachMaster } from '../definition.ts';
import { impactSummary } from '../impact.ts';
import { loggedBy } from '../own-errors.ts';
import { hostFaults } from '../possible-causes.ts';
import { isUnitCrashLooping } from '../programs.ts';

/** A container runtime or kubelet that fails by itself. These have no runbook, because a restart does not help. */
export const unitFindings = {
  ContainerRuntimeFailing: {
    headline: 'the container runtime on NODE is failing',
    causedBy: hostFaults,
    program: 'runtime',
    find: onEachMaster((observed) => {
      const { master } = observed;
      const unit = valueOf(master.host)?.units.runtime;
      const hasFailed = unit?.activeState === 'failed' && unit.lastExit?.endsWith('FAILURE') === true;
      if (unit && (hasFailed || isUnitCrashLooping(unit, master)))
        return crashLoop(`the container runtime on ${master.name}`, unit, observed);
      const errors = loggedBy(
        master,
        'kubelet',
        (error) => errorClassOf(error) === 'sandbox' && error.count >= 3,
      );
      if (errors.length === 0) return undefined;
      const sentence = `the container runtime on ${master.name} cannot create the control plane pods`;
      return { severity: 'critical', sentence, evidence: [], errors };
    }),
  },

  KubeletCrashLooping: {
    headline: "NODE's kubelet is crash-looping",
    causedBy: [
      'ControlPlaneCertificatesExpired',
      ...hostFaults,
      'ContainerRuntimeFailing',
      'ContainerRuntimeHung',
    ],
    program: 'kubelet',
    find: onEachMaster((observed, { observation }) => {
      const { master } = observed;
      const unit = valueOf(master.host)?.units.kubelet;
      if (!unit || !isKubeletCrashLooping(observed)) return undefined;
      return {
        ...crashLoop(`the kubelet on ${master.name}`, unit, observed),
        ...impactSummary(master, observation),
      };
    }),
  },
} satisfies Record<string, FindingDefinition>;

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
