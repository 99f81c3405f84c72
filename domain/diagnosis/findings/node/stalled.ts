import { hungFault } from '../../../cluster/kubelet/classification/classify.ts';
import type { Observation } from '../../../cluster/observation.ts';
import { valueOf } from '../../../cluster/reading.ts';
import { isAnotherStarting } from '../../../cluster/starting.ts';
import { checkOtherMasters } from '../../../run/preflight/masters.ts';
import { priorFaultsOf } from '../../../run/prior-faults.ts';
import { commonRefusals } from '../../../run/refusals.ts';
import { commandsFor } from '../../causes/own-errors.ts';
import { configurationOf, explainMissingRuntimeUnit, explainStoppedUnit } from '../../configuration/units.ts';
import {
  type DiagnosisContext,
  type Explanation,
  type FindingDefinition,
  type ObservedMaster,
  type Occurrence,
  onEachMaster,
} from '../../definition.ts';
import { impactSummary } from '../../overview/impact.ts';
import { isUnitStopped } from '../../programs.ts';
import { dataFaultOf, isApiWorking } from '../etcd/members.ts';
import { isKubeletCrashLooping } from './units.ts';

/** A stopped or hung kubelet or container runtime. */
export const stalledFindings = {
  KubeletStopped: {
    headline: "NODE's kubelet is stopped",
    breaks: 'kubelet',
    find: onEachMaster((observed, context) => {
      const { master, kubelet } = observed;
      const isStopped = master.kubelet.known
        ? kubelet.standing === 'stopped'
        : isUnitStopped(master, 'kubelet');
      return isStopped
        ? needsRestart(observed, context, explainStoppedUnit(master, 'kubelet', context.observation))
        : undefined;
    }),
  },

  KubeletHung: {
    headline: "NODE's kubelet is unresponsive",
    breaks: 'kubelet',
    find: onEachMaster((observed, context) => hung(observed, context, 'kubelet')),
  },

  ContainerRuntimeHung: {
    headline: 'the container runtime on NODE is unresponsive',
    breaks: 'runtime',
    find: onEachMaster((observed, context) => {
      const { master } = observed;
      if (isUnitStopped(master, 'runtime') && !valueOf(master.programs)?.containers)
        return needsRestart(observed, context, explainStoppedUnit(master, 'runtime', context.observation));
      const found = hung(observed, context, 'runtime');
      if (!found || configurationOf(master)?.runtime.unitFile !== 'not-found') return found;
      return { ...kubeletOutage(observed, context.observation), ...explainMissingRuntimeUnit(master) };
    }),
  },
} satisfies Record<string, FindingDefinition>;

/**
 * Checks for a hang separately, because the kubelet's classification names only one fault, and none if the Node cannot
 * be read. A hang must be repaired in both cases.
 */
function hung(
  observed: ObservedMaster,
  context: DiagnosisContext,
  program: 'kubelet' | 'runtime',
): Occurrence | undefined {
  const { master, kubelet } = observed;
  const seen = valueOf(master.kubelet);
  // KubeletAuthRecovery restarts a hung kubelet itself, but needs the runtime.
  const hidden = program === 'kubelet' ? ['unknown'] : ['unknown', 'lost', 'latent', 'stopped'];
  const found = seen && hidden.includes(kubelet.standing) ? hungFault({ master, kubelet: seen }) : kubelet;
  if (found?.fault !== (program === 'kubelet' ? 'hung' : 'runtime-hung')) return undefined;
  return needsRestart(observed, context, {
    sentence: found.sentence,
    commands: commandsFor(master, program),
  });
}

/** Proposes KubeletRestart, unless the observation already shows that the runbook would refuse. */
function needsRestart(
  observed: ObservedMaster,
  context: DiagnosisContext,
  { fix, ...explanation }: Partial<Explanation>,
): Occurrence {
  const { master } = observed;
  const { observation } = context;
  const found = { ...kubeletOutage(observed, observation), ...explanation };
  if (valueOf(master.kubelet)?.etcdWouldStartEmpty)
    return {
      ...found,
      fix: `Do not start it yet: etcd on ${master.name} has no data, and would start a new, empty cluster. ${commonRefusals.EtcdWouldStartEmpty.nextStep}`,
      commands: commandsFor(master, 'kubelet'),
    };
  // Every other repair needs the kubelet and the runtime.
  const { cannotReport } = priorFaultsOf(master, observation, !isApiWorking(context));
  const isNeeded = cannotReport ?? ['lost', 'latent'].includes(observed.kubelet.standing);
  const first = isNeeded && ({ repairFirst: true } as const);
  if (!canRestart(observed, context, explanation)) return { ...found, ...first, ...(fix && { fix }) };
  return { ...found, ...first, remedy: { runbook: 'KubeletRestart', target: master.name } };
}

function canRestart(
  observed: ObservedMaster,
  context: DiagnosisContext,
  { misconfiguration }: Partial<Explanation>,
): boolean {
  const { master: target } = observed;
  const { observation, masters, members } = context;
  if (misconfiguration?.kind === 'unit-masked') return false;
  const isApiDown = !isApiWorking(context);
  // ConfigurationRepair starts the units of all masters in one run, and waits for the control plane.
  if (misconfiguration && (isKubeletCrashLooping(observed) || (isApiDown && !members.some(dataFaultOf))))
    return false;
  const classes = masters.map(({ kubelet }) => kubelet);
  const others = checkOtherMasters({
    observation,
    target,
    classes,
    priorFaults: priorFaultsOf(target, observation, isApiDown),
  });
  return others?.reason !== 'OtherMasterUnhealthy' || isAnotherStarting(observation, target.name);
}

export function kubeletOutage({ master, kubelet }: ObservedMaster, observation: Observation): Occurrence {
  const { sentence, evidence } = kubelet;
  return { severity: 'critical', sentence, evidence, ...impactSummary(master, observation) };
}
