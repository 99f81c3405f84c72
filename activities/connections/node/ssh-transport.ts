import { raised } from '../../../lib/time-limits.ts';
import { failure } from '../../common/failure.ts';
import type { ClusterConnection } from '../cluster.ts';
import { type ControlSockets, createControlSockets } from './control-sockets.ts';
import { createMasterAddresses, type FindAddresses, sendToMaster } from './moved-master.ts';
import { runSsh, type SshLimits } from './run-ssh.ts';
import { createScriptTransport } from './script-transport.ts';
import { dialBySsh } from './ssh-dial.ts';
import type { NodeTransport } from './transport.ts';

export interface SshTransportOptions {
  /** The ssh command; for tests. */
  ssh?: string;
  sockets?: ControlSockets;
  /** Called if a master does not respond at its inventory address. If absent, no other address is tried. */
  findAddresses?: FindAddresses;
  /** Last known addresses of masters whose address changed. */
  moved?: Map<string, string>;
}

let ownSockets: ControlSockets | undefined;

const CONNECT_TIMEOUT_S = 5;

/**
 * A transport that uses the system's OpenSSH. If a master's address has changed since the inventory was written, the
 * new address is tried; the host key and node name must still match.
 */
export function createSshTransport(
  cluster: ClusterConnection,
  options: SshTransportOptions = {},
): NodeTransport {
  const { ssh = 'ssh', sockets = (ownSockets ??= createControlSockets()) } = options;
  const addresses = createMasterAddresses(cluster, options);
  const commandFor = (node: string, address: string, what: Parameters<typeof sshArguments>[3]) => {
    const destination = { cluster: cluster.name, node, ...cluster.masters[node], address, ...cluster.ssh };
    const controlPath = sockets.pathFor(destination);
    const argv = [ssh, ...sshArguments(cluster, { name: node, address }, controlPath, what)];
    return { argv, destination };
  };
  const sendTo = async (node: string, address: string, text: Buffer[], limits: SshLimits) => {
    const { argv, destination } = commandFor(node, address, { command: 'sudo -n -- /bin/bash -s' });
    const result = await runSsh(argv, text, limits).catch((error: NodeJS.ErrnoException) => {
      throw error.code === 'ENOENT'
        ? failure('NodeUnreachable', `${node}: ssh is not installed on this host`)
        : error;
    });
    if (result.cut !== undefined) sockets.discard(destination);
    return result;
  };
  return {
    ...createScriptTransport(cluster, 'ssh', ({ node }, text, limits) =>
      sendToMaster(addresses, { node, limits }, (address, left) => sendTo(node, address, text, left)),
    ),
    dial: (node, port) => dialBySsh(commandFor(node, addresses.first(node), { port }).argv, node),
  };
}

/** The master that ssh connects to. */
interface SshNode {
  name: string;
  address: string;
}

/**
 * ssh looks up the name in its configuration file but connects to the given address, so that a file that disagrees with
 * the inventory cannot redirect to another machine. An unknown host key is never accepted.
 */
export function sshArguments(
  cluster: ClusterConnection,
  { name, address }: SshNode,
  controlPath: string,
  what: { command: string } | { port: number },
): string[] {
  const { hostKey, sshHost = name } = cluster.masters[name] ?? {};
  const options = {
    HostName: address,
    ...(hostKey !== undefined && pinHostKey(hostKey)),
    // A worker node has no entry in the SSH configuration. Like a master's, its host key is stored under its name.
    ...(cluster.ssh.settingsOf === undefined ? {} : { HostKeyAlias: name }),
    // A forwarded port may use a shared connection, but does not open one.
    ControlMaster: 'command' in what ? 'auto' : 'no',
    ControlPath: controlPath,
  };
  const configFlags = cluster.ssh.config === undefined ? [] : ['-F', cluster.ssh.config];
  const forwardFlags = 'port' in what ? ['-W', `127.0.0.1:${what.port}`] : [];
  const remoteCommand = 'command' in what ? [what.command] : [];
  return [
    ...configFlags,
    ...sshOptions(options),
    ...forwardFlags,
    '-l',
    cluster.ssh.user,
    '--',
    cluster.ssh.settingsOf ?? sshHost,
    ...remoteCommand,
  ];
}

/** Unlike KnownHostsCommand, a file works with every version of OpenSSH. Jump hosts keep their own known_hosts. */
function pinHostKey(hostKey: string): Record<string, string> {
  const file = (ownSockets ??= createControlSockets()).fileWith(`* ${hostKey}\n`);
  return {
    UserKnownHostsFile: `"${file}"`,
    GlobalKnownHostsFile: '/dev/null',
    UpdateHostKeys: 'no',
    CheckHostIP: 'no',
  };
}

/** The `-o` flags of every connection to a node, with `overrides`. */
export function sshOptions(overrides: Record<string, string>): string[] {
  const options = {
    BatchMode: 'yes',
    StrictHostKeyChecking: 'yes',
    ConnectTimeout: String(raised(CONNECT_TIMEOUT_S)),
    // A node that dies during a connection is detected after about six seconds.
    ServerAliveInterval: '2',
    ServerAliveCountMax: String(raised(3)),
    // A rollout can leave minutes between two scripts of one run.
    ControlPersist: '300',
    ForwardAgent: 'no',
    ClearAllForwardings: 'yes',
    PermitLocalCommand: 'no',
    RequestTTY: 'no',
    LogLevel: 'ERROR',
    ...overrides,
  };
  return Object.entries(options).flatMap(([key, value]) => ['-o', `${key}=${value}`]);
}
