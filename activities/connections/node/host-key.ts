import { createHash } from 'node:crypto';
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ifDefined } from '../../../domain/if-defined.ts';
import { raised } from '../../../lib/time-limits.ts';
import { redact } from '../../common/redact.ts';
import { lastLine, runBounded } from '../bounded-command.ts';

/** An SSH host key, as recorded in known_hosts. */
export interface HostKey {
  /** The master's name, or a jump host in known_hosts format: `[bastion.example]:2222`. */
  name: string;
  type: string;
  key: string;
}

export interface SshServer {
  name: string;
  address: string;
  port?: string | undefined;
}

interface FetchOptions {
  /** The SSH configuration file, and the name to look up in it. */
  config: string | undefined;
  host: string;
  types?: string[];
  signal: AbortSignal;
}

const CONNECT_TIMEOUT_S = 5;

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

/** The command that prints the fingerprint on the machine itself. */
export function fingerprintCommand({ type }: HostKey): string {
  return `ssh-keygen -lf /etc/ssh/ssh_host_${type.startsWith('ecdsa') ? 'ecdsa' : type.replace('ssh-', '')}_key.pub`;
}

/** `ssh` records the key, then fails because no authentication is allowed. Returns the error if no key was read. */
export async function fetchHostKey(
  { name, address, port }: SshServer,
  { config, host, types = [], signal }: FetchOptions,
): Promise<HostKey | string> {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'cpr-host-key-'));
  const knownHosts = join(directory.path, 'known_hosts');
  const options = {
    BatchMode: 'yes',
    StrictHostKeyChecking: 'accept-new',
    UserKnownHostsFile: `"${knownHosts}"`,
    HashKnownHosts: 'no',
    HostKeyAlias: name,
    HostName: address,
    ...ifDefined({ Port: port }),
    GlobalKnownHostsFile: '/dev/null',
    CheckHostIP: 'no',
    PreferredAuthentications: 'none',
    ControlPath: 'none',
    ConnectTimeout: String(raised(CONNECT_TIMEOUT_S)),
    LogLevel: 'ERROR',
    // A host has several keys, and only keys of the same type can be compared.
    ...(types.length > 0 && { HostKeyAlgorithms: types.map(signaturesOf).join(',') }),
  };
  const flags = Object.entries(options).flatMap(([key, value]) => ['-o', `${key}=${value}`]);
  const limits = { timeoutMs: 4 * CONNECT_TIMEOUT_S * 1000, stdoutBytes: 10_000, signal };
  const command = ['ssh', ...(config === undefined ? [] : ['-F', config]), ...flags, '--', host, 'true'];
  const end = await runBounded(command, '', limits);
  const [key] = hostKeysIn(await readFile(knownHosts, 'utf8').catch(() => ''));
  if (key) return { ...key, name };
  return redact(end.cut ?? lastLine(end.stderr), 200) || 'ssh gave no reason';
}

function signaturesOf(type: string): string {
  return type === 'ssh-rsa' ? 'rsa-sha2-512,rsa-sha2-256' : type;
}
