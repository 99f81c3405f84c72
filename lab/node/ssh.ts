import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mustRun, run, type RunOptions, type RunResult } from '../../lib/process.ts';
import { poll } from '../../lib/wait.ts';
import { scaled } from '../host/wait.ts';
import { addressOf, KNOWN_NODES, type LabSettings, LOGIN_USER, nodeDir } from '../settings.ts';
import { currentAddress } from './address.ts';
import type { NodeFile } from './files.ts';

/** UID of the first user in the base root. */
const LOGIN_UID = 1000;

export function sshConfigPath(settings: LabSettings): string {
  return join(settings.dir, 'ssh', 'config');
}

/** Creates the lab's key pair, a host key per node, known_hosts and the client configuration. Keeps existing keys. */
export async function makeSshFiles(settings: LabSettings): Promise<void> {
  const dir = join(settings.dir, 'ssh');
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  await Promise.all(
    ['id', ...KNOWN_NODES].map((name) => keygen(join(dir, name), `${settings.name} ${name}`)),
  );
  const known = KNOWN_NODES.map((node) => `${node} ${publicKey(join(dir, node))}\n`).join('');
  writeFileSync(join(dir, 'known_hosts'), known);
  writeSshConfig(settings);
}

/** The node's name, original address and current address all map to its current address. */
export function writeSshConfig(settings: LabSettings): void {
  writeFileSync(sshConfigPath(settings), clientConfig(settings, join(settings.dir, 'ssh')));
}

/** The node's authorized key and host key. */
export function sshNodeFiles(settings: LabSettings, node: string): NodeFile[] {
  const dir = join(settings.dir, 'ssh');
  const home = `home/${LOGIN_USER}`;
  return [
    { path: home, directory: true, mode: 0o755, owner: LOGIN_UID },
    { path: `${home}/.ssh`, directory: true, mode: 0o700, owner: LOGIN_UID },
    {
      path: `${home}/.ssh/authorized_keys`,
      content: readFileSync(join(dir, 'id.pub')),
      mode: 0o600,
      owner: LOGIN_UID,
    },
    { path: 'etc/ssh/ssh_host_ed25519_key', content: readFileSync(join(dir, node)), mode: 0o600 },
    { path: 'etc/ssh/ssh_host_ed25519_key.pub', content: readFileSync(join(dir, `${node}.pub`)) },
  ];
}

/** Runs a command on the node as the login user; exit code 255 means that ssh itself failed. */
export async function ssh(
  settings: LabSettings,
  node: string,
  argv: readonly string[],
  options: RunOptions = {},
): Promise<RunResult> {
  return run(['ssh', '-F', sshConfigPath(settings), node, '--', ...argv], options);
}

export async function waitForSsh(settings: LabSettings, node: string, signal?: AbortSignal): Promise<void> {
  const connect = () => ssh(settings, node, ['true'], { signal });
  const last = await poll(connect, {
    until: ({ code }) => code === 0,
    timeoutMs: scaled(60_000),
    everyMs: scaled(200),
    signal,
  });
  if (last.code === 0) return;
  const log = join(nodeDir(settings, node), 'console.log');
  throw new Error(
    `${node} is unreachable over SSH after ${scaled(60)} s (${last.stderr.trim()}); see its console log: ${log}`,
  );
}

async function keygen(file: string, comment: string): Promise<void> {
  if (existsSync(`${file}.pub`)) return;
  await mustRun(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-C', comment, '-f', file]);
  chmodSync(file, 0o600);
}

/** Type and key, without the comment. */
function publicKey(file: string): string {
  return readFileSync(`${file}.pub`, 'utf8').split(' ').slice(0, 2).join(' ');
}

/** Self-contained, so that the user's SSH configuration has no effect. */
function clientConfig(settings: LabSettings, dir: string): string {
  const hosts = KNOWN_NODES.map((node) => {
    const address = currentAddress(settings, node);
    const names = new Set([node, addressOf(settings, node), address]);
    return `Host ${[...names].join(' ')}\n  HostName ${address}\n  HostKeyAlias ${node}\n`;
  });
  const common = [
    `User ${LOGIN_USER}`,
    `IdentityFile "${join(dir, 'id')}"`,
    'IdentitiesOnly yes',
    `UserKnownHostsFile "${join(dir, 'known_hosts')}"`,
    'GlobalKnownHostsFile /dev/null',
    'StrictHostKeyChecking yes',
    'BatchMode yes',
    `ConnectTimeout ${Math.ceil(scaled(3))}`,
    'LogLevel ERROR',
  ];
  return `${hosts.join('')}Host *\n${common.map((line) => `  ${line}\n`).join('')}`;
}
