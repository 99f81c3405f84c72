import type { Misconfiguration, ProgramFault } from '../../cluster/host/configuration.ts';
import { components, isComponent, type Program } from '../../cluster/host/programs.ts';
import type { MasterObservation } from '../../cluster/observation.ts';
import type { Finding, FindingCode } from '../finding.ts';
import { failedContainerOf, hasOwnCrash } from '../programs.ts';

/** The findings that report a failing program, even if no setting explains the failure. */
const programsByFinding: Partial<Record<FindingCode, readonly Program[]>> = {
  UnitBlocked: ['kubelet'],
  KubeletCrashLooping: ['kubelet'],
  ContainerRuntimeFailing: ['runtime'],
  EtcdMemberUnhealthy: ['etcd'],
  ApiServerUnhealthy: ['kube-apiserver'],
  SignerDown: ['kube-controller-manager'],
  SchedulerDown: ['kube-scheduler'],
  StaticPodFailing: components,
  ControlPlaneCertificateInvalid: components,
};

/** The programs that a finding shows to be failing on this master. */
export function faultsIn(finding: Finding, master: MasterObservation): ProgramFault[] {
  const { code, node, misconfiguration, differences, remedy } = finding;
  if ((node ?? master.name) !== master.name) return [];
  if (differences) {
    const readers = differences.blamed.flatMap(({ readBy }) => readBy);
    // If no program reads the files, the fault is assigned to the kubelet, which every repair restarts.
    const programs = new Set<Program>(readers.length > 0 ? readers : ['kubelet']);
    const reverts = 'runbook' in remedy && { reverts: differences.blamed.map(({ id }) => id) };
    const guess = !differences.isCertain && ({ isGuess: true } as const);
    return [...programs].map((program) => Object.assign({ program }, reverts, guess));
  }
  if (misconfiguration) return programsOf(misconfiguration).map((program) => ({ program, misconfiguration }));
  return (programsByFinding[code] ?? [])
    .filter((program) => !isComponent(program) || hasOwnCrash(failedContainerOf(master, program)))
    .map((program) => ({ program }));
}

function programsOf(found: Misconfiguration): Program[] {
  if ('component' in found) return [found.component];
  if ('unit' in found) return [found.unit === 'kubelet' ? 'kubelet' : 'runtime'];
  return found.kind === 'swap-enabled' || found.kind === 'static-pod-path' ? ['kubelet'] : [];
}
