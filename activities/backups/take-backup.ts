import { activityInfo } from '@temporalio/activity';
import type { StoredBackup } from '../../domain/backups/backup.ts';
import {
  type BackupDetails,
  type RebuildCheck,
  type RestoreTest,
  testTurnedOff,
} from '../../domain/backups/record.ts';
import { type BackupSource, type Candidate, chooseSources } from '../../domain/backups/source.ts';
import { decimalId } from '../../domain/cluster/etcd/member-id.ts';
import { platformOf } from '../../domain/platform/index.ts';
import { progressOf } from '../../domain/text.ts';
import { authoritiesIn } from '../../lib/pem.ts';
import { readingOf } from '../cluster/control-plane/readings.ts';
import { parseView, requireKnown } from '../cluster/etcd/parse/member-view.ts';
import { runScript } from '../cluster/etcd/run-script.ts';
import { accessOn } from '../cluster/platform/platforms.ts';
import { failure } from '../common/failure.ts';
import { reportProgress } from '../common/heartbeat.ts';
import { redact } from '../common/redact.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { count, linesOf, requireValue, type Values } from '../connections/node/script-values.ts';
import { eachCopy, nameOf } from '../connections/storage/copies.ts';
import type { ObjectStore } from '../connections/storage/object-store.ts';
import { createSnapshotReader } from '../connections/storage/snapshot-reader.ts';
import { type CopyContent, storeCopy } from '../connections/storage/store-copy.ts';
import { whyNoRebuild } from '../control-plane-rebuild/backup.ts';

/** Enough for 8 GB on a slow disk and a slow link. A stalled connection times out much earlier. */
const SCRIPT_MS = 3 * 3600_000;
/** Added to the size limit of the archive, to allow for the control plane's files and for growth of the database. */
const ARCHIVE_MARGIN = 1024 ** 3;

const INSPECT_MS = 45_000;

/**
 * Takes, tests, encrypts and stores one backup per run. Throws `BackupYielded` as soon as a recovery is running, or
 * the workflow `brake` is open.
 */
export async function takeBackup(
  access: ClusterAccess,
  store: ObjectStore,
  runId: string,
): Promise<StoredBackup> {
  const { name: cluster, snapshots, backups } = access.cluster;
  const { attempt } = activityInfo();
  if (attempt > 1)
    for await (const copy of eachCopy(store, cluster, ['backup']))
      if (copy.key.run === runId && !copy.fault) return { path: copy.path, record: copy.record };

  reportProgress(['choosing a member']);
  const [{ sources, unfit, isPermanent }, versions] = await Promise.all([
    inspectSources(access, runId),
    readVersions(access),
  ]);
  // A retry uses another member, in case the last one is at fault.
  const source = sources[(attempt - 1) % sources.length];
  if (!source)
    throw failure(
      isPermanent ? 'PreconditionFailed' : 'NoBackupSource',
      `no master can provide a backup: ${unfit.join('; ')}`,
    );
  let total = 0;
  const onReadBack = (bytes: number) =>
    reportProgress([`reading the backup back: ${progressOf(bytes, total)}`]);
  // `snapshots` is defined here, because a cluster without it has no backup store.
  const key = {
    cluster,
    kind: 'backup',
    run: runId,
    time: new Date().toISOString(),
    recipient: snapshots!.recipient,
    extraRecipients: backups?.extraRecipients ?? [],
  } as const;
  const record = await storeCopy(store, { ...key, onReadBack }, async (write) => {
    const { values, files, ...snapshot } = await receive(access, source, runId, write);
    total = snapshot.bytes;
    const revision = count(requireValue(values, 'revision'), 'revision');
    const backup = {
      ...detailsOf(access, source, values, versions),
      rebuild: await rebuildOf(access, files),
    };
    return { ...snapshot, node: source.node, revision, backup };
  });
  return { path: store.pathOf(nameOf(record)), record };
}

