import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { ensureCommands } from '../../../lab/host/requirements.ts';
import { mustRun } from '../../../lib/process.ts';
import { silentProgress } from '../../../lib/progress.ts';

const UID = '47000';
const isRoot = process.getuid?.() === 0;

export const atExit = new DisposableStack();
process.once('exit', () => atExit.dispose());

/** A temporary directory that every user can read. */
export function sharedDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-person-'));
  chmodSync(directory, 0o755);
  atExit.defer(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** What the archive needs of the system, apart from OpenSSH. */
const BASIC_PROGRAMS = ['sh', 'bash', 'cat', 'sleep', 'readlink', 'uname', 'tar', 'gzip'];

/** A directory for the PATH with only the basic programs and these. /usr/bin may also have Node and npm. */
export async function onlyPrograms(...more: string[]): Promise<string> {
  const names = [...BASIC_PROGRAMS, ...more];
  const directory = sharedDirectory();
  const { stdout } = await mustRun(['sh', '-ec', 'for name; do command -v "$name"; done', 'sh', ...names]);
  for (const file of stdout.trim().split('\n')) symlinkSync(file, join(directory, basename(file)));
  return directory;
}

/** A network namespace with only loopback, which lasts as long as this process. Undefined without root. */
export async function loopbackOnly(): Promise<string | undefined> {
  if (!isRoot) return undefined;
  await ensureCommands(
    [{ command: 'ip', package: 'iproute2', why: 'for a network namespace' }],
    silentProgress(),
  );
  const holder = spawn('unshare', ['--net', 'sh', '-ec', 'ip link set lo up; echo ready; exec cat'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const [first] = await Promise.race([once(holder.stdout, 'data'), once(holder, 'exit')]);
  if (String(first) !== 'ready\n') throw new Error('Cannot create a network namespace.');
  for (const handle of [holder, holder.stdin, holder.stdout]) (handle as { unref(): void }).unref();
  atExit.defer(() => void holder.kill());
  return `/proc/${holder.pid}/ns/net`;
}

export interface UserOptions {
  path: string;
  name?: string | undefined;
  /** The file of the user's network namespace. Default: this process's network. */
  network?: string | undefined;
  /** Files of the new home directory, by their path in it. */
  files?: Record<string, string | Buffer>;
}

/**
 * An ordinary user with a new home and an empty environment. The account exists only in the mount namespace of each
 * command. If the tests do not run as root, their own account is used.
 */
export async function ordinaryUser({ path, name = 'ada', network, files = {} }: UserOptions) {
  const directory = sharedDirectory();
  const [home, passwd] = [join(directory, name), join(directory, 'passwd')];
  writeFileSync(passwd, `${readFileSync('/etc/passwd', 'utf8')}${name}:x:${UID}:${UID}::${home}:/bin/bash\n`);
  mkdirSync(home, { mode: 0o700 });
  for (const [file, content] of Object.entries(files)) {
    mkdirSync(join(home, file, '..'), { recursive: true, mode: 0o700 });
    writeFileSync(join(home, file), content, { mode: 0o600 });
  }
  if (isRoot) await mustRun(['chown', '-R', `${UID}:${UID}`, home]);
  const become = [
    network === undefined ? [] : ['nsenter', `--net=${network}`],
    ['unshare', '--mount', 'sh', '-c', 'mount --bind "$0" /etc/passwd && exec "$@"', passwd],
    ['setpriv', `--reuid=${UID}`, `--regid=${UID}`, '--clear-groups'],
  ].flat();
  const environment = ['env', '-i', '-C', home, `HOME=${home}`, `USER=${name}`, `PATH=${path}`, 'TERM=xterm'];
  return { home, asUser: (...argv: string[]) => [...(isRoot ? become : []), ...environment, ...argv] };
}
