import { addStatementOptions, type StatementOptions } from '../approvals/options.ts';
import { approvalMessage, sendMessage } from '../approvals/send-message.ts';
import type { Declare } from '../declare-command.ts';

export const declareWithdraw: Declare = (parent) => {
  const command = parent
    .command('withdraw')
    .summary('Withdraw your approval')
    .description(
      'Withdraw your approval of the pending plan. The recovery keeps waiting for approval, as if you had not responded.\n\nAn approval cannot be withdrawn after the first step has started. Use `cpr abort` instead.',
    )
    .argument('<cluster>', 'Cluster name from the inventory')
    .requiredOption('--reason <text>', 'Reason, recorded in the report');
  addStatementOptions(command, 'Name of the approver')
    .examples(["cpr withdraw prod-eu-1 --reason 'the node has just come back'", 'Withdraw your approval'])
    .handle((context, cluster: string, options: StatementOptions) =>
      sendMessage(context, cluster, approvalMessage('withdraw'), options),
    );
};
