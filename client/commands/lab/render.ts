import type { LabStatus } from '../../../lab/handle.ts';
import { table, wrap } from '../../render/text.ts';

export function renderLabUp(lab: {
  cluster: string;
  api: string;
  masters: readonly string[];
  workers?: readonly string[];
  inventory: string;
  platform?: string | undefined;
}): string {
  const next: [command: string, what: string][] = [
    ['cpr dev', 'start Temporal and a worker'],
    ...suggestedFaults(lab.platform, lab.masters),
    [`cpr diagnose ${lab.cluster}`, 'diagnose the fault'],
  ];
  const width = Math.max(...next.map(([command]) => command.length)) + 2;
  return [
    wrap(
      `The lab is up: cluster ${lab.cluster}, ${[...lab.masters, ...(lab.workers ?? [])].join(', ')}, API at ${lab.api}.`,
    ),
    `Inventory: ${lab.inventory}`,
    '',
    'Next:',
    ...next.map(([command, what]) => `  ${command.padEnd(width)}${what}`),
  ].join('\n');
}

function suggestedFaults(platform: string | undefined, masters: readonly string[]): [string, string][] {
  const isSingle = masters.length === 1;
  if (platform === 'kubeadm') {
    const etcd = isSingle ? 'etcd-all-corrupt' : 'etcd-data-lost master-1';
    return [
      ['cpr lab break certificates-expired', 'let the certificates expire'],
      [`cpr lab break ${etcd}`, 'or break etcd'],
    ];
  }
  const node = isSingle ? 'master-0' : 'master-1';
  const kubelet: [string, string] = [`cpr lab break kubelet-anonymous ${node}`, 'break a kubelet'];
  // Recovering a member requires other members and an etcd operator.
  if (isSingle || (platform ?? 'none') === 'none') return [kubelet];
  return [kubelet, ['cpr lab break etcd-address-change master-2', 'or break an etcd member']];
}

function platformLine(platform: LabStatus['platform']): string {
  if (!platform) return '';
  if (platform.running === undefined) return `\nPlatform: ${platform.name}.`;
  const state = platform.running ? 'are running' : 'are not running; run `cpr lab up` to start them';
  return `\nThe ${platform.name} operators ${state}.`;
}

export function renderLabStatus(status: LabStatus): string {
  const rows = status.nodes.map(({ name, address, running }) => [
    name,
    address,
    running ? 'running' : 'not running',
  ]);
  const next = {
    up: '',
    down: '\nRun `cpr lab up` to start it.',
    'half up': '\nRun `cpr lab up` to restart it, or `cpr lab down` to remove it.',
  }[status.state];
  const operators = platformLine(status.platform);
  const nodes = table(['NODE', 'ADDRESS', 'STATE'], rows);
  const state = status.state === 'half up' ? 'partially up' : status.state;
  return [`The lab is ${state}.\n`, nodes, operators, next].filter((part) => part !== '').join('\n');
}

export function renderFaultList(faults: readonly { name: string; sentence: string }[]): string {
  const width = Math.max(...faults.map(({ name }) => name.length)) + 2;
  const rows = faults.map(({ name, sentence }) =>
    wrap(sentence, ' '.repeat(width), undefined, name.padEnd(width)),
  );
  return [`${'FAULT'.padEnd(width)}DESCRIPTION`, ...rows].join('\n');
}

export function renderFaults(
  faults: readonly { name: string; sentence: string; symptom: string; heal: string }[],
  wide: boolean,
): string {
  if (!wide) return renderFaultList(faults);
  return faults
    .map(({ name, sentence, symptom, heal }) =>
      [
        name,
        wrap(sentence, '           ', undefined, '  breaks   '),
        wrap(symptom, '           ', undefined, '  symptom  '),
        wrap(heal, '           ', undefined, '  revert   '),
      ].join('\n'),
    )
    .join('\n\n');
}
