import type { NativeConnection } from '@temporalio/worker';

/** The worker state that the metrics endpoint needs. */
export interface ServingWorker {
  connection: NativeConnection;
  address: string;
  namespace: string;
  version: string;
  queues: readonly string[];
  /** Aborted when the worker is stopping. */
  signal: AbortSignal;
}
