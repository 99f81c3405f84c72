import { Argument } from 'commander';
import type { AbortRequest, ResolveAction, ResolveStep } from '../../domain/run/run.ts';
import { addStatementOptions, type StatementOptions } from '../approvals/options.ts';
import { approvalMessage, type Message, sendMessage } from '../approvals/send-message.ts';
import type { Context } from '../context.ts';
import type { CprCommand, Declare } from '../declare-command.ts';
import { failure } from '../failure.ts';
import { printNote } from '../terminal/output.ts';

export const declareResolve: Declare = (parent) => {
  const command = parent
    .command('resolve')
    .summary('Retry, skip or abort a failed step')
    .description(
      'Choose how to continue a recovery that is blocked on a failed step.\n\n`retry` runs the step again. `skip` continues without the step if the plan allows it, or leaves in place a change that an abort could not roll back. `abort` rolls back the reversible changes and ends the recovery.\n\nAfter the point of no return, `abort` rolls back less or is refused; `cpr status` shows which. If approvals are signed, `skip` and `abort` are also signed.',
    )
    .argument('<cluster>', 'Cluster name from the inventory')
    .addArgument(new Argument('<action>', 'Action to take').choices(['retry', 'skip', 'abort']))
    .requiredOption('--reason <text>', 'Reason, recorded in the report');
  addStatementOptions(command)
    .examples(
      ["cpr resolve prod-eu-1 retry --reason 'disk is free again'", 'Retry the step'],
      ["cpr resolve prod-eu-1 skip --reason 'fixed manually'", 'Continue without the step'],
      ["cpr resolve prod-eu-1 abort --reason 'node is being replaced'", 'Roll back and end the recovery'],
    )
    .handle((context, cluster: string, action: ResolveAction, options: StatementOptions) =>
      sendMessage(context, cluster, resolveMessage(context, action), options),
    );
};

/** Makes `command` send a fixed message, with a reason, to a cluster's open run. */
function sending<Sent>(command: CprCommand, message: Message<Sent>): CprCommand {
  command
    .argument('<cluster>', 'Cluster name from the inventory')
    .requiredOption('--reason <text>', 'Reason, recorded in the report');
  return addStatementOptions(command).handle((context, cluster: string, options: StatementOptions) =>
    sendMessage(context, cluster, message, options),
  );
}

export const declareReject: Declare = (parent) => {
  sending(parent.command('reject'), approvalMessage('reject'))
    .summary('Reject the pending plan')
    .description(
      'Reject the plan that is waiting for approval. A single rejection ends the recovery, and nothing is changed.',
    )
    .examples([
      "cpr reject prod-eu-1 --reason 'master-1 is being replaced today'",
      'Reject the plan and end the recovery',
    ]);
};

export const declareWithdraw: Declare = (parent) => {
  sending(parent.command('withdraw'), approvalMessage('withdraw'))
    .summary('Withdraw your approval')
    .description(
      'Withdraw your approval of the pending plan. The recovery keeps waiting for approval, as if you had not responded.\n\nAn approval cannot be withdrawn after the first step has started. Use `cpr abort` instead.',
    )
    .examples(["cpr withdraw prod-eu-1 --reason 'the node has just come back'", 'Withdraw your approval']);
};

const abort: Message<AbortRequest> = {
  intent: { kind: 'abort' },
  name: 'request',
  send: (gateway, run, request) => gateway.abort(run, request),
};

export const declareAbort: Declare = (parent) => {
  sending(parent.command('abort'), abort)
    .summary('Abort a recovery and roll it back')
    .description(
      'Abort the open recovery at the next safe point.\n\nBefore the point of no return, all changes are rolled back. After it, the etcd runbooks stop and roll back what they still can; other runbooks refuse the abort and suggest what to do instead.',
    )
    .examples(["cpr abort prod-eu-1 --reason 'wrong cluster'", 'Roll back all changes and stop']);
};

function resolveMessage(context: Context, action: ResolveAction): Message<ResolveStep> {
  return {
    intent: { kind: 'resolveStep', action },
    name: 'decision',
    check: ({ blocked, cluster, phase }) => {
      if (!blocked) {
        throw failure('NothingBlocked', {
          what: `The recovery of ${cluster} has no blocked step (phase: ${phase}).`,
          next: `Run \`cpr status ${cluster}\` to see its status.`,
        });
      }
      const { skipMeans, stepId } = blocked;
      if (action === 'skip' && skipMeans !== undefined)
        printNote(context, `Effect of skipping ${stepId}: ${skipMeans}`);
    },
    send: (gateway, run, decision) => gateway.resolve(run, decision),
  };
}
