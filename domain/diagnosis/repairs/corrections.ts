import type { Misconfiguration, ProgramFault } from '../../cluster/host/configuration.ts';
import { controlPlanePorts } from '../../cluster/host/host.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { configurationOf, namesFlag } from '../configuration/units.ts';
import { removalOf } from './removed-flags.ts';

const alwaysCorrected: Misconfiguration['kind'][] = [
  'unit-stopped',
  'unit-disabled',
  'swap-enabled',
  'manifest-duplicated',
  'cri-disabled',
  'cgroup-driver-mismatch',
  'gate-unknown',
  'unit-gate-unknown',
];

/**
 * cpr never adds a volume for these flags. A log needs a writable directory, and anything that a newly mounted key
 * encrypts or signs would be unusable after a rollback.
 */
const neverMounted = /log-(path|file)|encryption|service-account|signing/;

export const kubeadmFlagsFile = '/var/lib/kubelet/kubeadm-flags.env';

export function isStoppedUnit({ misconfiguration }: Pick<ProgramFault, 'misconfiguration'>): boolean {
  return misconfiguration?.kind === 'unit-stopped' || misconfiguration?.kind === 'unit-disabled';
}

/** Whether the correction follows from the failure alone, so that no earlier version of a file is needed. */
export function hasKnownCorrection(
  master: MasterObservation,
  found: Misconfiguration,
  { masters }: Observation,
): boolean {
  const { files = {} } = configurationOf(master)!;
  if (found.kind === 'unit-flag-rejected') return isObsolete(found.flag, master);
  if (found.kind === 'resolv-conf-missing') return found.path.startsWith('/run/');
  if (found.kind === 'node-name-changed') return kubeadmFlagsFile in files;
  if (found.kind === 'checkpoint-rejected') return found.file in files;
  if (found.kind === 'path-not-mounted') return !neverMounted.test(found.flag);
  // With other masters or another port, the name belongs to a load balancer, whose address is unknown.
  if (found.kind === 'endpoint-unresolved') return masters.length === 1 && isApiPort(found.port, master);
  return alwaysCorrected.includes(found.kind);
}

function isApiPort(port: number, { host }: MasterObservation): boolean {
  return (valueOf(host)?.ports ?? controlPlanePorts)[port] === 'API server';
}

/** A flag with a wrong value or a misspelled name must be corrected, not removed. */
function isObsolete(flag: string, { host }: MasterObservation): boolean {
  const [, unknown = ''] = /unknown flag: (\S+)/.exec(valueOf(host)?.units.kubelet.error ?? '') ?? [];
  return namesFlag(unknown, flag) && removalOf(flag) !== undefined;
}
