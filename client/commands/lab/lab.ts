import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Option } from 'commander';
import {
  DEFAULT_KUBERNETES,
  ETCD_OPERATORS,
  type EtcdOperator,
  hasOperators,
  KUBERNETES_MINORS,
  type KubernetesMinor,
  type LabVariant,
  MASTER_COUNTS,
  type Platform,
  PLATFORMS,
  type Runtime,
  RUNTIMES,
  whyUnsupported,
} from '../../../lib/lab-variants.ts';
import type { Declare } from '../../declare-command.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { failure } from '../../failure.ts';
import { printResult } from '../../terminal/output.ts';
import { progressOf } from '../../terminal/show-progress.ts';
import { declareBreak, declareFaults, declareHeal } from './faults.ts';
import { buildOption, chooseSource, downloadOption, type SourceOptions } from './kubernetes-source.ts';
import { asLabFailure, loadLab, requireLab, requireLabSupport, requireNode } from './lab-work.ts';
import { renderLabStatus, renderLabUp } from './render.ts';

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
        '--runtime <runtime>',
        "Container runtime (default: containerd); cri-o also gives the nodes RHCOS's units and files",
      ).choices(RUNTIMES),
    )
    .addOption(
      new Option(
        '--masters <count>',
        'Number of masters (default: 3); 5 requires --platform kubeadm',
      ).choices(MASTER_COUNTS.map(String)),
    )
    .addOption(
      new Option(
        '--kubernetes <version>',
        `Kubernetes version (default: ${DEFAULT_KUBERNETES}); the others require --platform kubeadm`,
      ).choices(KUBERNETES_MINORS),
    )
    .option(
      '--customized',
      'Install one master with non-default paths, ports and keys; requires --platform kubeadm',
    )
    .addOption(
      new Option(
        '--operator <operator>',
        'etcd operator to run for the platform; use none to let a real operator take over',
      ).choices(ETCD_OPERATORS),
    )
    .option('--addons', 'Also install CoreDNS and kube-proxy; requires --platform kubeadm')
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
      requireKnownVariant(options);
      requirePlatformFor(options);
      await requireLabSupport('LabFailed');
      const { labUp } = await loadLab();
      const { io } = context;
      const up = await asLabFailure(io, () =>
        labUp({
          progress: progressOf(context),
          signal: io.signal,
          ...variantOf(options),
          etcdOperator: options.operator,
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
  runtime?: Runtime;
  masters?: string;
  kubernetes?: KubernetesMinor;
  customized?: boolean;
  addons?: boolean;
  operator?: EtcdOperator;
  worker?: boolean;
}

const declareSsh: Declare = (lab) => {
  lab
    .command('ssh')
    .summary('Log in to a lab node')
    .description(
      'Log in to a lab node as the core user (with passwordless sudo), or run a single command on the node. Exits with code 0 or 1.',
    )
    .argument('<node>', 'Lab node name')
    .argument('[command...]', 'Command to run on the node, after --')
    .examples(
      ['cpr lab ssh master-1', 'Open a shell on master-1'],
      ['cpr lab ssh master-1 -- sudo journalctl -u kubelet -n 50', 'Run a single command'],
    )
    .handle(async (_context, node: string, command: string[]) => {
      const running = await requireLab();
      requireNode(running, node);
      const { sshConfigPath } = await loadLab();
      return runSsh(sshConfigPath(running.settings), node, command);
    });
};

function variantOf({
  platform,
  runtime,
  masters,
  kubernetes,
  customized,
  addons,
  worker,
}: UpCommandOptions): LabVariant {
  return {
    platform,
    runtime,
    masters: MASTER_COUNTS.find((count) => String(count) === masters),
    kubernetes,
    customized,
    addons,
    worker,
  };
}

function requireKnownVariant(options: UpCommandOptions): void {
  const unsupported = whyUnsupported(variantOf(options));
  if (unsupported) throw failure('BadUsage', unsupported);
  const { kubernetes = DEFAULT_KUBERNETES, download, build } = options;
  if (kubernetes !== DEFAULT_KUBERNETES && (download || build))
    throw failure('BadUsage', {
      what: `--download and --build apply only to Kubernetes ${DEFAULT_KUBERNETES}: the lab has one source for ${kubernetes}.`,
      next: `Run \`cpr lab up --platform kubeadm --kubernetes ${kubernetes}\`.`,
    });
}

function requirePlatformFor({ platform = 'none', operator }: UpCommandOptions): void {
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
      const { labDown } = await loadLab();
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
      const { labStatus } = await loadLab();
      const status = await asLabFailure(context.io, () => labStatus());
      await printResult(context, { data: status, text: () => renderLabStatus(status) });
      return status.state === 'up' ? exitCodes.done : exitCodes.findings;
    });
};

async function runSsh(config: string, node: string, command: readonly string[]): Promise<ExitCode> {
  const rest = command.length > 0 ? ['--', ...command] : [];
  const [code] = await once(spawn('ssh', ['-F', config, node, ...rest], { stdio: 'inherit' }), 'close');
  return code === 0 ? exitCodes.done : exitCodes.error;
}
