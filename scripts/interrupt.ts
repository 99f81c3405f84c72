/** Abort reason for Ctrl-C or SIGTERM. */
class Interrupted extends Error {
  override readonly name = 'Interrupted';
}

/** Aborts on the first Ctrl-C or SIGTERM for a graceful shutdown. A second signal exits immediately. */
export function abortOnInterrupt(onFirst: () => void = () => {}): AbortSignal {
  const controller = new AbortController();
  const onSignal = (signal: NodeJS.Signals) => {
    if (controller.signal.aborted) process.exit(130);
    onFirst();
    controller.abort(new Interrupted(`interrupted by ${signal}`));
  };
  process.on('SIGINT', onSignal);
  process.on('SIGTERM', onSignal);
  return controller.signal;
}
