import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Context, type Info } from '@temporalio/activity';
import { failure } from '../../activities/common/failure.ts';
import type { Activities } from '../../activities/contract.ts';
import { nodeRunId } from '../../domain/run/run.ts';
import { guardWorkflowId } from '../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { replaceFile } from '../../lib/atomic-file.ts';
import { mustRun } from '../../lib/process.ts';
import type { Progress } from '../../lib/progress.ts';
import { createActivities } from '../../worker/activities.ts';
import type { RealCluster } from '../../worker/config/inventory.ts';
import type { ChangeGuard } from '../../worker/interceptors/before-changes.ts';
import { findOrDownloadTemporalBinary } from '../../worker/local-server/binary.ts';
import { withLocalServer } from '../../worker/local-server/dev.ts';
import { createLogger } from '../../worker/logger.ts';
import type { Encryption } from './encryption/encryption.ts';
import type { HeldLock } from './lock.ts';
import type { DiscoveredCluster } from './session.ts';
import { prepareSnapshotStorage } from './snapshots.ts';
import { databaseOf, receiptDirectoryOf, type RescueRecord, type RescueState } from './state.ts';

export interface WorkerRequest {
  cluster: DiscoveredCluster;
  state: RescueState;
  lock: HeldLock;
  encryption: Encryption;
  approver: string;
  /** Overrides how long the runbooks wait to confirm that an etcd fault is not transient. */
  confirmationWaitMs?: number | undefined;
  /** Also keeps the watchdogs of earlier repairs from making changes. */
  isDryRun: boolean;
  /** No change begins before this resolves. */
  changesAllowed: Promise<void>;
  progress: Progress;
  /** Once it aborts, no further change begins. */
  signal: AbortSignal;
}

export interface RescueServer {
  address: string;
  /** The only key that can approve. It is deleted when the command ends. */
  signer: { by: string; key: string };
}

/** Runs a Temporal server and a worker for the cluster while `work` runs. */
export async function withRescueWorker<T>(
  request: WorkerRequest,
  work: (server: RescueServer) => Promise<T>,
): Promise<T> {
  const { cluster, state, lock, encryption, progress, signal } = request;
  await using keys = await mkdtempDisposable(join(tmpdir(), 'cpr-rescue-'));
  const [signingKey, allowedSigners] = [join(keys.path, 'key'), join(keys.path, 'allowed-signers')];
  await mustRun(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', signingKey]);
  // Spaces, commas and wildcards have a meaning in the allowed-signers file.
  const by = request.approver.replaceAll(/[^\w@.+-]/g, '_');
  await replaceFile(allowedSigners, `${by} ${await readFile(`${signingKey}.pub`, 'utf8')}`, { mode: 0o600 });
  const inventory = {
    file: state.directory,
    clusters: { [cluster.name]: await entryFor(request, allowedSigners) },
  };
  // An activity may run several scripts, and the machine may sleep between them.
  cluster.session.beforeChange = () => lock.confirm();
  // The database of 0.4.0 is deleted, but a later run must still take over the pauses that its runs left behind.
  cluster.session.hasRunEnded = (runId) => hasRunEnded(state.record, runId);
  const options = {
    binary: await findOrDownloadTemporalBinary({ progress, signal }),
    inventory,
    activities: createActivities(inventory, { beforeChange: guardChanges(request) }),
    logger: createLogger({ destination: join(state.directory, 'worker.log') }),
    dbFile: databaseOf(state),
    dataConverter: encryption.dataConverter,
    beforeWorker: encryption.migrate,
    // The next command has another signing key, so it relies on the receipts of this one.
    receiptDirectory: receiptDirectoryOf(state),
    headless: true,
    shutdownGraceMs: 1000,
    progress,
    signal,
  };
  return await withLocalServer(options, ({ address }) => work({ address, signer: { by, key: signingKey } }));
}

async function entryFor(
  { cluster, state, confirmationWaitMs: waitMs }: WorkerRequest,
  allowedSigners: string,
): Promise<RealCluster> {
  const votes = { reversible: 1, irreversible: 1, breakGlass: 1, quorumRestore: 1 };
  const waits =
    waitMs === undefined ? {} : { seenForMs: waitMs, quorumAwayForMs: waitMs, operatorGraceMs: waitMs };
  return {
    ...cluster,
    // Signed, because every user of this machine can reach the server.
    policy: { ...cluster.policy, approvals: 'signed', votes },
    approvers: { allowedSigners },
    etcd: { ...cluster.etcd, ...waits },
    snapshots: await prepareSnapshotStorage(state),
  };
}

/**
 * Checks each change against the local record. The worker's receipts prove that a plan was approved, but only the
 * record knows that its repair was discarded or taken over since.
 */
export function guardChanges({
  state,
  lock,
  isDryRun,
  changesAllowed,
  signal,
}: Pick<
  WorkerRequest,
  'state' | 'lock' | 'isDryRun' | 'changesAllowed' | 'signal'
>): ChangeGuard['beforeChange'] {
  return async (cluster) => {
    const { info, cancelled } = Context.current();
    await Promise.race([changesAllowed, cancelled]);
    // Wait until the worker stops and cancels this attempt, which returns the attempt to Temporal.
    if (signal.aborted || isDryRun) await cancelled;
    if (!isApprovedRepair(state.record, info) && !isOwnGuard(state.record, info, cluster))
      throw failure('PreconditionFailed', 'this run was not approved in this rescue');
    await lock.confirm();
  };
}

export function hasRunEnded(
  { approved, isRepairing }: Pick<RescueRecord, 'approved' | 'isRepairing'>,
  runId: string,
): boolean {
  return (isRepairing ? approved.slice(0, -1) : approved).some((id) => nodeRunId(id) === runId);
}

function isApprovedRepair({ approved, isRepairing }: RescueRecord, { workflowExecution }: Info): boolean {
  return isRepairing && approved.at(-1) === workflowExecution?.runId;
}

const oldMemberGuardActivities: readonly (keyof Activities)[] = ['fenceOldMember', 'admitNext'];

/**
 * Anyone can start a workflow with this ID, so this permits only the activities of OldMemberGuard, and only
 * while one may be open.
 */
function isOwnGuard({ approved, isWatching }: RescueRecord, info: Info, cluster: string): boolean {
  return (
    isWatching &&
    oldMemberGuardActivities.some((name) => name === info.activityType) &&
    approved.some((id) => guardWorkflowId(cluster, nodeRunId(id)) === info.workflowExecution?.workflowId)
  );
}
