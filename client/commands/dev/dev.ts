import type { Declare } from '../../declare-command.ts';

export const declareDev: Declare = (parent) => {
  parent
    .command('dev')
    .summary('Run a local Temporal server and worker')
    .description(
      'Run a Temporal dev server, its Web UI and a worker for the inventory on this machine until you press Ctrl-C.\n\nNever use this in production: the server has no access control.',
    )
    .examples(
      ['cpr dev', 'Start the server, then run `cpr diagnose lab` in another terminal'],
      ['cpr --config ./clusters.yaml dev', 'Use a different inventory'],
    )
    .handle(async (context) => {
      const { dev } = await import('./run-dev.ts');
      await dev(context);
    });
};
