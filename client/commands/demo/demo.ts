import { Option } from 'commander';
import type { Declare } from '../../declare-command.ts';
import { buildOption, downloadOption } from '../lab/kubernetes-source.ts';
import type { DemoOptions } from './run-demo.ts';

export const declareDemo: Declare = (parent) => {
  parent
    .command('demo')
    .summary('Break and recover a demo cluster on this machine')
    .description(
      'Run a complete recovery on this machine. The real control plane needs Debian or Ubuntu, and root. Elsewhere, the demo says so and uses a simulated one.\n\nThe demo starts a Temporal server and a real three-master control plane, then breaks the kubelet on master-1. cpr diagnoses the fault, asks you to approve the plan, recovers the kubelet and prints the report. The demo then shuts everything down.\n\nWith --platform kubeadm, it installs a single-node cluster with kubeadm, lets its certificates expire, and renews them.\n\nWith --fault, it shows another fault and its runbook. `cpr practice faults` lists them.',
    )
    .option('--simulated', 'Use a simulated control plane (macOS or Linux, no root, about a minute)')
    .option('--fault <name>', 'Fault to inject and repair (default: kubelet-anonymous)')
    .addOption(
      new Option('--platform <platform>', 'Recover a cluster that kubeadm installs')
        .choices(['kubeadm'])
        .conflicts('simulated'),
    )
    .option('--yes', 'Approve the plan without prompting (default without a terminal)')
    .option('--keep', 'Keep everything running after the demo')
    .addOption(downloadOption())
    .addOption(buildOption())
    .examples(
      ['cpr demo', 'Run the demo and approve in the terminal or the browser'],
      ['cpr demo --simulated', 'Use a simulated control plane (also works on macOS)'],
      ['cpr demo --simulated --fault etcd-address-change', 'Replace an etcd member with EtcdRecovery'],
      ['cpr demo --platform kubeadm', 'Renew the expired certificates of a kubeadm cluster'],
      ['cpr demo --yes --keep', 'Run without prompts and keep everything running'],
    )
    .handle(async (context, options: DemoOptions) => {
      const { demo } = await import('./run-demo.ts');
      return demo(context, options);
    });
};
