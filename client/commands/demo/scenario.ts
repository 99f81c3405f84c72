import {
  isPracticeFault,
  type PracticeFault,
  type PracticeFaultName,
  practiceFaults,
} from '../../../activities/simulator/faults.ts';
import { defaultFaultNode } from '../../../activities/simulator/practice.ts';
import type { Lab } from '../../../lab/lab.ts';
import type { UpOptions } from '../../../lab/up.ts';
import type { Platform } from '../../../lib/lab-variants.ts';
import { failure } from '../../failure.ts';
import { knownNames } from '../../render/known-names.ts';
import { loadLab } from '../lab/lab-work.ts';

export interface ScenarioOptions {
  simulated?: boolean;
  platform?: 'kubeadm';
  fault?: string;
}

/** What the demo breaks, and where. */
export interface Scenario {
  fault: PracticeFaultName;
  node: string;
  /** The lab that the fault needs. Absent if the control plane is simulated. */
  lab?: Required<Pick<UpOptions, 'platform'>> & Pick<UpOptions, 'masters' | 'worker'>;
}

type RunningLab = Pick<Lab, 'platform' | 'masters'>;

const faults: Record<string, PracticeFault> = practiceFaults;

/**
 * Chooses the fault and the lab, or fails before anything is started. A running lab is reused if the fault
 * can be repaired on it.
 */
export async function chooseScenario(
  { simulated, platform, fault: written }: ScenarioOptions,
  findLab: () => Promise<RunningLab | undefined> = async () => (await loadLab()).openLab(),
): Promise<Scenario> {
  const named = written === undefined ? undefined : requireRepairable(written);
  if (simulated) return { fault: named ?? 'kubelet-anonymous', node: defaultFaultNode };
  requireInLab(named);
  const running = await findLab();
  const chosen = platform ?? running?.platform;
  const fault = named ?? (chosen === 'kubeadm' ? 'certificates-expired' : 'kubelet-anonymous');
  const lab = labFor(fault, chosen, running);
  const node = lab.masters === 1 ? 'master-0' : defaultFaultNode;
  const why = await whyUnsuitable(lab, fault, node);
  if (why === undefined) return { fault, node, lab };
  throw failure('BadUsage', {
    what: why,
    next: running
      ? 'Run `cpr lab down`, and the demo starts a suitable lab. Or add --simulated.'
      : 'Omit --platform, and the demo starts a suitable lab.',
  });
}

function labFor(fault: PracticeFaultName, chosen: Platform | undefined, running: RunningLab | undefined) {
  const platform = chosen ?? defaultPlatform(fault);
  // Prefer a single master where the fault allows it, because that lab starts in half a minute.
  const isSingle = running ? running.masters.length === 1 : platform === 'kubeadm' && !addsMembers(fault);
  const worker = faults[fault]?.runbook === 'NodeCertificates' && !isSingle;
  return { platform, masters: isSingle ? (1 as const) : (3 as const), worker };
}

async function whyUnsuitable(lab: ReturnType<typeof labFor>, fault: PracticeFaultName, node: string) {
  if (lab.platform === 'none' && addsMembers(fault)) return `${fault} needs a lab with an etcd operator.`;
  const masters = Array.from({ length: lab.masters }, (_, index) => `master-${index}`);
  const { whyNotApplicable } = await loadLab();
  return whyNotApplicable({ platform: lab.platform, masters }, fault, node);
}

function defaultPlatform(fault: PracticeFaultName): Platform {
  if (faults[fault]?.runbook === 'ControlPlaneCertificates') return 'kubeadm';
  return addsMembers(fault) ? 'main' : 'none';
}

/** Returns whether the repair adds etcd members. On OpenShift, this requires the etcd operator. */
function addsMembers(fault: PracticeFaultName): boolean {
  return ['EtcdRecovery', 'EtcdQuorumRestore'].includes(faults[fault]?.runbook ?? '');
}

function requireInLab(fault: PracticeFaultName | undefined): void {
  if (!fault || !faults[fault]?.onlySimulated) return;
  throw failure('UnknownFault', {
    what: `The demo can only simulate ${fault}.`,
    next: `Run \`cpr demo --simulated --fault ${fault}\`.`,
  });
}

function requireRepairable(name: string): PracticeFaultName {
  if (isPracticeFault(name) && faults[name]?.runbook) return name;
  const names = Object.keys(faults).filter((each) => faults[each]?.runbook);
  throw failure('UnknownFault', {
    what: isPracticeFault(name)
      ? `No runbook repairs ${name}, so there is no recovery to show. To diagnose it, see \`cpr explain practice\`.`
      : `The demo has no fault ${name}.`,
    next: knownNames('faults', name, names),
  });
}
