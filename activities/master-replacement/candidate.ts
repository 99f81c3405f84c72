import { lookup } from 'node:dns/promises';
import type { NewMachine } from '../../domain/cluster/host/new-machine.ts';
import { isHostName, type MasterEntry } from '../../domain/cluster/master-entry.ts';
import type { ReplaceChoices } from '../../domain/run/choices/replace.ts';
import type { Candidate, UnconfirmedKey } from '../../domain/runbooks/master-replacement/observation.ts';
import { isHostKeyRejected } from '../common/failure.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { fetchHostKey, fingerprint, fingerprintCommand } from '../connections/node/host-key.ts';

type Found = Pick<Candidate, 'name' | 'entry' | 'machine'>;

/**
 * Finds the new machine, with the old master's SSH settings. Logs in only if its host key is already trusted, or has
 * the confirmed fingerprint. Without `with`, it keeps the old name.
 */
export async function findCandidate(
  access: ClusterAccess,
  old: { name: string; entry: MasterEntry },
  choices: ReplaceChoices,
  inspect: (entry: MasterEntry) => Promise<NewMachine>,
): Promise<Found | UnconfirmedKey> {
  const { cluster, signal } = access;
  const host = choices.with;
  const sshHost = old.entry.sshHost ?? old.name;
  const at = async (entry: MasterEntry): Promise<Found> => {
    const machine = await inspect(entry);
    const name = host === undefined ? old.name : machine.hostname;
    return { name, machine, entry: name === old.name ? entry : { sshHost, ...entry } };
  };
  // In a rescue, the person's own ssh checks the host key.
  if (cluster.session) {
    const found = await at({ ...old.entry, ...(host && { sshHost: host }) });
    return { ...found, entry: { ...found.entry, address: found.machine.sourceAddress } };
  }
  const address = host === undefined ? old.entry.address : await resolve(host);
  const trusted =
    choices.hostKey === undefined && (await at({ ...old.entry, address }).catch(unlessKeyRejected));
  if (trusted) return trusted;
  const key = await fetchHostKey(
    { name: old.name, address },
    { config: cluster.ssh.config, host: sshHost, signal },
  );
  if (typeof key === 'string') throw new Error(key);
  const presented = fingerprint(key).replace(/^\S+ /, '');
  if (presented !== choices.hostKey)
    return { address, fingerprint: presented, command: fingerprintCommand(key) };
  return await at({ ...old.entry, address, hostKey: `${key.type} ${key.key}` });
}

function unlessKeyRejected(error: unknown): undefined {
  if (!isHostKeyRejected(error)) throw error;
}

/** The inventory has addresses, so that a recovery does not depend on DNS. */
async function resolve(host: string): Promise<string> {
  if (!isHostName(host))
    throw new Error(`'${host}' is not a host name: the user and the port come from the inventory`);
  return (await lookup(host)).address;
}
