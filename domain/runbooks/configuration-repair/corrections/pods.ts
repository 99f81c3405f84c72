import { configurationOf } from '../../../diagnosis/configuration/units.ts';
import { programNames } from '../../../diagnosis/programs.ts';
import { withDependents } from '../../../run/scripted/configuration.ts';
import { listOf } from '../../../text.ts';
import { type Correction, edit, ofKind, withHash } from './correction.ts';

export const removeGates: Correction = {
  id: 'remove-gates',
  title: 'Remove the unknown feature gates',
  script: 'edit-settings.sh',
  undo: 'restore the files, and restart the programs',
  plan(master, observation) {
    const found = ofKind(master, observation, 'gate-unknown', 'unit-gate-unknown');
    if (found.length === 0) return undefined;
    const { configFile, flags = [] } = configurationOf(master)!.kubelet;
    const kubeletFiles = [
      configFile!,
      ...flags.flatMap(({ flag, file }) => (flag === '--feature-gates' ? file : [])),
    ];
    const files = [...new Set(found.flatMap((one) => ('file' in one ? one.file : kubeletFiles)))];
    const programs = [
      'kubelet' as const,
      ...found.flatMap((one) => ('component' in one ? one.component : [])),
    ];
    const gates = [...new Set(found.map(({ gate }) => gate))];
    return {
      action: `remove ${listOf(gates)} from the feature gates in ${listOf(files)}`,
      impact: `Restarts ${listOf(withDependents(programs).map((program) => programNames[program]))}. Remove the gate from kubeadm's ConfigMaps too, or the next upgrade sets it again.`,
      ...edit(master, ['remove-gates', gates.join(), programs.join(' ')], files, `without ${listOf(gates)}`),
    };
  },
};

export const mountFile: Correction = {
  id: 'mount-file',
  title: 'Add the missing volume',
  script: 'edit-settings.sh',
  undo: 'restore the manifest, and restart the pod',
  plan(master, observation) {
    const found = ofKind(master, observation, 'path-not-mounted');
    if (found.length === 0) return undefined;
    const distinct = (part: 'flag' | 'path' | 'file') => [...new Set(found.map((one) => one[part]))];
    const mounts = [...new Set(found.map(({ file, path }) => `${file}=${path}`))];
    const programs = [...new Set(found.map(({ component }) => component))];
    const restarted = withDependents(programs).map((program) => programNames[program]);
    const flags = distinct('flag');
    const takes = flags.length === 1 ? 'takes' : 'take';
    return {
      action: listOf([...new Set(found.map(({ path, file }) => `mount ${path} read-only in ${file}`))]),
      impact: `Restarts ${listOf(['the kubelet', ...restarted])}, and ${listOf(flags)} ${takes} effect. Add the volume to extraVolumes in kubeadm's ConfigMap too, or the next upgrade removes it.`,
      ...edit(
        master,
        ['mount-file', mounts.join(), programs.join(' ')],
        distinct('file'),
        `with a volume for ${listOf(distinct('path'))}`,
      ),
    };
  },
};

export const moveCopies: Correction = {
  id: 'move-copies',
  title: 'Move the copies out of the manifests directory',
  script: 'restore-files.sh',
  undo: 'restore the copies',
  plan(master, observation) {
    const found = ofKind(master, observation, 'manifest-duplicated');
    if (found.length === 0) return undefined;
    const files = found.flatMap(({ copies }) => copies);
    const pods = found.map(({ component }) => component);
    const started = listOf(found.map(({ component, file }) => `${programNames[component]} from ${file}`));
    return {
      action: `move ${listOf(files)} to /var/lib/cpr-runbooks`,
      impact: `Restarts the kubelet, which starts ${started}.`,
      files,
      args: [pods.join(' '), ...files.flatMap((file) => withHash(master, file).concat('none', 'missing'))],
      changes: files.map((file) => ({ what: file, from: withHash(master, file)[1], to: 'moved' })),
    };
  },
};
