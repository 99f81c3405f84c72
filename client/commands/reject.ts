import { addStatementOptions, type StatementOptions } from '../approvals/options.ts';
import { approvalMessage, sendMessage } from '../approvals/send-message.ts';
import type { Declare } from '../declare-command.ts';

export const declareReject: Declare = (parent) => {
  const command = parent
    .command('reject')
    .summary('Reject the pending plan')
    .description(
      'Reject the plan that is waiting for approval. A single rejection ends the recovery, and nothing is changed.',
    )
    .argument('<cluster>', 'Cluster name from the inventory')
    .requiredOption('--reason <text>', 'Reason, recorded in the report');
  addStatementOptions(command, 'Name to record for the rejection')
    .examples([
      "cpr reject prod-eu-1 --reason 'master-1 is being replaced today'",
      'Reject the plan and end the recovery',
    ])
    .handle((context, cluster: string, options: StatementOptions) =>
      sendMessage(context, cluster, approvalMessage('reject'), options),
    );
};
