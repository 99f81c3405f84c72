import { valueOf } from '../../../cluster/reading.ts';
import { configurationOf, isWronglyDisabled } from '../../../diagnosis/configuration/units.ts';
import { isStoppedUnit } from '../../../diagnosis/repairs/corrections.ts';
import { listOf } from '../../../text.ts';
import { type Correction, edit, faultsOn, ofKind, startsPods, withHash } from './correction.ts';

export const configureContainerd: Correction = {
  id: 'configure-containerd',
  title: "Correct containerd's configuration",
  script: 'configure-containerd.sh',
  undo: 'restore the file, and restart containerd',
  plan(master, observation) {
    const [found] = ofKind(master, observation, 'cri-disabled', 'cgroup-driver-mismatch');
    if (!found) return undefined;
    const { file, kind } = found;
    const { kubelet, runtime } = configurationOf(master)!;
    // The packaged file that disables CRI also lacks the cgroup driver that kubeadm uses.
    const driver =
      runtime.cgroupDriver && runtime.cgroupDriver !== kubelet.cgroupDriver
        ? kubelet.cgroupDriver
        : undefined;
    const edits = listOf([
      ...(runtime.isCriDisabled ? ['enable the CRI plugin'] : []),
      ...(driver ? [`set SystemdCgroup = ${driver === 'systemd'}`] : []),
    ]);
    const lost =
      kind === 'cri-disabled'
        ? ' If a package replaced the file, settings such as registry mirrors stay lost.'
        : '';
    const pods = driver ? ', the control plane pods' : '';
    return {
      action: `${edits} in ${file}`,
      impact: `Restarts containerd${pods} and the kubelet.${lost}`,
      files: [file],
      args: [...withHash(master, file), driver ?? 'unchanged'],
      changes: [{ what: file, from: withHash(master, file)[1], to: `edited to ${edits}` }],
    };
  },
};

export const disableSwap: Correction = {
  id: 'disable-swap',
  title: 'Turn swap off permanently',
  script: 'disable-swap.sh',
  undo: 'restore /etc/fstab and the units, and turn swap on',
  plan(master, observation) {
    const [found] = ofKind(master, observation, 'swap-enabled');
    if (!found) return undefined;
    return {
      action: `turn swap off (${listOf(found.devices)}), comment it out in /etc/fstab, and mask the units that would turn it on at boot`,
      impact: `Swapped pages move back into memory. ${startsPods}`,
      files: ['/etc/fstab'],
      args: [...withHash(master, '/etc/fstab'), ...found.devices],
      changes: [
        { what: 'swap', from: listOf(found.devices), to: 'off' },
        { what: '/etc/fstab', from: withHash(master, '/etc/fstab')[1], to: 'swap entries commented out' },
        { what: 'swap.target and any enabled swap service', from: 'started at boot', to: 'masked' },
      ],
    };
  },
};

export const addHost: Correction = {
  id: 'add-host',
  title: 'Add the API endpoint to /etc/hosts',
  script: 'edit-settings.sh',
  undo: 'restore the files, and restart the programs',
  plan(master, observation) {
    const found = ofKind(master, observation, 'endpoint-unresolved');
    if (found.length === 0) return undefined;
    const names = [...new Set(found.map(({ name }) => name))];
    const { manifests, files: hashes = {} } = configurationOf(master)!;
    const [address = '127.0.0.1'] = manifests.flatMap(({ settings }) => settings?.bindAddresses ?? []);
    const files = [
      '/etc/hosts',
      ...Object.keys(hashes).filter((path) => path.startsWith('/etc/cloud/') && hashes[path] !== 'missing'),
    ];
    // A container gets its copy of /etc/hosts when it starts.
    const programs = 'kubelet kube-controller-manager kube-scheduler';
    const entries = [...new Set(found.map(({ name, port }) => `${name}:${port}:${address}`))];
    return {
      action: `map ${listOf(names)} to ${address} in ${listOf(files)}`,
      impact:
        'Restarts the kubelet, the controller manager and the scheduler. The entry overrides DNS, on this master only: remove it before you add another master.',
      ...edit(master, ['add-host', entries.join(), programs], files, `with ${address} ${names.join(' ')}`),
    };
  },
};

export const startUnits: Correction = {
  id: 'start-units',
  title: 'Start the services',
  script: 'start-units.sh',
  undo: 'stop them, and disable those that were disabled',
  plan(master, observation) {
    const stopped = faultsOn(master, observation)
      .filter(isStoppedUnit)
      .map(({ program }) => program);
    // Another correction may start a disabled unit, which would then be stopped again after a reboot.
    const units = (['runtime', 'kubelet'] as const).flatMap((program) => {
      const unit = valueOf(master.host)!.units[program].name;
      const enable = isWronglyDisabled(master, program, observation);
      return enable || stopped.includes(program) ? { unit, enable } : [];
    });
    if (units.length === 0) return undefined;
    return {
      action: units
        .map(({ unit, enable }) => `${enable ? 'enable and ' : ''}start ${unit}.service`)
        .join(', then '),
      impact: `${startsPods} Reject the plan if the service was stopped on purpose.`,
      files: [],
      args: units.flatMap(({ unit, enable }) => [unit, enable ? 'enable' : 'start']),
      changes: units.map(({ unit, enable }) => ({
        what: `${unit}.service`,
        from: enable ? 'disabled' : 'stopped',
        to: enable ? 'enabled and running' : 'running',
      })),
    };
  },
};
