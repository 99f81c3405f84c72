import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { stringify } from 'yaml';
import { MANIFESTS } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { layoutOf } from '../../kubeadm/paths.ts';
import { CURRENT_CONFIG } from '../../rhcos/machine-config.ts';
import type { Fault } from '../fault.ts';
import { restartEverything } from '../shared/kubelet-unit.ts';
import { on, untilHealthy } from '../shared/node-health.ts';
import { reboot } from '../shared/power.ts';
import { deleteSavedFiles, isSaved, restoreFiles, savedDir, saveFiles } from '../shared/saved-files.ts';
import { drawMistake, type MasterFile, type Mistake } from './mistakes.ts';

const NAME = 'random-edit';

export const randomEdit: Fault = {
  name: NAME,
  sentence: 'Makes one mistake, chosen by --seed, in a file that the master depends on.',
  symptom: 'it depends on the seed, and some mistakes are harmless.',
  heal: 'Restores the files, and restarts the programs.',
  async break(lab, node, { seed = 0, progress }) {
    if (isSaved(lab, NAME, node)) throw new Error(`${node} already has a random edit. Heal it first.`);
    const mistake = drawMistake(await filesOf(lab, node), seed);
    await makeMistake(lab, node, mistake);
    progress.say(
      `On ${node}, ${mistake.description}${mistake.reboots ? ', and the node was rebooted' : ''}.`,
    );
  },
  async healByForce(lab, node, options) {
    if (!isSaved(lab, NAME, node)) return;
    const since = new Date();
    await undoMistake(lab, node);
    await restartEverything(lab, node);
    deleteSavedFiles(lab, NAME, node);
    await untilHealthy(lab, node, since, options);
  },
};

/** The programs, the files that their units name, and everything in their directories. */
function kubeadmListing(lab: Lab): { files: string; programs: string } {
  return {
    files: `find /etc/kubernetes ${layoutOf(lab).pki} /etc/containerd /etc/cni/net.d -type f -not -path '*/tmp/*'
      ls /var/lib/kubelet/*.yaml
      systemctl show kubelet containerd -p FragmentPath,DropInPaths,EnvironmentFiles --value | grep -oE '/[^ ]+'`,
    programs: 'which /usr/bin/kubelet containerd containerd-shim-runc-v2 runc || :',
  };
}

/** The manifests, and everything that the MachineConfig writes. The programs are read-only. */
const RHCOS_LISTING = {
  files: `ls ${MANIFESTS}/*
    jq -r '.spec.config | .storage.files[].path, (.systemd.units[] | .name as $unit
      | "/etc/systemd/system/" + ($unit, $unit + ".d/" + .dropins[]?.name))' ${CURRENT_CONFIG}`,
  programs: ':',
};

export async function filesOf(lab: Lab, node: string): Promise<MasterFile[]> {
  const { files, programs } = lab.runtime === 'cri-o' ? RHCOS_LISTING : kubeadmListing(lab);
  const script = `{ ${files}
    } | sort -u | while read -r path; do [ ! -f "$path" ] || echo "$path $(base64 -w0 "$path")"; done
    ${programs}`;
  const lines = (await on(lab, node, 'bash', '-c', script)).trim().split('\n');
  return lines.map((line) => {
    const [path = '', content] = line.split(' ');
    return content === undefined
      ? { path }
      : { path, text: editable(Buffer.from(content, 'base64').toString()) };
  });
}

/** A person would format a manifest that is one line of JSON before editing it. */
function editable(text: string): string {
  if (!/^\{"apiVersion":.*\}\n?$/.test(text)) return text;
  try {
    return stringify(JSON.parse(text), { lineWidth: 0, indentSeq: false });
  } catch {
    return text;
  }
}

/** Saves every file that a repair may change, so that healing also undoes the repair. */
export async function makeMistake(
  lab: Lab,
  node: string,
  { path, script, input, reboots }: Mistake,
): Promise<void> {
  const files = (await filesOf(lab, node)).flatMap((file) => (file.text === undefined ? [] : file.path));
  await saveFiles(lab, NAME, node, [...new Set([...files, path])]);
  writeFileSync(join(savedDir(lab, NAME, node), 'path'), path);
  await on(lab, node, 'systemctl', 'stop', 'kubelet');
  const { code, stderr } = await lab.sh(node, ['bash', '-ec', script], { input: input ?? '' });
  if (code !== 0) throw new Error(`${node}: ${script} failed: ${stderr.trim()}`);
  await (reboots ? reboot(lab, node) : restartEverything(lab, node));
}

/** Restores the files, and leaves the kubelet stopped. */
export async function undoMistake(lab: Lab, node: string): Promise<void> {
  const path = readFileSync(join(savedDir(lab, NAME, node), 'path'), 'utf8');
  await lab.sh(node, ['systemctl', 'stop', 'kubelet']);
  await on(lab, node, 'rm', '-f', path, `${path}.bak`, `/root/${basename(path)}`);
  await restoreFiles(lab, NAME, node);
}
