import { createHash } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lastLine, runBounded } from '../../activities/connections/bounded-command.ts';
import { redact } from '../../activities/redact.ts';
import { sideBySide } from '../../activities/side-by-side.ts';
import { setupError } from '../error.ts';
import { hopsIn, sshConfigText, type SshSettings } from './ssh-config.ts';

/** Public keys by which ssh knows a machine again. */
export interface HostKey {
  /** The master, or the jump host as ssh writes it: `[bastion.example]:2222`. */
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
  /** Machines whose key is neither recorded nor could be read, each with the reason. */
  missing: { name: string; why: string }[];
}

export function hostKeysIn(knownHosts: string): HostKey[] {
  return knownHosts.split('\n').flatMap((line) => {
    const [names = '', type = '', key = ''] = line.trim().split(/\s+/);
    if (key === '' || names.startsWith('#') || names.startsWith('@')) return [];
    return names.split(',').map((name) => ({ name, type, key }));
  });
}

/** As `ssh-keygen -l` shows it. */
export function fingerprint({ type, key }: HostKey): string {
  const hash = createHash('sha256').update(Buffer.from(key, 'base64')).digest('base64').replace(/=+$/, '');
  return `${type.replace(/^(ssh-|ecdsa-sha2-)/, '').toUpperCase()} SHA256:${hash}`;
}

/**
 * Asks each machine for its host key, the nodes through the jump hosts. Nobody logs in to them. Throws if a key differs from the recorded
 * one: it may be another machine, and only a person can tell.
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
    const ask = async (machine: Machine, jump: string | undefined) => {
      const config = join(directory, `${machine.name}.config`);
      const knownHosts = `${config}.hops`;
      await writeFile(knownHosts, knownHostsText([...recorded, ...found]));
      await writeFile(config, sshConfigText('', [asked], { ...settings, jump, knownHosts }));
      const own = recorded.filter(({ name }) => name === machine.name);
      const answer = await askOne(machine, { config, types: own.map(({ type }) => type), signal });
      if (typeof answer !== 'string') found.push(...news(answer, own));
      else if (own.length === 0) missing.push({ name: machine.name, why: answer });
    };
    // The way to each jump host leads through those before it.
    for (const [index, { host, port }] of hops.entries()) {
      const jump = settings.jump?.split(',').slice(0, index).join(',') || undefined;
      await ask({ name: port !== '22' ? `[${host}]:${port}` : host, address: host, port }, jump);
    }
    // By default, a jump host's sshd starts dropping connections above ten unauthenticated ones.
    await sideBySide(Object.entries(nodes), 8, ([name, address]) => ask({ name, address }, settings.jump));
    return { found: found.toSorted((a, b) => a.name.localeCompare(b.name)), missing };
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

export function knownHostsText(keys: HostKey[]): string {
  return keys.map(({ name, type, key }) => `${name} ${type} ${key}\n`).join('');
}

function news(answer: HostKey, own: HostKey[]): HostKey[] {
  const before = own.find(({ type }) => type === answer.type);
  if (!before) return [answer];
  if (before.key === answer.key) return [];
  throw setupError('refused', `${answer.name} shows another host key than the one that is recorded.`, {
    where: `recorded ${fingerprint(before)}, shown ${fingerprint(answer)}`,
    next: `Compare it on the machine's console: \`ssh-keygen -lf /etc/ssh/ssh_host_${algorithmOf(answer)}_key.pub\`. If the machine was installed anew, take the old key out of the known_hosts file with \`ssh-keygen -R ${answer.name} -f FILE\`, and run the command again.`,
  });
}

function algorithmOf({ type }: HostKey): string {
  return type.startsWith('ecdsa') ? 'ecdsa' : type.replace('ssh-', '');
}

const WAIT_S = 5;
/** The machine's name in its configuration for this one question. */
const asked = 'machine';

/** ssh writes down the key and then finds no way to log in that it may use. Returns its reason if there was no key. */
async function askOne(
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
    ConnectTimeout: String(WAIT_S),
    LogLevel: 'ERROR',
    // A machine has several keys; only one of the same type can be compared.
    ...(types.length > 0 && { HostKeyAlgorithms: types.map(signaturesOf).join(',') }),
  };
  const flags = Object.entries(options).flatMap(([key, value]) => ['-o', `${key}=${value}`]);
  const limits = { timeoutMs: 4 * WAIT_S * 1000, stdoutBytes: 10_000, signal };
  const command = ['ssh', '-F', config, ...flags, '--', asked, 'true'];
  const end = await runBounded(command, '', limits).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error;
    throw setupError('failed', 'ssh is not installed on this machine.', {
      next: 'Install the OpenSSH client.',
    });
  });
  const [key] = hostKeysIn(await readFile(knownHosts, 'utf8').catch(() => ''));
  if (key) return { ...key, name };
  return redact(end.cut ?? lastLine(end.stderr), 200) || 'ssh has not said why';
}

function signaturesOf(type: string): string {
  return type === 'ssh-rsa' ? 'rsa-sha2-512,rsa-sha2-256' : type;
}
