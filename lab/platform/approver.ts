import { Pkcs10CertificateRequest, SubjectAlternativeNameExtension } from '../../lib/x509.ts';
import { approve, type Csr, listCsrs, SERVING_SIGNER } from '../cluster/api/signing-requests.ts';
import { readDelays } from './delays.ts';
import type { Loop } from './loops.ts';
import { listMachines, type MachineObject } from './machines.ts';

/**
 * Stands in for cluster-machine-approver. Approves a kubelet's serving CSR if the node's Machine has every name and
 * address in it. After an address change, the CSR stays pending until the Machine's status is updated, and logs and
 * exec fail on the node. Never approves client CSRs of existing nodes; KubeletAuthRecovery handles those.
 */
export function servingApprover(): Loop {
  const logged = new Set<string>();
  return {
    name: 'machine-approver',
    everyMs: 1000,
    async step({ lab, now, log }) {
      const delay = readDelays(lab.settings).servingApprovedAfterSeconds;
      if (delay === 'never') return;
      const hasDelayElapsed = ({ createdAt }: Csr) => now.getTime() - Date.parse(createdAt) >= delay * 1000;
      const pending = newestPerNode(await listCsrs(lab.api)).filter(
        (csr) => csr.pending && hasDelayElapsed(csr),
      );
      if (pending.length === 0) return;
      const machines = await listMachines(lab.api);
      for (const csr of pending) {
        const reason = reasonNotToApprove(csr, machines);
        if (reason === undefined) {
          await approve(lab.api, csr);
          log(`approved ${csr.name} for ${csr.node}`);
        } else if (!logged.has(`${csr.name} ${reason}`)) {
          logged.add(`${csr.name} ${reason}`);
          log(`left ${csr.name} pending: ${reason}`);
        }
      }
    },
  };
}

/** The kubelet waits only for its newest CSR. */
function newestPerNode(newestFirst: readonly Csr[]): Csr[] {
  const serving = newestFirst.filter(({ signerName }) => signerName === SERVING_SIGNER);
  return serving.filter((csr, index) => serving.findIndex(({ node }) => node === csr.node) === index);
}

/** Why a serving CSR cannot be approved, or undefined if it can. */
export function reasonNotToApprove(csr: Csr, machines: readonly MachineObject[]): string | undefined {
  if (csr.node === undefined) return 'its subject is not a node';
  if (csr.requester !== `system:node:${csr.node}`)
    return `${csr.requester} requested a certificate for ${csr.node}`;
  const machine = machines.find(({ status }) => status?.nodeRef?.name === csr.node);
  if (!machine) return `no Machine references node ${csr.node}`;
  if (machine.metadata.deletionTimestamp) return `${machine.metadata.name} is being deleted`;
  const known = (machine.status?.addresses ?? []).map(({ address }) => address);
  const names = requestedNames(csr.object.spec.request);
  if (names.length === 0) return 'it has no subject alternative names';
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length === 0) return undefined;
  return `${machine.metadata.name} does not have ${unknown.join(', ')}`;
}

/** Subject alternative names of a base64-encoded PEM CSR. */
function requestedNames(request: string): string[] {
  const parsed = new Pkcs10CertificateRequest(Buffer.from(request, 'base64').toString('utf8'));
  return parsed.extensions
    .filter((extension) => extension instanceof SubjectAlternativeNameExtension)
    .flatMap(({ names }) => names.toJSON().map(({ value }) => value));
}
