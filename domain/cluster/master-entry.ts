/** A master in the inventory. */
export interface MasterEntry {
  address: string;
  /** The port of the master's own API server, if it is not the default. */
  apiPort?: number;
  /** The only SSH host key to accept, as `TYPE BASE64`. It replaces known_hosts for this master. */
  hostKey?: string;
  /**
   * The name to look up in the SSH configuration, if it is not the master's name. In a rescue, this is the SSH
   * destination that the user gave.
   */
  sshHost?: string;
}

export const hostKeyPattern = /^(ssh|ecdsa)-[\w-]+ [A-Za-z0-9+/]+={0,2}$/;

/** Names from a cluster or a request are untrusted, and ssh may pass them to a shell. */
export function isHostName(text: string): boolean {
  return /^[\w:][\w.:-]{0,252}$/.test(text);
}
