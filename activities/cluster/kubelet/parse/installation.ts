import type { NodeInstallation } from '../../../../domain/platform/installation.ts';
import { redact, verbatim } from '../../../common/redact.ts';
import { linesOf, type Values } from '../../../connections/node/script-values.ts';

export function parseInstallation({
  installed,
  externalEtcd,
  systemdEtcd,
  images = '',
  upgrading,
  manifestErrors,
  missingPrograms = '',
  packageManager,
}: Values): NodeInstallation {
  // The names end up in a command that the user is told to run as root.
  const programs = ['jq', 'crictl'].filter((name) => linesOf(missingPrograms).includes(name));
  const missing = { programs, ...(packageManager && { packageManager: verbatim(packageManager, 20) }) };
  return {
    // Older scripts omit `installed`, which counts as recognized.
    isRecognized: installed !== '',
    ...(externalEtcd !== undefined && { externalEtcd: redact(externalEtcd, 300) }),
    ...(systemdEtcd !== undefined && { systemdEtcd: { members: countMembers(systemdEtcd) } }),
    images: linesOf(images).map((image) => verbatim(image, 300)),
    ...(manifestErrors && { manifestErrors: linesOf(manifestErrors).map((line) => redact(line, 300)) }),
    ...(programs.length > 0 && { missing }),
    ...(upgrading === 'yes' && { isUpgrading: true }),
  };
}

/** `--initial-cluster` repeats a member's name for each of its peer URLs. */
function countMembers(initialCluster: string): number {
  return new Set(initialCluster.split(',').map((entry) => entry.split('=')[0])).size;
}
