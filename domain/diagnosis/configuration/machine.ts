import type { ManifestFile } from '../../cluster/configuration.ts';
import { replacementAddress } from '../../cluster/etcd/addresses.ts';
import type { MasterObservation } from '../../cluster/observation.ts';
import { evidenceFrom, valueOf } from '../../cluster/reading.ts';
import type { Occurrence } from '../definition.ts';
import { configurationOf } from './units.ts';

/** Nothing that made the machine a master is left: no manifest, no kubelet credential and no etcd data. */
export function isReset(master: MasterObservation): boolean {
  const { hasState, manifests = [] } = configurationOf(master) ?? {};
  return hasState === false && !manifests.some(({ component, error }) => component ?? error);
}

/** Compares the addresses in etcd's manifest with those of the machine's interfaces. */
export function explainAddressChange(master: MasterObservation): Omit<Occurrence, 'severity'> | undefined {
  const addresses = configurationOf(master)?.addresses;
  const { path: file, settings } = etcdManifestOf(master);
  if (!addresses?.length || !file || valueOf(master.etcd)?.healthy) return undefined;
  const from = settings?.bindAddresses.find((address) => !addresses.includes(address));
  if (!from) return undefined;
  const to = likelyReplacement(from, addresses, master);
  return {
    misconfiguration: { kind: 'address-changed', file, from, to },
    sentence: `the address of ${master.name} changed: it has ${to}, but ${file} still uses ${from}, so etcd cannot start`,
    evidence: evidenceFrom(master.host?.source ?? '', [
      `addresses of ${master.name}: ${addresses.join(', ')}`,
    ]),
    fix: `Give the machine ${from} again if that address is free. Otherwise, change the address in its certificates, manifests and kubeconfigs.`,
    commands: ['ip -brief address', `sudo grep -rlwF ${from} /etc/kubernetes /etc/hosts`],
    commandsOn: master.name,
  };
}

function etcdManifestOf(master: MasterObservation): Partial<ManifestFile> {
  return configurationOf(master)?.manifests.find(({ component }) => component === 'etcd') ?? {};
}

/** The machine may have several addresses, and the one in the inventory is known to work. */
function likelyReplacement(old: string, addresses: string[], { address }: MasterObservation): string {
  return (
    replacementAddress(old, addresses.includes(address) ? [address, ...addresses] : addresses) ?? address
  );
}
