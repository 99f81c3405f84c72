import { addressAdvice, addressChangesOf, lostAddresses } from '../../cluster/host/address-change.ts';
import { controlPlanePorts } from '../../cluster/host/host.ts';
import { endsBefore, isInUse } from '../../cluster/host/kubeadm-certificates.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import type { Condition } from '../../run/scripted/definition.ts';
import { listOf } from '../../text.ts';

export function othersOf(master: MasterObservation, { masters }: Observation): MasterObservation[] {
  return masters.filter(({ name }) => name !== master.name);
}

/** Where another master's member serves clients. The inventory's address may be on another network. */
export function clientUrlOf({ member }: MasterObservation): string | undefined {
  const own = valueOf(member?.members)?.find(({ id }) => id === valueOf(member?.self)?.memberId);
  return own?.clientUrls.find((url) => URL.canParse(url) && !/\/\/(127\.|localhost:|\[::1\])/.test(url));
}

function noneOf(faulty: { name: string }[], describe: (names: string) => string): true | string {
  return faulty.length === 0 || describe(listOf(faulty.map(({ name }) => name)));
}

function caOf({ kubelet }: MasterObservation): string | undefined {
  const kubeconfig = valueOf(kubelet)?.kubeconfig;
  return kubeconfig?.state === 'present' ? kubeconfig.caSha256 : undefined;
}

export const preflight: Condition[] = [
  {
    description: 'the address changed only',
    check: (master, observation) =>
      noneOf(
        othersOf(master, observation).filter((other) => lostAddresses(other).length > 0),
        (names) => `it also changed on ${names}`,
      ),
    advice: addressAdvice.several,
  },
  {
    description: 'there is exactly one new address',
    check(master) {
      const changes = addressChangesOf(master);
      if (changes.length > 1) return `it has lost ${listOf(changes.map(({ from }) => from))}`;
      const candidates = changes[0]?.candidates ?? [];
      return candidates.length === 1 || `it has ${listOf(candidates) || 'none'}`;
    },
    advice: addressAdvice.ambiguous,
  },
  {
    description: 'the node name is not the old address',
    check: (master) => addressChangesOf(master).every(({ from }) => from !== master.name) || 'it is',
    advice: 'A Node cannot be renamed. Give the machine its old address again.',
  },
  {
    description: 'etcd is healthy everywhere except',
    check: (master, observation) =>
      noneOf(
        othersOf(master, observation).filter((other) => !valueOf(other.etcd)?.healthy || !clientUrlOf(other)),
        (names) => `it is unhealthy or unknown on ${names}`,
      ),
    advice: 'Bring the other masters back first, or give this one its old address again.',
  },
  {
    description: "the cluster's CA is the one",
    check(master, observation) {
      const [own, others] = [caOf(master), othersOf(master, observation).map(caOf)];
      if (own === undefined) return "its kubelet's kubeconfig is missing or unreadable";
      return others.length === 0 || others.includes(own) || 'no other master has the same CA';
    },
    advice:
      'Check that this is the right machine, and compare its kubelet.conf with those of the other masters.',
  },
  {
    description: 'no other machine runs the etcd member that is',
    check(master, observation) {
      const connected = othersOf(master, observation).filter(({ host }) => {
        const { connections = [], ports = controlPlanePorts } = valueOf(host) ?? {};
        return connections.some(
          ({ to, port, failure }) => to === master.name && ports[port] === 'etcd peer' && !failure,
        );
      });
      return noneOf(connected, (names) => `${names} can still reach it at its listed address`);
    },
    advice:
      'This machine may be a copy of the master. Keep it away from the cluster while the original exists.',
  },
  {
    description: 'the certificates can be reissued',
    check({ host }) {
      for (const role of ['apiserver', 'etcd-server', 'etcd-peer']) {
        const found = valueOf(host)?.certificates.find((one) => one.role === role);
        if (!found?.validity) return `the certificate ${role} is missing or unreadable`;
        if (found.signedBy !== 'local CA') return `${found.name} is from an external CA`;
      }
      return true;
    },
    advice:
      'Give the machine its old address again, or have your CA issue the certificates and follow "Manual procedure" in `cpr explain AddressChange`.',
  },
  {
    description: 'no certificate has expired',
    check: ({ host }, { at }) =>
      noneOf(
        (valueOf(host)?.certificates ?? [])
          .filter((one) => isInUse(one) && endsBefore(one, Date.parse(at)))
          .toSorted((one, other) => one.name.localeCompare(other.name))
          .slice(0, 1),
        (name) => `${name} has expired`,
      ),
    advice:
      "Run `sudo kubeadm certs renew all` on the master, then try again. If the certificate is the kubelet's or a CA, give the machine its old address again and repair that first.",
  },
];
