import type { MasterObservation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import type { Finding } from '../finding.ts';

/** Blames the MachineConfig if a unit rejects a file that is exactly as the MachineConfig defines it. */
export function withWrongMachineConfig(finding: Finding, masters: MasterObservation[]): Finding {
  if (finding.differences || !['KubeletCrashLooping', 'ContainerRuntimeFailing'].includes(finding.code))
    return finding;
  const master = masters.find(({ name }) => name === (finding.node ?? name));
  const { machineConfig, items = [] } = valueOf(master?.differences) ?? {};
  const { misconfiguration, errors = [] } = finding;
  // The files are sorted, and a drop-in's path may start with that of its main file.
  const path = machineConfig?.files.findLast(
    (one) =>
      errors.some(({ fact }) => fact.includes(one)) ||
      (misconfiguration && 'file' in misconfiguration && misconfiguration.file === one),
  );
  if (!machineConfig || path === undefined || items.some((one) => one.path === path)) return finding;
  const { commandsOn: _, ...kept } = finding;
  return {
    ...kept,
    sentence: `${finding.sentence} ${path} is exactly as ${machineConfig.name} defines it, so that MachineConfig is wrong.`,
    fix: `Pause the pool, so that no other master gets it. The second command lists the MachineConfigs that it was rendered from and that write the file. Revert the last one, or the resource that generated it. Then correct the file on the node, so that the machine-config daemon can run, and unpause the pool. If the daemon rejects the edit, create /run/machine-config-daemon-force, which reboots the node.`,
    commands: [
      `oc patch mcp master --type merge -p '{"spec":{"paused":true}}'`,
      'oc get mc -l machineconfiguration.openshift.io/role=master -o json | \\',
      `jq -r '.items[] | select(.spec.config | tostring | contains("${nameInConfig(path)}")).metadata.name'`,
    ],
  };
}

/** An Ignition config names a unit or a drop-in without its directory. */
function nameInConfig(path: string): string {
  return path.startsWith('/etc/systemd/system/') ? path.split('/').at(-1)! : path;
}
