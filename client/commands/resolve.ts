import { Argument } from 'commander';
import type { ResolveAction, ResolveStep } from '../../domain/run/run.ts';
import { addStatementOptions, type StatementOptions } from '../approvals/options.ts';
import { type Message, sendMessage } from '../approvals/send-message.ts';
import type { Context } from '../context.ts';
import type { Declare } from '../declare-command.ts';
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
  addStatementOptions(command, 'Name to record for the decision')
    .examples(
      ["cpr resolve prod-eu-1 retry --reason 'disk is free again'", 'Retry the step'],
      ["cpr resolve prod-eu-1 skip --reason 'fixed manually'", 'Continue without the step'],
      ["cpr resolve prod-eu-1 abort --reason 'node is being replaced'", 'Roll back and end the recovery'],
    )
    .handle((context, cluster: string, action: ResolveAction, options: StatementOptions) =>
      sendMessage(context, cluster, resolveMessage(context, action), options),
    );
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
