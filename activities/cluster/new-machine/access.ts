import { hash } from 'node:crypto';
import { Readable } from 'node:stream';
import { machineArguments, type MachineParameters } from '../../../domain/cluster/host/new-machine.ts';
import { hostKeyPattern, isHostName, type MasterEntry } from '../../../domain/cluster/master-entry.ts';
import type { RollbackResult } from '../../../domain/run/activities.ts';
import { type ClusterRegistry, withCluster } from '../../common/cluster-registry.ts';
import { failure } from '../../common/failure.ts';
import { redact } from '../../common/redact.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import { requireValue, type Values } from '../../connections/node/script-values.ts';
import { approvedOnly, type NodeScriptCall } from '../../connections/node/transport.ts';
import type { Command, NodeAccess } from '../etcd/run-script.ts';
import { type Files, packFiles } from './archive.ts';
import { hostPaths } from './settings.ts';

export interface MachineInput<Params = MachineParameters> {
  cluster: string;
  pins: Params;
}

/** Reaches `name` at `entry`, whatever this worker's inventory says. */
export function accessTo(
  { transportOf }: ClusterRegistry,
  access: ClusterAccess,
  name: string,
  entry: MasterEntry,
): ClusterAccess {
  const { masters, ssh, session } = access.cluster;
  const { address, hostKey, sshHost = name } = entry;
  // A rescue validates its SSH destinations when it parses them, so only the name is checked here.
  const names = session ? [name] : [name, address, sshHost];
  if (!names.every(isHostName) || (hostKey !== undefined && !hostKeyPattern.test(hostKey)))
    throw failure('PreconditionFailed', `the name, address or host key of ${name} is not valid`);
  const cluster = {
    ...access.cluster,
    masters: { ...masters, [name]: entry },
    ssh: { ...ssh, isExact: true as const },
  };
  return { ...access, cluster, transport: transportOf(cluster) };
}

/** Makes activities that run approved scripts on the plan's machine, and on the other masters. */
export function bindToMachine(registry: ClusterRegistry) {
  return <Input extends MachineInput, Result>(
    work: (access: ClusterAccess, input: Input) => Promise<Result>,
  ) =>
    (input: Input) =>
      withCluster(registry, input, (own) => {
        const { machine, scripts } = input.pins;
        const access = accessTo(registry, own, machine.name, machine.entry);
        return work({ ...access, transport: approvedOnly(access.transport, scripts) }, input);
      });
}

/** Runs a script that uses `blank-machine.sh`. */
export function runOnMachine(
  { transport, signal }: NodeAccess,
  { machine, runId }: MachineParameters,
  [script, ...own]: Command,
  options: Pick<NodeScriptCall, 'input' | 'upload' | 'timeoutMs'> = {},
): Promise<Values> {
  const args = [machine.name, ...machineArguments(machine), ...own.map(String)];
  return transport.run({ node: machine.name, script, runId, args, signal, ...options });
}

export function resultOf(node: string, values: Values): RollbackResult {
  const sentence = `${node}: ${redact(requireValue(values, 'output'), 600)}`;
  return values['kept'] === 'yes' ? { changed: false, kept: true, sentence } : { changed: true, sentence };
}

/** Also creates the directories without which the kubelet would not start the pods in `manifests`. */
export async function installFiles(
  access: NodeAccess,
  params: MachineParameters,
  files: Files,
  manifests = files,
): Promise<RollbackResult> {
  const directories: Files = new Map(
    hostPaths(manifests, 'Directory').map((path) => [path, { mode: 0o755, uid: 0, gid: 0 }]),
  );
  const tar = await packFiles(new Map([...directories, ...files]));
  const upload = () => Readable.from([tar]);
  return resultOf(
    params.machine.name,
    await runOnMachine(access, params, ['install-files.sh', 'run', hash('sha256', tar)], { upload }),
  );
}
