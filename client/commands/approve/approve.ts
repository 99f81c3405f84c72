import { addStatementOptions } from '../../approvals/options.ts';
import { type Declare, durationOption } from '../../declare-command.ts';
import type { ApproveOptions } from './approve-plan.ts';

export const declareApprove: Declare = (parent) => {
  const command = parent
    .command('approve')
    .summary('Approve the pending plan')
    .description(
      'Approve the plan that is waiting for approval. The approval applies to this exact plan only.\n\nIn a terminal, cpr shows each irreversible step in full and asks for confirmation. If the plan has an irreversible step, you confirm by typing the cluster name. In a script, pass the digest of the reviewed plan with --digest.\n\nIf the cluster requires signed approvals, cpr signs with your SSH key.',
    )
    .argument('<cluster>', 'Cluster name from the inventory')
    .option(
      '--digest <hex>',
      'Approve without prompting, only if the plan digest starts with this value (at least 12 digits)',
    )
    .option('--reason <text>', 'Reason, recorded in the report')
    .option('--wait', 'Follow the recovery until it finishes')
    .addOption(
      durationOption(
        '--timeout <duration>',
        'Stop following after this time; the run continues (implies --wait)',
      ).implies({ wait: true }),
    );
  addStatementOptions(command)
    .examples(
      ['cpr approve prod-eu-1', 'Review and approve the plan'],
      ['cpr approve prod-eu-1 --wait', 'Approve, then follow the recovery until it finishes'],
      ['cpr approve prod-eu-1 --digest 3f9a0b12c4d5', 'Approve from a script'],
      ['cpr approve prod-eu-1 --key ~/.ssh/id_ed25519_sk', 'Sign the approval with a hardware key'],
      ['cpr approve prod-eu-1 --print --from -', 'Sign JSON from the Web UI without access to Temporal'],
    )
    .handle(async (context, cluster: string, options: ApproveOptions) => {
      const { approvePlan } = await import('./approve-plan.ts');
      return approvePlan(context, cluster, options);
    });
};
