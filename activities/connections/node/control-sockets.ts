import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isAlive } from '../../../lib/process.ts';

/** A Unix socket path is limited to 107 bytes, and ssh adds 17 for a temporary name. */
const HASH_CHARACTERS = 24;
const LONGEST_DIRECTORY = 107 - HASH_CHARACTERS - 17 - '/99-'.length;
const PREFIX = 'cpr-ssh-';
const SOCKET = new RegExp(`^\\d{1,2}-[0-9a-f]{${HASH_CHARACTERS}}$`);
const CLOSE_MS = 1000;

/**
 * A private directory for SSH control sockets. The directory and its connections are removed when this process exits.
 * With a shared connection, only the first script on a node waits for the handshake and login.
 */
export interface ControlSockets {
  /** For ssh's `ControlPath`. */
  pathFor(destination: SshDestination): string;
  /** Makes the next call open a new connection, after a call has hung. */
  discard(destination: SshDestination): void;
  /** The path of a file with this content, in the same private directory. */
  fileWith(content: string): string;
  remove(): void;
}

/**
 * Everything that determines which machine a connection reaches. The `%C` token of ssh omits the configuration file and
 * its jump host: two clusters with the same names and addresses behind different jump hosts would share a connection,
 * and a script for one would run on the other.
 */
export interface SshDestination {
  cluster: string;
  node: string;
  address: string;
  user: string;
  /** The configuration file. */
  config?: string | undefined;
  hostKey?: string;
  sshHost?: string;
}

function keyOf({ cluster, node, address, user, config, hostKey, sshHost }: SshDestination): string {
  const parts = JSON.stringify([cluster, node, address, user, config, hostKey, sshHost]);
  return createHash('sha256').update(parts).digest('hex').slice(0, HASH_CHARACTERS);
}

/** Directories to remove on exit. They share one listener, because Node warns about more than ten. */
const inUse = new Set<string>();

function removeAll(): void {
  for (const directory of inUse) closeAndRemove(directory);
}

/** A shared connection would outlive this process by minutes, and can be closed only while its socket exists. */
function closeAndRemove(directory: string): void {
  for (const name of readdirSync(directory).filter((entry) => SOCKET.test(entry))) {
    const path = `ControlPath=${join(directory, name)}`;
    // The connection may already be closed.
    spawnSync('ssh', ['-F', 'none', '-O', 'exit', '-o', path, '--', 'any'], {
      stdio: 'ignore',
      timeout: CLOSE_MS,
    });
  }
  rmSync(directory, { recursive: true, force: true });
}

export function createControlSockets(parents = candidates()): ControlSockets {
  const directory = makeDirectory(parents);
  const generations = new Map<string, number>();
  if (inUse.size === 0) process.once('exit', removeAll);
  inUse.add(directory);
  return {
    pathFor(destination) {
      const key = keyOf(destination);
      return join(directory, `${generations.get(key) ?? 0}-${key}`);
    },
    discard(destination) {
      const key = keyOf(destination);
      generations.set(key, ((generations.get(key) ?? 0) + 1) % 100);
    },
    fileWith(content) {
      const path = join(directory, createHash('sha256').update(content).digest('hex'));
      if (!existsSync(path)) writeFileSync(path, content);
      return path;
    },
    remove: () => {
      inUse.delete(directory);
      if (inUse.size === 0) process.off('exit', removeAll);
      closeAndRemove(directory);
    },
  };
}

function candidates(): string[] {
  const runtime = process.env['XDG_RUNTIME_DIR'];
  return [...(runtime ? [runtime] : []), tmpdir(), '/tmp'];
}

function makeDirectory(parents: string[]): string {
  for (const parent of parents) {
    const prefix = join(parent, `${PREFIX}${process.pid}-`);
    if (prefix.length + 'XXXXXX'.length > LONGEST_DIRECTORY) continue;
    try {
      sweep(parent);
      return mkdtempSync(prefix);
    } catch {
      // Missing or not writable: try the next one.
    }
  }
  throw new Error(
    `no writable directory with a short path for SSH control sockets among ${parents.join(', ')}: set XDG_RUNTIME_DIR`,
  );
}

/** Removes the directories of killed workers and closes their connections. */
function sweep(parent: string): void {
  for (const name of readdirSync(parent)) {
    const [, pid] = /^cpr-ssh-(\d+)-\w{6}$/.exec(name) ?? [];
    if (pid === undefined || isAlive(Number(pid))) continue;
    try {
      closeAndRemove(join(parent, name));
    } catch {
      // It belongs to another user.
    }
  }
}
