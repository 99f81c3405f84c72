import type { MasterEntry } from '../../domain/cluster/master-entry.ts';
import { perPlatform } from '../../domain/platform/index.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import type { ReplacementParameters } from '../../domain/runbooks/master-replacement/parameters.ts';
import { runScript } from '../cluster/etcd/run-script.ts';
import { failure, messageOf } from '../common/failure.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { readRegistered } from './openshift/inspect.ts';

export interface MasterChange {
  cluster: string;
  old: string;
  name: string;
  entry: MasterEntry;
}

/** Writes the change to the inventory file. */
export type SaveMaster = (change: MasterChange) => Promise<void>;

export interface RecordInput {
  cluster: string;
  pins: ReplacementParameters & { machine: Pick<MasterChange, 'name' | 'entry'> };
}

/**
 * Updates cpr's roles, this worker and its inventory file. A read-only inventory, such as a ConfigMap, must not block the
 * repair: `unsaved` then says what to edit.
 */
export async function recordMaster(
  access: ClusterAccess,
  { cluster, pins: params }: RecordInput,
  save: SaveMaster,
): Promise<ActivityResult & { unsaved?: string }> {
  const { masters, session } = access.cluster;
  const { name, entry } = params.machine;
  const old = params.target.node;
  await checkMachine(params)(access, params);
  if (name !== old) {
    await runScript(access, params.executor.node, ['update-roles.sh', old, name], 60_000, params.runId);
    delete masters[old];
  }
  masters[name] = entry;
  const result = { changed: true, sentence: `cpr now reaches ${name} at ${entry.address}` };
  if (session) return await session.replaceMaster(old, name).then(() => result);
  try {
    await save({ cluster, old, name, entry });
    return result;
  } catch (error) {
    const unsaved = `The inventory file is unchanged (${messageOf(error)}). Before the worker restarts, replace ${old} in it with ${name}: ${JSON.stringify(entry)}`;
    return { ...result, unsaved, next: `${unsaved}. ${params.summary.afterwards}` };
  }
}

/** On kubeadm, the plan names the machine. On OpenShift, it appears only during the run, so no approval covers it. */
const checkMachine = perPlatform<(access: ClusterAccess, params: RecordInput['pins']) => Promise<void>>({
  kubeadm: async () => {},
  async openshift(access, { old, machine: { name, entry } }) {
    const registered = await readRegistered(access);
    if (!registered.known) throw failure('ApiUnreachable', `cannot read the Node ${name}: ${registered.why}`);
    const addresses = registered.value.nodes.find((node) => node.name === name)?.internalIps ?? [];
    const { address, ...rest } = entry;
    const isInherited = ([key, value]: [string, unknown]) => old.entry[key as keyof MasterEntry] === value;
    if (!addresses.includes(address) || !Object.entries(rest).every(isInherited))
      throw failure('PreconditionFailed', `the cluster has no master Node ${name} at ${address}`);
  },
});
