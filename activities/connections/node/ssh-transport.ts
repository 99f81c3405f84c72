import { failure } from '../../failure.ts';
import { type CommandLimits, runBounded } from '../bounded-command.ts';
import type { ClusterConnection } from '../cluster.ts';
import { type ControlSockets, createControlSockets } from './control-sockets.ts';
import type { FindAddresses } from './find-addresses.ts';
import { createMasterAddresses, sendToMaster } from './moved-master.ts';
import { createScriptTransport } from './script-transport.ts';
import { sshArguments } from './ssh-arguments.ts';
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
    const destination = { cluster: cluster.name, node, address, ...cluster.ssh };
    const controlPath = sockets.pathFor(destination);
    const argv = [ssh, ...sshArguments(cluster, { name: node, address }, controlPath, what)];
    return { argv, destination };
  };
  const sendTo = async (node: string, address: string, text: string, limits: CommandLimits) => {
    const { argv, destination } = commandFor(node, address, { command: 'sudo -n -- /bin/bash -s' });
    const result = await runBounded(argv, text, limits).catch((error: NodeJS.ErrnoException) => {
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
