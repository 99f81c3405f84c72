import type { CprCommand } from '../../declare-command.ts';

export function addSupersedeOptions(command: CprCommand): CprCommand {
  return command
    .option(
      '--supersede',
      'End the open recovery first, if it is waiting for approval and has changed nothing',
    )
    .option('--reason <text>', 'Reason for --supersede, recorded in the report of the superseded recovery')
    .option(
      '--key <file>',
      'SSH key that signs the request to supersede, if the cluster requires signed approvals',
    );
}
