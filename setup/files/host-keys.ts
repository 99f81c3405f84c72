import { createHash } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lastLine, runBounded } from '../../activities/connections/bounded-command.ts';
import { redact } from '../../activities/redact.ts';
import { forEachConcurrently } from '../../lib/for-each-concurrently.ts';
import { setupFailed, setupRefused } from '../error.ts';
import { hopsIn, sshConfigText, type SshSettings } from './ssh-config.ts';

/** An SSH host key, as recorded in known_hosts. */
export interface HostKey {
  /** The master's name, or a jump host in known_hosts format: `[bastion.example]:2222`. */
  name: string;
  type: string;
  key: string;
}

interface Machine {
  name: string;
  address: string;
  port?: string | undefined;
}

export interface CollectedKeys {
  /** Not recorded yet. */
  found: HostKey[];
  /** Hosts whose key is not recorded and could not be read, with the reason. */
  missing: { name: string; why: string }[];
}

export function hostKeysIn(knownHosts: string): HostKey[] {
  return knownHosts.split('\n').flatMap((line) => {
    const [names = '', type = '', key = ''] = line.trim().split(/\s+/);
    if (key === '' || names.startsWith('#') || names.startsWith('@')) return [];
    return names.split(',').map((name) => ({ name, type, key }));
  });
}

/** Same format as `ssh-keygen -l`. */
export function fingerprint({ type, key }: HostKey): string {
  const hash = createHash('sha256').update(Buffer.from(key, 'base64')).digest('base64').replace(/=+$/, '');
  return `${type.replace(/^(ssh-|ecdsa-sha2-)/, '').toUpperCase()} SHA256:${hash}`;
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
    const probe = async (machine: Machine, jump: string | undefined) => {
      const config = join(directory, `${machine.name}.config`);
      const knownHosts = `${config}.hops`;
      await writeFile(knownHosts, knownHostsText([...recorded, ...found]));
      await writeFile(config, sshConfigText('', [probeAlias], { ...settings, jump, knownHosts }));
      const own = recorded.filter(({ name }) => name === machine.name);
      const answer = await fetchHostKey(machine, { config, types: own.map(({ type }) => type), signal });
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
    `Verify the key on the machine's console: \`ssh-keygen -lf /etc/ssh/ssh_host_${algorithmOf(answer)}_key.pub\`. If the machine was reinstalled, remove the old key from the known_hosts file with \`ssh-keygen -R ${answer.name} -f FILE\`, then run the command again.`,
    `recorded ${fingerprint(before)}, presented ${fingerprint(answer)}`,
  );
}

function algorithmOf({ type }: HostKey): string {
  return type.startsWith('ecdsa') ? 'ecdsa' : type.replace('ssh-', '');
}

const CONNECT_TIMEOUT_S = 5;
/** The host alias in the temporary SSH config. */
const probeAlias = 'machine';

/** `ssh` records the key, then fails because no authentication is allowed. Returns the error if no key was read. */
async function fetchHostKey(
  { name, address, port = '22' }: Machine,
  { config, types, signal }: { config: string; types: string[]; signal: AbortSignal },
): Promise<HostKey | string> {
  const knownHosts = `${config}.known`;
  const options = {
    BatchMode: 'yes',
    StrictHostKeyChecking: 'accept-new',
    UserKnownHostsFile: `"${knownHosts}"`,
    HashKnownHosts: 'no',
    HostKeyAlias: name,
    HostName: address,
    Port: port,
    PreferredAuthentications: 'none',
    ControlPath: 'none',
    ConnectTimeout: String(CONNECT_TIMEOUT_S),
    LogLevel: 'ERROR',
    // A host has several keys, and only keys of the same type can be compared.
    ...(types.length > 0 && { HostKeyAlgorithms: types.map(signaturesOf).join(',') }),
  };
  const flags = Object.entries(options).flatMap(([key, value]) => ['-o', `${key}=${value}`]);
  const limits = { timeoutMs: 4 * CONNECT_TIMEOUT_S * 1000, stdoutBytes: 10_000, signal };
  const command = ['ssh', '-F', config, ...flags, '--', probeAlias, 'true'];
  const end = await runBounded(command, '', limits).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error;
    throw setupFailed('ssh is not installed on this machine.', 'Install the OpenSSH client.');
  });
  const [key] = hostKeysIn(await readFile(knownHosts, 'utf8').catch(() => ''));
  if (key) return { ...key, name };
  return redact(end.cut ?? lastLine(end.stderr), 200) || 'ssh gave no reason';
}

function signaturesOf(type: string): string {
  return type === 'ssh-rsa' ? 'rsa-sha2-512,rsa-sha2-256' : type;
}
