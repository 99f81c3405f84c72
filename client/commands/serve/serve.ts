import type { Declare } from '../../declare-command.ts';

export const declareServe: Declare = (parent) => {
  parent
    .command('serve')
    .summary('Serve the trigger APIs and the approval page')
    .description(
      'Accept recovery requests over HTTPS: the admin API maintenance task, Alertmanager webhooks, and a small general-purpose API. A request can only propose a recovery; it cannot approve one. /healthz reports whether the server can reach Temporal.\n\nIf the inventory has `approvalPage`, also serve the page on which people review and approve plans with a passkey.\n\nConfigure the address, certificate and callers under `triggers` in the inventory. The server needs access to Temporal only, not to any cluster. Ctrl-C or SIGTERM shuts it down gracefully.',
    )
    .option('--listen <ip:port>', 'Listen address (default: from the inventory)')
    .examples(
      ['cpr serve', 'Serve on the address from the inventory'],
      ['cpr serve --listen 127.0.0.1:8443', 'Accept local connections only'],
    )
    .handle(async (context, options: { listen?: string }) => {
      const { runServe } = await import('./run-serve.ts');
      return runServe(context, options);
    });
};
