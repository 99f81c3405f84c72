import { hostAndPort } from '../../domain/cluster/host/new-machine.ts';
import { onPlatform } from '../../domain/platform/index.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import {
  oldPorts,
  type RebuildObservation,
  signsOfLife,
} from '../../domain/runbooks/control-plane-rebuild/observation.ts';
import { isMoved, type RebuildParameters } from '../../domain/runbooks/control-plane-rebuild/parameters.ts';
import { progressOf } from '../../domain/text.ts';
import { readingOf } from '../cluster/control-plane/readings.ts';
import { type Command, runScript } from '../cluster/etcd/run-script.ts';
import {
  bindToMachine,
  installFiles,
  type MachineInput,
  resultOf,
  runOnMachine,
} from '../cluster/new-machine/access.ts';
import { inspectNewMachine, type Probe, probePorts } from '../cluster/new-machine/inspect.ts';
import { authoritiesOf, podIn } from '../cluster/new-machine/settings.ts';
import { bindToCluster, type ClusterRegistry } from '../common/cluster-registry.ts';
import { failure } from '../common/failure.ts';
import { reportWaiting } from '../common/heartbeat.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { filesForMachine, type OpenBackup } from './backup.ts';

type RebuildInput = MachineInput<RebuildParameters>;

const UPLOAD_MS = 4 * 3600_000;

export function createRebuildActivities(registry: ClusterRegistry) {
  const onMachine = bindToMachine(registry);
  return {
    inspectRebuild: bindToCluster(registry)(inspectRebuild),
    restoreBackupData: onMachine(restoreData),
    deleteRestoredData: onMachine(async (access, { pins: params }: RebuildInput) =>
      resultOf(params.machine.name, await runOnMachine(access, params, ['restore-data.sh', 'rollback'])),
    ),
    restoreBackupFiles: onMachine(
      async (access, { pins: params }: RebuildInput) =>
        await installFiles(access, params, filesForMachine(approvedBackup(access, params).files, params)),
    ),
    renewRestoredCertificates: onMachine(
      async (access, { pins: params }: RebuildInput): Promise<ActivityResult> => {
        await runOnMaster(access, params, ['back-up-certificates.sh', ...params.renew]);
        await runOnMaster(access, params, ['renew-certificates.sh', ...params.renew]);
        return { changed: true, sentence: `renewed ${params.renew.join(', ')}` };
      },
    ),
    startRebuiltMaster: onMachine(start),
  };
}

export type RebuildActivities = ReturnType<typeof createRebuildActivities>;

async function inspectRebuild(access: ClusterAccess): Promise<RebuildObservation> {
  const { cluster, signal } = access;
  const { backup } = cluster.session ?? {};
  const [master] = Object.entries(cluster.masters);
  const common = { ...onPlatform(cluster), cluster: cluster.name, at: new Date().toISOString() };
  if (!backup || !master) return { ...common, masters: [] };
  const [name, entry] = master;
  const { contents } = backup;
  const machine = await readingOf(
    inspectNewMachine(access, name, contents.settings, { ...probeOf(backup), mayPull: true }),
    'inspect-machine.sh',
  );
  signal.throwIfAborted();
  return { ...common, backup: contents, masters: [{ name, entry, machine }] };
}

function probeOf({ files, contents }: OpenBackup): Probe {
  return { ports: oldPorts(contents), authorities: authoritiesOf(files, contents.settings) };
}

function approvedBackup(
  { cluster }: ClusterAccess,
  { backup: { name, snapshot, filesSha256 } }: RebuildParameters,
): OpenBackup {
  const { backup } = cluster.session ?? {};
  if (backup?.contents.snapshot.sha256 === snapshot.sha256 && backup.contents.filesSha256 === filesSha256)
    return backup;
  throw failure(
    'PreconditionFailed',
    `the approved backup is ${name}: quit, and name it with --from and --run`,
  );
}

async function restoreData(access: ClusterAccess, { pins: params }: RebuildInput): Promise<ActivityResult> {
  const backup = approvedBackup(access, params);
  const { snapshot, settings, time } = backup.contents;
  async function* upload() {
    let sent = 0;
    for await (const { isSnapshot, bytes } of backup.decrypt()) {
      if (!isSnapshot) continue;
      reportWaiting([
        `for the snapshot to be sent and restored (${progressOf((sent += bytes.length), snapshot.bytes)})`,
      ]);
      yield bytes;
    }
  }
  // The revision bump grows by 1,000 per second of the backup's age, so that restoring a backup twice does not reuse
  // revisions.
  const bump = 1_000_000_000 + Math.max(0, Date.now() - Date.parse(time));
  const peerUrl = `https://${hostAndPort(params.machine.address, settings.ports.peer)}`;
  const command: Command = [
    'restore-data.sh',
    'run',
    snapshot.sha256,
    podIn(backup.files, 'etcd').image,
    peerUrl,
    bump,
  ];
  return resultOf(
    params.machine.name,
    await runOnMachine(access, params, command, { upload, timeoutMs: UPLOAD_MS }),
  );
}

/**
 * Runs a script of another runbook. These scripts expect a master, which the machine is once its files are installed.
 */
function runOnMaster(access: ClusterAccess, { machine, runId }: RebuildParameters, command: Command) {
  return runScript(access, machine.name, command, 240_000, runId);
}

async function start(access: ClusterAccess, { pins: params }: RebuildInput): Promise<ActivityResult> {
  const { name, address } = params.machine;
  const { committed } = await runOnMachine(access, params, ['commit-rebuild.sh', 'status']);
  // Probe for the old control plane only before the commit. Afterward, the new machine itself responds at the endpoint.
  if (committed !== 'yes') {
    const backup = approvedBackup(access, params);
    const signs = signsOfLife(await probePorts(access, name, probeOf(backup)), backup.contents.settings);
    if (signs.length > 0)
      throw failure('PreconditionFailed', `the old control plane responds: ${signs.join('; ')}`, {
        unbegun: true,
      });
  }
  await runOnMachine(access, params, ['commit-rebuild.sh', 'commit']);
  await runOnMaster(access, params, ['back-up-certificates.sh']);
  if (isMoved(params))
    await runOnMaster(access, params, ['change-address.sh', 'run', params.oldAddress, address, 'localhost']);
  await runOnMaster(access, params, ['renew-kubelet.sh']);
  if (isMoved(params))
    await runOnMaster(access, params, ['update-config-maps.sh', 'run', params.oldAddress, address]);
  return { changed: true, sentence: `started the control plane on ${name} at ${address}` };
}
