import { Option } from 'commander';
import {
  ETCD_OPERATORS,
  type EtcdOperator,
  hasOperators,
  MASTER_COUNTS,
  type Platform,
  PLATFORMS,
} from '../../../lab/platforms.ts';
import type { Declare } from '../../declare-command.ts';
import { exitCodes } from '../../exit-codes.ts';
import { failure } from '../../failure.ts';
import { printResult } from '../../terminal/output.ts';
import { declareBreak, declareFaults, declareHeal } from './faults.ts';
import { buildOption, chooseSource, downloadOption, type SourceOptions } from './kubernetes-source.ts';
import { asLabFailure, progressOf, requireLabSupport } from './lab-work.ts';
import { renderLabStatus, renderLabUp } from './render.ts';
import { declareSsh } from './ssh.ts';

export const declareLab: Declare = (parent) => {
  const lab = parent
    .command('lab')
    .summary('Manage a local lab control plane')
    .description(
      'Run a real control plane (systemd, containerd, kubelet, etcd, kube-apiserver) in Linux namespaces on this machine. Inject faults into the lab and recover it with cpr.\n\nRequires Debian or Ubuntu, and root.',
    );
  const subcommands = [
    declareUp,
    declareDown,
    declareStatus,
    declareSsh,
    declareBreak,
    declareHeal,
    declareFaults,
  ];
  for (const declare of subcommands) declare(lab);
};

const declareUp: Declare = (lab) => {
  lab
    .command('up')
    .summary('Start the lab')
    .description(
      'Start the lab. The first start takes several minutes to download or build dependencies; later starts take about a minute.\n\nA running lab is left as is. A partially running lab is removed first.',
    )
    .addOption(
      new Option(
        '--platform <platform>',
        'Add the objects and operator stand-ins of this OpenShift release, or install the cluster with kubeadm',
      ).choices(PLATFORMS),
    )
    .addOption(
      new Option(
        '--masters <count>',
        'Number of masters (default: 3); 1 requires --platform kubeadm',
      ).choices(MASTER_COUNTS.map(String)),
    )
    .addOption(
      new Option(
        '--operator <operator>',
        'etcd operator to run for the platform; use none to let a real operator take over',
      ).choices(ETCD_OPERATORS),
    )
    .option('--worker', 'Add a worker node, even if the lab is already running')
    .addOption(downloadOption())
    .addOption(buildOption())
    .examples(
      ['cpr lab up', 'Start the lab'],
      ['cpr lab up --platform main', 'Include OpenShift resource types, Machines and the etcd operator'],
      ['cpr lab up --platform kubeadm --masters 1', 'Install a single-node cluster with kubeadm'],
      ['cpr dev', 'Then, in another terminal, start a Temporal server and a worker'],
    )
    .handle(async (context, options: UpCommandOptions) => {
      requirePlatformFor(options);
      requireLabSupport('LabFailed');
      const { labUp } = await import('../../../lab/lab.ts');
      const { io } = context;
      const up = await asLabFailure(io, () =>
        labUp({
          progress: progressOf(context),
          signal: io.signal,
          platform: options.platform,
          masters: MASTER_COUNTS.find((count) => String(count) === options.masters),
          etcdOperator: options.operator,
          worker: options.worker,
          chooseSource: chooseSource(io, options),
        }),
      );
      const { name: cluster, apiUrl: api, masters, workers, platform, inventory } = up;
      const data = { state: 'up', cluster, api, masters, workers, platform, inventory };
      await printResult(context, { data, text: () => renderLabUp(data) });
    });
};

interface UpCommandOptions extends SourceOptions {
  platform?: Platform;
  masters?: string;
  operator?: EtcdOperator;
  worker?: boolean;
}

function requirePlatformFor({ platform = 'none', masters, operator }: UpCommandOptions): void {
  if (masters === '1' && platform !== 'kubeadm')
    throw failure('BadUsage', {
      what: '--masters 1 requires --platform kubeadm: the OpenShift-like labs have three masters.',
      next: 'Run `cpr lab up --platform kubeadm --masters 1`.',
    });
  if (operator === undefined || hasOperators(platform)) return;
  throw failure('BadUsage', {
    what:
      platform === 'kubeadm'
        ? '--operator requires an OpenShift platform: a kubeadm cluster has no etcd operator.'
        : '--operator requires --platform: without a platform, the lab has no etcd operator.',
    next: `Run \`cpr lab up --platform main --operator ${operator}\`.`,
  });
}

const declareDown: Declare = (lab) => {
  lab
    .command('down')
    .summary('Remove the lab from this machine')
    .description(
      'Remove the lab, even if it is only partially running, and restore the machine to its previous state. Build artifacts stay in the cache.',
    )
    .examples(['cpr lab down', 'Remove the lab'])
    .handle(async (context) => {
      const { labDown } = await import('../../../lab/lab.ts');
      const { io } = context;
      await asLabFailure(io, () => labDown({ progress: progressOf(context), signal: io.signal }));
      await printResult(context, { data: { state: 'down' }, text: () => 'The lab is down.' });
    });
};

const declareStatus: Declare = (lab) => {
  lab
    .command('status')
    .summary('Show the status of the lab and its nodes')
    .description(
      'Show whether the lab is up and which nodes are running. Exits with code 3 if the lab is not up.',
    )
    .examples(['cpr lab status', 'Show the status of the lab'])
    .handle(async (context) => {
      const { labStatus } = await import('../../../lab/lab.ts');
      const status = await asLabFailure(context.io, () => labStatus());
      await printResult(context, { data: status, text: () => renderLabStatus(status) });
      return status.state === 'up' ? exitCodes.done : exitCodes.findings;
    });
};
