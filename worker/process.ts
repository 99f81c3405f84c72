import { constants } from 'node:fs/promises';
import { Runtime } from '@temporalio/worker';
import { signatureCheckFault } from '../activities/engine/approve/ssh-keygen.ts';
import { exists } from '../lib/files.ts';
import { workflowBundle, type WorkflowBundle } from './bundle.ts';
import { type Inventory, realClusters } from './config/inventory.ts';
import { keepTokensRenewed } from './credentials/renew-token.ts';
import { sendHeartbeats } from './dead-mans-switch.ts';
import { loadRunbooks } from './load-runbooks.ts';
import { type Logger, temporalLogger } from './logger.ts';
import { type Endpoint, openEndpoint } from './metrics/endpoint.ts';
import type { WorkersOptions } from './run-worker.ts';
import { chooseQueues } from './task-queues.ts';
import { checkNamespace } from './temporal/check-namespace.ts';
import { connectToTemporal, type TemporalOptions, type WorkerConnection } from './temporal/connect.ts';
import { DEFAULT_POLL_LIMIT } from './temporal/pollers.ts';
import { serveFormerQueues } from './upgrade/former-queues.ts';
import { startWithHandover } from './upgrade/start-with-handover.ts';
import { workerVersion } from './version.ts';

export interface WorkerProcessOptions
  extends
    Omit<TemporalOptions, 'inventory'>,
    Pick<
      WorkersOptions,
      | 'inventory'
      | 'activities'
      | 'clusters'
      | 'taskQueues'
      | 'shutdownGraceMs'
      | 'receiptDirectory'
      | 'dataConverter'
    > {
  logger: Logger;
  /** Listen address for `/metrics` and `/healthz`, such as `127.0.0.1:9464`. Disabled if absent. */
  metrics?: string | undefined;
  /** Defaults to the cached bundle, or one built from source. */
  bundle?: WorkflowBundle;
  /** Called once all queues are served. */
  onReady?: (queues: string[]) => void;
  /** Stops the worker. Activities still running after `shutdownGraceMs` are returned to Temporal. */
  signal: AbortSignal;
}

/**
 * Connects, serves until the signal aborts, and cleans up. Throws `WorkerError` if it cannot start. Call at most once
 * per process, because the SDK runtime can be installed only once.
 */
export async function runWorker(options: WorkerProcessOptions): Promise<void> {
  const { inventory, logger, signal } = options;
  const endpoint = options.metrics === undefined ? undefined : await openEndpoint(options.metrics);
  try {
    installRuntime(logger, endpoint?.sdkAddress);
    for (const sentence of await inventoryWarnings(options)) logger.warn(sentence);
    const fault = await signatureFault(inventory, signal);
    if (fault !== undefined) logger.warn(`This worker cannot verify signed approvals: ${fault}`);
    const temporal = await connectToTemporal(options);
    // An open connection would keep the process alive.
    await serve(options, temporal, endpoint).finally(() => temporal.connection.close());
  } finally {
    // The metrics endpoint and the SDK runtime would also keep the process alive.
    await endpoint?.close();
    await Runtime.instance().shutdown();
  }
  logger.info({ reason: signal.aborted ? 'asked to' : 'ended' }, 'worker stopped');
}

async function inventoryWarnings(options: WorkerProcessOptions): Promise<string[]> {
  const { inventory } = options;
  const queues = Object.values(chooseQueues(inventory, options));
  // A worker is not meant to have the credentials of clusters that it does not serve.
  const clusters = Object.fromEntries(queues.flat().map((name) => [name, inventory.clusters[name]!]));
  const warnings = [
    ...(await unreadableFiles({ ...inventory, clusters })),
    ...loadRunbooks(inventory.runbooks).errors,
  ];
  if (queues.length < DEFAULT_POLL_LIMIT / 2) return warnings;
  const tooMany = `This worker polls ${queues.length} task queues, and Temporal allows ${DEFAULT_POLL_LIMIT} polls for all workers by default. Set \`taskQueue\` in the inventory so that clusters share a queue.`;
  return [...warnings, tooMany];
}

