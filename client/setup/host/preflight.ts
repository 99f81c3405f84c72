import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { exists } from '../../../lib/files.ts';
import { mustRun, run } from '../../../lib/process.ts';
import { parseAddress } from '../../../worker/temporal/tls.ts';
import { setupRefused } from '../error.ts';

/** Commands and their Debian packages. */
const COMMANDS = {
  openssl: 'openssl',
  ss: 'iproute2',
  ssh: 'openssh-client',
  setpriv: 'util-linux',
  tar: 'tar',
};

export async function requireSupportedHost(): Promise<void> {
  if (!(await exists('/run/systemd/system')))
    throw setupRefused(
      '`cpr install` requires Linux with systemd, which is not running on this machine.',
      'To try cpr here, run `cpr dev`. To run it in Kubernetes, see `cpr explain worker`.',
    );
  if (process.getuid?.() !== 0)
    throw setupRefused('`cpr install` requires root, even to show its changes.', 'Run it with sudo.');
  for (const [command, name] of Object.entries(COMMANDS))
    if (!(await hasCommand(command)))
      throw setupRefused(
        `${command} is not installed.`,
        `Install it, for example with \`apt-get install ${name}\`.`,
      );
  const { stdout } = await mustRun(['openssl', 'version']);
  if (!(Number(/^OpenSSL (\d+)/.exec(stdout)?.[1]) >= 3))
    throw setupRefused(
      `OpenSSL 3 is required, but this host has ${stdout.trim()}.`,
      'Use a newer distribution.',
    );
}

export async function hasCommand(command: string): Promise<boolean> {
  return (await run(['sh', '-c', 'command -v "$0"', command])).code === 0;
}

/** The services run this program in their sandbox, and the renewal timer runs it as root. */
export async function requireSystemProgram(program: string): Promise<void> {
  const problem = await locationProblem(program);
  if (problem === undefined) return;
  throw setupRefused(
    `The services cannot use ${program}: ${problem}.`,
    'Unpack the archive with `sudo tar -xzf ARCHIVE -C /usr/local/lib`, and run the `bin/cpr install` of that copy. See `cpr explain systemd`.',
  );
}

async function locationProblem(program: string): Promise<string | undefined> {
  const hidden = /^\/(home|root|tmp|var\/tmp|run)(?=\/)/.exec(program)?.[0];
  if (hidden) return `they have no access to ${hidden}`;
  if (/[^\w/.@+-]/.test(program)) return 'its path contains a space or a special character';
  for (let path = program; path !== '/'; path = dirname(path)) {
    const { uid, mode } = await stat(path);
    if (uid !== 0 || mode & 0o002) return `a user other than root can change ${path}`;
    if (!(mode & 0o001)) return `their users have no access to ${path}`;
  }
  return undefined;
}

export interface Listener {
  unit: string;
  /** The service's process, which may already have the address; 0 if there is none. */
  pid: number;
  address: string;
  /** How to choose another address. */
  setting: string;
}

/** `sockets` is the output of `ss -Hltnp`. */
export function requireFreePorts(wanted: readonly Listener[], sockets: string): void {
  const lines = sockets.split('\n').filter(Boolean);
  const conflicts = wanted.flatMap(({ unit, pid, address, setting }, index) => {
    const socket = lines.find(
      (line) => overlap(address, line.split(/\s+/)[3] ?? '') && !line.includes(`pid=${pid},`),
    );
    const user = socket
      ? programOf(socket)
      : wanted.slice(0, index).find((other) => overlap(address, other.address))?.unit;
    return user === undefined ? [] : { setting, text: `${unit} needs ${address}, which ${user} uses.` };
  });
  if (conflicts.length === 0) return;
  throw setupRefused(
    conflicts.map(({ text }) => text).join(' '),
    `Nothing was changed. Choose another port with ${[...new Set(conflicts.map(({ setting }) => setting))].join(' and ')}.`,
  );
}

function programOf(socket: string): string {
  const [, name, pid] = /"([^"]*)",pid=(\d+)/.exec(socket) ?? [];
  return name === undefined ? 'another program' : `${name} (process ${pid})`;
}

function overlap(...addresses: [string, string]): boolean {
  // ss appends the interface to some addresses, and shows Java's IPv4 sockets as IPv6.
  const parsed = addresses.map((address) =>
    parseAddress(address.replace(/%[^:\]]+/, '').replace(/\[::ffff:([\d.]+)\]/, '$1')),
  );
  const hosts = new Set(parsed.map(({ host }) => host));
  const isSameHost = hosts.size === 1 || ['*', '0.0.0.0', '::'].some((any) => hosts.has(any));
  return isSameHost && parsed[0]?.port === parsed[1]?.port;
}
