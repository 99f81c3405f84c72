import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  fetchHostKey,
  fingerprint,
  fingerprintCommand,
  type HostKey,
  type SshServer,
} from '../../../activities/connections/node/host-key.ts';
import { forEachConcurrently } from '../../../lib/for-each-concurrently.ts';
import { setupFailed, setupRefused } from '../error.ts';
import { hopsIn, sshConfigText, type SshSettings } from './ssh-config.ts';

export interface CollectedKeys {
  /** Not recorded yet. */
  found: HostKey[];
  /** Hosts whose key is not recorded and could not be read, with the reason. */
  missing: { name: string; why: string }[];
}

/**
 * Fetches each host key without logging in; nodes are reached through the jump hosts. Throws if a key differs from the
 * recorded one, because it may be a different machine and only a person can verify that.
 */
export async function collectHostKeys(
  nodes: Record<string, string>,
  recorded: HostKey[],
  settings: SshSettings,
  signal: AbortSignal,
): Promise<CollectedKeys> {
  const directory = await mkdtemp(join(tmpdir(), 'cpr-setup-'));
  try {
    const hops = hopsIn(settings.jump);
    const found: HostKey[] = [];
    const missing: CollectedKeys['missing'] = [];
    const probe = async (machine: SshServer, jump: string | undefined) => {
      const config = join(directory, `${machine.name}.config`);
      const knownHosts = `${config}.hops`;
      await writeFile(knownHosts, knownHostsText([...recorded, ...found]));
      await writeFile(config, sshConfigText('', [probeAlias], { ...settings, jump, knownHosts }));
      const own = recorded.filter(({ name }) => name === machine.name);
      const answer = await fetchHostKey(machine, {
        config,
        host: probeAlias,
        types: own.map(({ type }) => type),
        signal,
      }).catch(explainMissingSsh);
      if (typeof answer !== 'string') found.push(...unrecordedKeys(answer, own));
      else if (own.length === 0) missing.push({ name: machine.name, why: answer });
    };
    // Each jump host is reached through the preceding ones.
    for (const [index, { host, port }] of hops.entries()) {
      const jump = settings.jump?.split(',').slice(0, index).join(',') || undefined;
      await probe({ name: port !== '22' ? `[${host}]:${port}` : host, address: host, port }, jump);
    }
    // By default, a jump host's sshd starts dropping connections above ten unauthenticated ones.
    await forEachConcurrently(Object.entries(nodes), 8, ([name, address]) =>
      probe({ name, address }, settings.jump),
    );
    return { found: found.toSorted((a, b) => a.name.localeCompare(b.name)), missing };
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

export function knownHostsText(keys: HostKey[]): string {
  return keys.map(({ name, type, key }) => `${name} ${type} ${key}\n`).join('');
}

function unrecordedKeys(answer: HostKey, own: HostKey[]): HostKey[] {
  const before = own.find(({ type }) => type === answer.type);
  if (!before) return [answer];
  if (before.key === answer.key) return [];
  throw setupRefused(
    `${answer.name} presented a host key that differs from the recorded one.`,
    `Verify the key on the machine's console: \`${fingerprintCommand(answer)}\`. If the machine was reinstalled, remove the old key from the known_hosts file with \`ssh-keygen -R ${answer.name} -f FILE\`, then run the command again.`,
    `recorded ${fingerprint(before)}, presented ${fingerprint(answer)}`,
  );
}

/** The host alias in the temporary SSH config. */
const probeAlias = 'machine';

function explainMissingSsh(error: NodeJS.ErrnoException): never {
  if (error.code !== 'ENOENT') throw error;
  throw setupFailed('ssh is not installed on this machine.', 'Install the OpenSSH client.');
}
