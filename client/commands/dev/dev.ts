import { type Declare, examples } from '../../declare-command.ts';
import { exitCodes } from '../../exit-codes.ts';

export const declareDev: Declare = (parent, withContext) => {
  parent
    .command('dev')
    .summary('Run a local Temporal server and worker')
    .description(
      'Run a Temporal dev server, its Web UI and a worker for the inventory on this machine until you press Ctrl-C.\n\nNever use this in production: the server has no access control.',
    )
    .addHelpText(
      'after',
      examples(
        ['cpr dev', 'Start the server, then run `cpr diagnose lab` in another terminal'],
        ['cpr --config ./clusters.yaml dev', 'Use a different inventory'],
      ),
    )
    .action(
      withContext(async (context) => {
        const { dev } = await import('./run-dev.ts');
        await dev(context);
        return exitCodes.done;
      }),
    );
};
