import { type Declare, parsePort } from '../../declare-command.ts';
import type { DevOptions } from './run-dev.ts';

export const declareDev: Declare = (parent) => {
  parent
    .command('dev')
    .summary('Run a local Temporal server and worker')
    .description(
      'Run a Temporal dev server, its Web UI, a worker and the approval page for the inventory on this machine until you press Ctrl-C.\n\nNever use this in production: the server and the page have no access control.',
    )
    .option('--port <port>', 'Port of the Temporal server (default: 7233, or any free port)', parsePort)
    .option('--ui-port <port>', 'Port of the Web UI (default: --port plus 1000, or any free port)', parsePort)
    .option('--page-port <port>', 'Port of the approval page (default: 8234, or any free port)', parsePort)
    .examples(
      ['cpr dev', 'Start the server, then run `cpr diagnose lab` in another terminal'],
      ['cpr --config ./clusters.yaml dev', 'Use a different inventory'],
      ['cpr dev --port 7300 --ui-port 8300', 'Listen on other ports'],
    )
    .handle(async (context, options: DevOptions) => {
      const { dev } = await import('./run-dev.ts');
      await dev(context, options);
    });
};