/** Streams the backup archive from the master to `write`, and verifies the snapshot in it on the way. */
async function receive(
  { cluster, transport, signal }: ClusterAccess,
  { node, clusterId, memberId, status, witness }: BackupSource,
  runId: string,
  write: Parameters<CopyContent>[0],
): Promise<{ values: Values; files: Buffer; sha256: string; bytes: number }> {
  const files: Uint8Array[] = [];
  const reader = createSnapshotReader('backup', ({ isSnapshot, bytes }) => isSnapshot || files.push(bytes));
  const tested = activityInfo().attempt === 1 ? 'test-or-fail' : 'test';
  const mode = cluster.backups?.restoreTest === false ? 'untested' : tested;
  let received = 0;
  const values = await transport.stream({
    node,
    script: 'back-up-etcd.sh',
    runId,
    args: [node, decimalId(clusterId), decimalId(memberId), mode, witness?.clientUrl ?? ''],
    maxBytes: 2 * status.dbSizeBytes + ARCHIVE_MARGIN,
    timeoutMs: SCRIPT_MS,
    signal,
    onProgress: (phase) => reportProgress([`${phase} on ${node}`]),
    async body(chunk, total) {
      const before = received;
      received += chunk.length;
      if (before === 0 || before >> 22 !== received >> 22)
        reportProgress([`encrypting and storing: ${progressOf(received, total)}`]);
      await reader.write(chunk);
      await write(chunk);
    },
  });
  const { trailerMatches, ...snapshot } = await reader.finish();
  if (!trailerMatches)
    throw failure('SnapshotNotVerified', `the integrity trailer of the snapshot from ${node} does not match`);
  return { values, files: Buffer.concat(files), ...snapshot };
}

async function rebuildOf({ cluster }: ClusterAccess, files: Buffer): Promise<RebuildCheck> {
  const { canBeRebuilt, title } = platformOf(cluster);
  const reason = canBeRebuilt ? await whyNoRebuild(files) : `that is not supported on ${title}`;
  return reason === undefined ? { result: 'possible' } : { result: 'impossible', reason };
}

type Versions = Omit<BackupDetails['versions'], 'etcd'>;

/** Reads the cluster's versions from the API. Errors are ignored, because a backup must not depend on the API. */
async function readVersions(access: ClusterAccess): Promise<Versions> {
  const signal = AbortSignal.any([access.signal, AbortSignal.timeout(5000)]);
  const versions: Versions = {};
  await withApi({ ...access, signal }, async (api) => {
    versions.kubernetes = redact((await api.get<{ gitVersion: string }>('/version')).gitVersion, 60);
    Object.assign(versions, await accessOn(access.cluster).readRelease(api));
  }).catch(() => {});
  return versions;
}

function detailsOf(
  { cluster }: ClusterAccess,
  source: BackupSource,
  values: Values,
  versions: Versions,
): BackupDetails {
  const authorities = authoritiesIn(requireValue(values, 'authorities'));
  if (authorities.length === 0)
    throw failure('NodeScriptFailed', `${source.node}: etcd's CA file has no certificate`);
  return {
    platform: platformOf(cluster).name,
    etcdClusterId: source.clusterId,
    authorities,
    versions: { etcd: source.status.version, ...versions },
    encryptionKeys: linesOf(requireValue(values, 'encryptionKeys')).map((key) => redact(key, 300)),
    test: testOf(source, values),
  };
}

function testOf({ node, witness }: BackupSource, values: Values): RestoreTest {
  const untested = requireValue(values, 'untested');
  if (untested !== '')
    return { result: 'untested', reason: untested === 'off' ? testTurnedOff : redact(untested, 400) };
  return {
    result: 'passed',
    durationMs: count(requireValue(values, 'testMs'), 'testMs'),
    hash: String(count(requireValue(values, 'hash'), 'hash')),
    comparedWith: witness && values['compared'] === witness.clientUrl ? witness.node : node,
  };
}

/** Asks every master whether it can provide a backup. Each also removes the files of a backup that was killed. */
export async function inspectSources(access: ClusterAccess, runId: string) {
  const masters = Object.keys(access.cluster.masters).map(async (node) => ({
    node,
    seen: await readingOf(inspect(access, node, runId), `ssh: check-backup-source.sh on ${node}`),
  }));
  const chosen = chooseSources(await Promise.all(masters));
  access.signal.throwIfAborted();
  return chosen;
}

async function inspect(access: ClusterAccess, node: string, runId: string): Promise<Candidate> {
  const values = await runScript(access, node, ['check-backup-source.sh'], INSPECT_MS, runId);
  const { self, status, members } = parseView(values, 'the local member');
  return {
    ...requireKnown(self),
    status: requireKnown(status),
    members: requireKnown(members),
    spareBytes: count(requireValue(values, 'spare'), 'spare'),
    hasApiServer: values['apiServer'] === 'yes',
  };
}
