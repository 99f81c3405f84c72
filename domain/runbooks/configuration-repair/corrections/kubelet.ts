import { kubeadmFlagsFile } from '../../../diagnosis/repairs/corrections.ts';
import { removedFlagsOn } from '../../../diagnosis/repairs/removed-flags.ts';
import { listOf } from '../../../text.ts';
import { type Correction, edit, ofKind, startsPods, withHash } from './correction.ts';

export const setNodeName: Correction = {
  id: 'set-node-name',
  title: "Set the kubelet's node name",
  script: 'set-node-name.sh',
  undo: 'restore the file, and restart the control plane',
  plan(master, observation) {
    if (ofKind(master, observation, 'node-name-changed').length === 0) return undefined;
    const [what, from] = withHash(master, kubeadmFlagsFile);
    const downtime = observation.masters.length === 1 ? ', which interrupts the API' : '';
    return {
      action: `set --hostname-override to the Node's name in ${what}`,
      impact: `Restarts the kubelet and the control plane pods${downtime}. The hostname stays as it is.`,
      files: [what],
      args: [what, from],
      changes: [{ what, from, to: `with --hostname-override=${master.name}` }],
    };
  },
};

export const removeFlag: Correction = {
  id: 'remove-flag',
  title: "Remove the kubelet's unknown flag",
  script: 'edit-settings.sh',
  undo: 'restore the files, and restart the kubelet',
  plan(master, observation) {
    const [found] = ofKind(master, observation, 'unit-flag-rejected');
    if (!found) return undefined;
    // The kubelet names only the first flag that it does not know.
    const settings = removedFlagsOn(master, found.flag);
    const flags = [...new Set(settings.map(({ flag }) => flag))];
    const files = [...new Set(settings.map(({ file }) => file))];
    return {
      action: `remove ${listOf(flags)} from ${listOf(files)}`,
      impact: `The flag's setting no longer applies. ${startsPods}`,
      ...edit(master, ['remove-flag', flags.join(), 'kubelet'], files, `without ${listOf(flags)}`),
    };
  },
};

export const useNodeResolver: Correction = {
  id: 'use-node-resolver',
  title: "Correct the kubelet's resolvConf",
  script: 'edit-settings.sh',
  undo: 'restore the file, and restart the kubelet',
  plan(master, observation) {
    const [found] = ofKind(master, observation, 'resolv-conf-missing');
    if (!found) return undefined;
    return {
      action: `set resolvConf to /etc/resolv.conf in ${found.file}`,
      impact: `Pods use the node's DNS servers. If the service that writes ${found.path} should run, reject the plan and start it.`,
      ...edit(
        master,
        ['use-node-resolver', found.path, 'kubelet'],
        [found.file],
        'with resolvConf: /etc/resolv.conf',
      ),
    };
  },
};

export const resetCheckpoint: Correction = {
  id: 'reset-checkpoint',
  title: "Reset the kubelet's checkpoint",
  script: 'reset-checkpoint.sh',
  undo: 'restore the file, and restart the kubelet',
  plan(master, observation) {
    const [found] = ofKind(master, observation, 'checkpoint-rejected');
    if (!found) return undefined;
    const [what, from] = withHash(master, found.file);
    return {
      action: `move ${what} to /var/lib/cpr-runbooks`,
      impact: `Pods with exclusive CPUs or memory lose their assignments until they restart, and an unfinished resize of a pod starts again. ${startsPods}`,
      files: [what],
      args: [what, from],
      changes: [{ what, from, to: 'moved' }],
    };
  },
};
