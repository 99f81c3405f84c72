import type { AbortRequest } from '../../domain/run/run.ts';
import { addStatementOptions, type StatementOptions } from '../approvals/options.ts';
import { type Message, sendMessage } from '../approvals/send-message.ts';
import type { Declare } from '../declare-command.ts';

const abort: Message<AbortRequest> = {
  intent: { kind: 'abort' },
  name: 'request',
  send: (gateway, run, request) => gateway.abort(run, request),
};

export const declareAbort: Declare = (parent) => {
  const command = parent
    .command('abort')
    .summary('Abort a recovery and roll it back')
    .description(
      'Abort the open recovery at the next safe point.\n\nBefore the point of no return, all changes are rolled back. After it, the etcd runbooks stop and roll back what they still can; other runbooks refuse the abort and suggest what to do instead.',
    )
    .argument('<cluster>', 'Cluster name from the inventory')
    .requiredOption('--reason <text>', 'Reason, recorded in the report');
  addStatementOptions(command, 'Name to record for the abort')
    .examples(["cpr abort prod-eu-1 --reason 'wrong cluster'", 'Roll back all changes and stop'])
    .handle((context, cluster: string, options: StatementOptions) =>
      sendMessage(context, cluster, abort, options),
    );
};
