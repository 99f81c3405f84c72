import type { ClusterConnection } from '../cluster.ts';

const CONNECT_TIMEOUT_S = 5;

/** The master that ssh connects to. */
export interface SshNode {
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
  const options = {
    BatchMode: 'yes',
    StrictHostKeyChecking: 'yes',
    HostName: address,
    // A worker node has no entry in the SSH configuration. Like a master's, its host key is stored under its name.
    ...(cluster.ssh.settingsOf === undefined ? {} : { HostKeyAlias: name }),
    ConnectTimeout: String(CONNECT_TIMEOUT_S),
    // A node that dies during a connection is detected after about six seconds.
    ServerAliveInterval: '2',
    ServerAliveCountMax: '3',
    // A forwarded port may use a shared connection, but does not open one.
    ControlMaster: 'command' in what ? 'auto' : 'no',
    ControlPath: controlPath,
    // A rollout can leave minutes between two scripts of one run.
    ControlPersist: '300',
    ForwardAgent: 'no',
    ClearAllForwardings: 'yes',
    PermitLocalCommand: 'no',
    RequestTTY: 'no',
    LogLevel: 'ERROR',
  };
  return [
    ...(cluster.ssh.config === undefined ? [] : ['-F', cluster.ssh.config]),
    ...Object.entries(options).flatMap(([key, value]) => ['-o', `${key}=${value}`]),
    ...('port' in what ? ['-W', `127.0.0.1:${what.port}`] : []),
    '-l',
    cluster.ssh.user,
    '--',
    cluster.ssh.settingsOf ?? name,
    ...('command' in what ? [what.command] : []),
  ];
}