/** Returns why signatures cannot be verified on this host, if any cluster requires them. */
async function signatureFault({ clusters }: Inventory, signal: AbortSignal): Promise<string | undefined> {
  const areSigned = Object.values(clusters).some(({ policy }) => policy.approvals === 'signed');
  return areSigned ? signatureCheckFault(signal) : undefined;
}

async function serve(
  options: WorkerProcessOptions,
  temporal: WorkerConnection,
  endpoint: Endpoint | undefined,
): Promise<void> {
  const { inventory, logger, signal } = options;
  const { connection, namespace, address, ignored } = temporal;
  for (const sentence of ignored) logger.warn(`Temporal profile: ${sentence}`);
  for (const sentence of await checkNamespace(temporal, inventory)) logger.warn(sentence);
  const bundle = options.bundle ?? (await workflowBundle(temporalLogger(logger)));
  if (signal.aborted) return;
  const settings = { ...options, connection, namespace, bundle };
  const workers = await startWithHandover(settings);
  const { queues, clusters } = workers;
  const stop = () => void workers.stop().catch(() => {});
  logger.info({ address, namespace, queues, inventory: inventory.file }, 'worker ready');
  endpoint?.report({
    connection,
    address,
    namespace,
    queues,
    clusters,
    signal,
    version: workerVersion(bundle),
  });
  options.onReady?.(queues);
  signal.addEventListener('abort', stop, { once: true });
  // Replaying open runs takes up to 15 s, so a stop may have been requested in the meantime.
  if (signal.aborted) stop();
  void keepTokensRenewed(options);
  const ended = new AbortController();
  const serving = AbortSignal.any([signal, ended.signal]);
  const former = serveFormerQueues(settings, clusters, serving);
  void sendHeartbeats(settings, serving);
  await workers.finished.finally(() => {
    ended.abort();
    return former;
  });
}

/** Histogram bucket bounds for workflow metrics, in seconds. The SDK's defaults assume milliseconds. */
const buckets = {
  cpr_run_phase_duration_seconds: [1, 5, 15, 60, 300, 900, 3600, 4 * 3600, 12 * 3600, 24 * 3600],
  cpr_health_check_duration_seconds: [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60],
};

/** The SDK's signal handler is disabled because it would stop the workers but not the process. */
function installRuntime(logger: Logger, metricsAddress: string | undefined): void {
  const prometheus = { bindAddress: metricsAddress ?? '', histogramBucketOverrides: buckets };
  Runtime.install({
    logger: temporalLogger(logger),
    shutdownSignals: [],
    telemetryOptions: {
      logging: { filter: { core: 'WARN', other: 'ERROR' }, forward: {} },
      ...(metricsAddress === undefined ? {} : { metrics: { prometheus } }),
    },
  });
}

/**
 * Returns one warning per unreadable file referenced by the inventory. These are not errors: the CLI does not need the
 * files, and one cluster's missing kubeconfig must not block the recovery of another.
 */
export async function unreadableFiles(inventory: Inventory): Promise<string[]> {
  const sentences = await Promise.all([
    ...Object.values(realClusters(inventory)).flatMap(({ name, api, ssh, backups }) => [
      unreadable(inventory, `clusters.${name}.api.kubeconfig`, api.kubeconfig),
      unreadable(inventory, `clusters.${name}.ssh.config`, ssh.config),
      unreadable(inventory, `clusters.${name}.backups.s3.credentials`, backups?.s3?.credentials),
    ]),
    ...Object.values(inventory.clusters).flatMap(({ name, approvers }) => [
      unreadable(inventory, `clusters.${name}.approvers.allowedSigners`, approvers?.allowedSigners),
      unreadable(inventory, `clusters.${name}.approvers.revoked`, approvers?.revoked),
    ]),
    unreadable(inventory, 'heartbeat', inventory.heartbeat),
    ...Object.entries(inventory.notify ?? {}).map(([name, { kind, file }]) =>
      unreadable(inventory, `notify.${name}.${kind}`, file),
    ),
  ]);
  return sentences.filter((sentence) => sentence !== undefined);
}

async function unreadable(inventory: Inventory, key: string, file?: string): Promise<string | undefined> {
  if (!file || (await exists(file, constants.R_OK))) return undefined;
  return `${inventory.file}: ${key}: ${file} does not exist or cannot be read`;
}
