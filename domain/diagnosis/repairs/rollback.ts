import type { FileChange } from '../../cluster/host/changes.ts';
import type { Misconfiguration, ProgramFault } from '../../cluster/host/configuration.ts';
import { isComponent, type Program } from '../../cluster/host/programs.ts';
import type { MasterObservation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { mainContainerOf } from '../programs.ts';

/** These misconfigurations need one specific correction, so restoring edited files is not proposed for them. */
const notRolledBack: readonly Misconfiguration['kind'][] = [
  'unit-stopped',
  'unit-disabled',
  'unit-masked',
  'storage-damaged',
  'manifest-duplicated',
  'node-name-changed',
  'endpoint-unresolved',
];

/** These misconfigurations also occur without an edit, so a file is a suspect only if its diff matches the pattern. */
const blamedSettings: Partial<Record<Misconfiguration['kind'], RegExp>> = {
  'swap-enabled': /fail-?swap-?on/i,
  'cgroup-driver-mismatch': /cgroup/i,
  'resolv-conf-missing': /resolv-?conf/i,
  'encryption-key-missing': /encryption-provider-config/,
  'image-unavailable': /image/,
  'checkpoint-rejected': /manager-?policy/i,
};

/** The changed files that can explain the fault. Empty if the failure points to something that has not changed. */
export function suspectFiles(
  master: MasterObservation,
  { program, misconfiguration }: ProgramFault,
): FileChange[] {
  if (misconfiguration && notRolledBack.includes(misconfiguration.kind)) return [];
  const readers: Program[] =
    misconfiguration?.kind === 'cgroup-driver-mismatch' ? ['kubelet', 'runtime'] : [program];
  // Only a unit file can make the kubelet depend on another unit.
  const isBlocked = valueOf(master.kubelet)?.blocker !== undefined;
  const changed = (valueOf(master.host)?.changes?.files ?? []).filter(
    (file) =>
      (!isBlocked || file.role === 'unit') &&
      file.baseline?.origin === 'record' &&
      file.readBy.some((reader) => readers.includes(reader)) &&
      (misconfiguration?.kind === 'server-changed'
        ? file.path === misconfiguration.file
        : mayExplain(file, errorOf(master, program))),
  );
  if (!misconfiguration) return changed;
  const named = changed.filter((file) => isNamedBy(misconfiguration, file));
  // The restored file may refer to one that was removed with the edit.
  return named.length === 0
    ? []
    : changed.filter((file) => named.includes(file) || file.change === 'removed');
}

function errorOf(master: MasterObservation, program: Program): string {
  const failure = isComponent(program)
    ? mainContainerOf(master, program)?.lastExit
    : valueOf(master.host)?.units[program];
  return failure?.error ?? '';
}

/** Credentials are renewed routinely, and a new file has no effect once nothing refers to it. */
function mayExplain({ path, role, change }: FileChange, error: string): boolean {
  if (change === 'added') return role === 'unit' || role === 'environment' || /\.d\/[^/]+$/.test(path);
  if (change === 'removed' || (role !== 'credential' && role !== 'kubeconfig')) return true;
  return (
    error.includes(path) ||
    (role === 'credential' ? /\b(tls|x509|PEM)\b/ : /kubeconfig|invalid configuration/).test(error)
  );
}

function isNamedBy(found: Misconfiguration, { path, role, diff = [] }: FileChange): boolean {
  // The error may be in any file that a flag names.
  if (['flag-rejected', 'settings-rejected'].includes(found.kind)) return true;
  if (found.kind === 'encryption-key-missing' && role === 'encryption configuration') return true;
  const setting = settingBlamedBy(found);
  if (setting) return diff.some((line) => setting.test(line));
  return (
    ('file' in found && path === found.file) ||
    ('path' in found && path === found.path) ||
    diff.some((line) => /--config\b/.test(line))
  );
}

function settingBlamedBy(found: Misconfiguration): RegExp | undefined {
  if ('gate' in found) return new RegExp(`\\b${found.gate}\\b`);
  return found.kind === 'port-in-use' ? new RegExp(`\\b${found.port}\\b`) : blamedSettings[found.kind];
}

/** Why these files must not be restored, as a clause. One such file rules out all, because they may depend on each other. */
export function rollbackBlockerOf(master: MasterObservation, files: FileChange[]): string | undefined {
  const { record, incomplete } = valueOf(master.host)?.changes ?? {};
  if (record?.state === 'damaged') return `the last known good configuration is damaged (${record.why})`;
  if (files.length > 0 && incomplete !== undefined) return incomplete;
  for (const { path, isSymbolicLink, rollbackBlocker } of files) {
    if (isSymbolicLink) return `${path} is a symbolic link`;
    if (rollbackBlocker !== undefined) return `${rollbackBlocker} (${path})`;
  }
  return undefined;
}
