import type { Evidence } from '../cluster/reading.ts';
import { listOf } from '../text.ts';

/** Programs that node scripts need and a master lacks. */
export interface MissingPrograms {
  node: string;
  programs: string[];
  /** Absent if the node has none that cpr knows. */
  packageManager?: string;
  source: string;
}

const installCommands = new Map([
  ['apt-get', 'apt-get update && sudo apt-get install -y'],
  ['dnf', 'dnf install -y'],
  ['yum', 'yum install -y'],
  ['tdnf', 'tdnf install -y'],
  ['zypper', 'zypper install -y'],
  ['pacman', 'pacman -S'],
  ['rpm-ostree', 'rpm-ostree install --apply-live'],
]);

/** The RPM repository in kubeadm's installation guide excludes cri-tools, and Arch Linux names the package differently. */
const crictlPackages = new Map([
  ['dnf', 'cri-tools --setopt=disable_excludes=kubernetes'],
  ['yum', 'cri-tools --disableexcludes=kubernetes'],
  ['pacman', 'crictl'],
]);

/** "jq is not installed on master-0 and master-1". */
export function describeMissingPrograms(missing: MissingPrograms[]): string {
  const subjectOf = ({ programs }: MissingPrograms) =>
    `${listOf(programs)} ${programs.length === 1 ? 'is' : 'are'}`;
  return nodesBy(missing, subjectOf)
    .map(([subject, nodes]) => `${subject} not installed on ${nodes}`)
    .join('; ');
}

/** One sentence for each distinct command. */
export function installAdvice(missing: MissingPrograms[]): string {
  return nodesBy(missing, howToInstall)
    .map(([how, nodes]) => `On ${nodes}, ${how}.`)
    .join(' ');
}

export function missingProgramFacts(missing: MissingPrograms[]): Evidence[] {
  return missing.map((one) => ({ fact: describeMissingPrograms([one]), source: one.source }));
}

function howToInstall({ programs, packageManager = '' }: MissingPrograms): string {
  const command = installCommands.get(packageManager);
  if (command === undefined) return `install ${listOf(programs)} in /usr/local/bin or /opt/bin`;
  const packages = programs.map((name) =>
    name === 'crictl' ? (crictlPackages.get(packageManager) ?? 'cri-tools') : name,
  );
  return `run \`sudo ${command} ${packages.join(' ')}\``;
}

function nodesBy(missing: MissingPrograms[], keyOf: (one: MissingPrograms) => string): [string, string][] {
  return [...Map.groupBy(missing, keyOf)].map(([key, same]) => [key, listOf(same.map(({ node }) => node))]);
}
