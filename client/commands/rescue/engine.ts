import { messageOf } from '../../../domain/text.ts';
import { failure } from '../../failure.ts';
import type { Gateway } from '../../gateway.ts';
import { wrap } from '../../render/text.ts';
import { openEncryption } from '../../rescue/encryption/encryption.ts';
import { deletePlainRunsIfFinished } from '../../rescue/encryption/plain-database.ts';
import type { HeldLock } from '../../rescue/lock.ts';
import { type RescueServer, withRescueWorker } from '../../rescue/worker.ts';
import { connect, type Session } from '../../temporal/connection/connect.ts';
import { gatewayOf } from '../../temporal/gateway.ts';
import { printNote } from '../../terminal/output.ts';
import { progressOf } from '../../terminal/show-progress.ts';
import { claimedName } from '../../user-name.ts';
import type { Rescue } from './rescue-context.ts';

/** The embedded Temporal server and worker. */
export interface Engine {
  gateway: Gateway;
  client: Session['client'];
  signer: RescueServer['signer'];
  lock: HeldLock;
  /** With `--resolve abort`, changes wait for this call, so that the repair cannot move on before it gets the abort. */
  allowChanges: () => void;
}

/**
 * Waits longer than usual for the worker. It runs in this process, so a missing response means only that the
 * machine is overloaded.
 */
const ownWorkerWait = { forMs: 60_000, everyMs: 250 };

const plainRunsWarning = 'Until this rescue is finished, other local users can read its runs of cpr 0.4.0.';

/** Starts the embedded Temporal server and worker, and runs `work`. Aborts `stop` if the server exits. */
export async function withEngine(
  rescue: Rescue,
  lock: HeldLock,
  stop: AbortController,
  work: (engine: Engine) => Promise<void>,
): Promise<void> {
  const { context, cluster, state, options } = rescue;
  const { signal } = context.io;
  const encryption = await openEncryption(state);
  if (encryption.hasPlainRuns) printNote(context, wrap(plainRunsWarning));
  const { promise: changesAllowed, resolve: allowChanges } = Promise.withResolvers<void>();
  if (options.resolve !== 'abort') allowChanges();
  const request = {
    cluster,
    state,
    lock,
    encryption,
    approver: claimedName(context),
    signal,
    confirmationWaitMs: options.confirmationWait,
    isDryRun: options.dryRun === true,
    changesAllowed,
    progress: progressOf(context),
  };
  let working: Promise<void> | undefined;
  const connected = async ({ address, signer }: RescueServer) => {
    // The user's Temporal profile must not apply.
    const env = { TEMPORAL_CONFIG_FILE: '/nonexistent/temporal.toml' };
    const session = await connect({ address, env, dataConverter: encryption.dataConverter });
    const gateway = gatewayOf(session, ownWorkerWait);
    printNote(context, '');
    await work({ gateway, client: session.client, signer, lock, allowChanges }).finally(() =>
      gateway.close(),
    );
  };
  try {
    await withRescueWorker(request, async (server) => {
      working = connected(server);
      await Promise.allSettled([working]);
    });
  } catch (error) {
    signal.throwIfAborted();
    const problem = working ? 'stopped' : 'could not be started';
    const what = `The embedded Temporal server ${problem}: ${messageOf(error)}`;
    stop.abort(
      failure('RescueFailed', {
        what,
        next: `Correct that, then run \`${rescue.advice.resumeCommand}\` again.`,
        cause: error,
      }),
    );
    await Promise.allSettled([working]);
    signal.throwIfAborted();
  }
  await working;
  await deletePlainRunsIfFinished(state);
}
