import { includesHost } from '../../cluster/etcd/addresses.ts';
import { hostAndPort, type MasterSettings, type NewMachine } from '../../cluster/host/new-machine.ts';
import type { MasterEntry } from '../../cluster/master-entry.ts';
import type { Reading } from '../../cluster/reading.ts';
import type { WithInstallation } from '../../platform/installation.ts';

/** What a decrypted backup says about its cluster. It has no secrets. */
export interface BackupContents {
  /** The file's name. */
  name: string;
  /** ISO 8601. */
  time: string;
  snapshot: { sha256: string; bytes: number };
  filesSha256: string;
  /** The master whose files are in the backup. */
  node: string;
  settings: MasterSettings;
  /** The etcd members in the snapshot. Some may have been removed before it was taken. */
  members: { name: string; address: string }[];
  /** When each of kubeadm's certificates and CAs expires, by role. */
  expiry: Record<string, string>;
  /** The CAs whose private key is not in the backup. */
  externalCas: string[];
}

export interface RebuildObservation extends WithInstallation {
  cluster: string;
  at: string;
  /** The single machine to rebuild on. Empty if there is no backup. */
  masters: { name: string; entry: MasterEntry; machine: Reading<NewMachine> }[];
  /** Present only in a rescue. */
  backup?: BackupContents;
}

/** A machine takes the place of the master whose name or address it has, or else of the one that was backed up. */
export function nodeNameFor(
  { members, node }: BackupContents,
  hostname: string,
  addresses: string[],
): string {
  const member =
    members.find(({ name }) => name === hostname) ??
    members.find(({ address }) => includesHost(addresses, address));
  return member?.name ?? node;
}

/** Where the old control plane would respond. */
export function oldPorts({ members, settings }: BackupContents): string[] {
  const addresses = [settings.address, ...members.map(({ address }) => address)];
  const ports = addresses.flatMap((address) =>
    Object.values(settings.ports).map((port) => hostAndPort(address, port)),
  );
  return [...new Set([settings.endpoint, ...ports])];
}

/**
 * Returns the evidence that the old control plane is running. An open port counts, because etcd without quorum may not
 * present a certificate. The API endpoint is the exception, because a load balancer accepts connections even without a
 * backend.
 */
export function signsOfLife(ports: NewMachine['ports'], { endpoint }: MasterSettings): string[] {
  return Object.entries(ports).flatMap(([port, state]) => {
    if (state === 'this-cluster') return `${port} presents a certificate of this cluster`;
    return state === 'open' && port !== endpoint ? `${port} accepts connections` : [];
  });
}
