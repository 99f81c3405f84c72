import { manualCsrName } from '../../domain/cluster/kubelet/names.ts';
import { failure } from '../common/failure.ts';
import { approvedNode, change, reachableNode, unchanged } from '../simulator/kubelet/actions.ts';
import { kubeletCsr } from '../simulator/observations/control-plane.ts';
import { keptFile } from '../simulator/observe.ts';
import type { SimulatedCluster } from '../simulator/state.ts';
import type { KubeletActivities } from './activities.ts';

/** Simulated actions for the other KubeletAuthRecovery strategies. */
export function simulatedStrategies(cluster: SimulatedCluster, clock: () => Date) {
  return {
    noteWaitingRequest: async ({ node: name, csr }) => {
      const { startedAt } = reachableNode(cluster, name);
      const own = cluster.csrs.filter(({ commonName }) => commonName === csr.commonName);
      const waiting = own.filter(({ createdAt }) => Date.parse(createdAt) >= Date.parse(startedAt));
      const [newest, ...more] = waiting;
      if (!newest) throw failure('CsrNotYetThere', `no CSR from ${name} since its kubelet started`);
      if (more.length > 0) throw failure('TwoMatchingCsrs', `${waiting.length} CSRs are pending`);
      return { before: own.filter(({ uid }) => uid !== newest.uid).map(({ uid }) => uid), startedAt };
    },

    relinkCertificate: async ({ kept, ...input }) => {
      const node = approvedNode(cluster, input);
      if (node.certificate === 'present')
        return unchanged(`The certificate of ${input.node} is already linked.`);
      if (!node.kept || kept.sha256 !== keptFile.sha256)
        throw failure('PreconditionFailed', `${kept.path} changed since approval`);
      node.certificate = 'present';
      delete node.kept;
      return change(cluster, `relink ${input.node}`, `Linked the certificate of ${input.node}.`);
    },

    signKubeletCertificate: async (input) => {
      const node = approvedNode(cluster, input);
      const issuedAt = clock().toISOString();
      if (node.certificate === 'present')
        return { ...unchanged(`${input.node} already has its certificate.`), issuedAt };
      node.certificate = 'present';
      return {
        ...change(cluster, `sign certificate ${input.node}`, `Signed a certificate on ${input.node}.`),
        issuedAt,
      };
    },

    makeKubeletKey: async (input) => {
      const node = approvedNode(cluster, input);
      if (node.key)
        return { ...unchanged(`The key of ${input.node} already exists.`), publicKeySha256: node.key };
      node.key = 'ee'.repeat(32);
      const done = change(cluster, `make key ${input.node}`, `Generated a key on ${input.node}.`);
      return { ...done, publicKeySha256: node.key };
    },

    fileKubeletRequest: async ({ csr, publicKeySha256, ...input }) => {
      if (approvedNode(cluster, input).key !== publicKeySha256)
        throw failure('PreconditionFailed', `the key on ${input.node} changed`);
      const name = manualCsrName(input.runId, input.node);
      const request = { name, uid: `uid-${name}` };
      if (cluster.csrs.some(({ uid }) => uid === request.uid))
        return { ...unchanged(`${name} was already submitted.`), ...request };
      const { requester } = csr;
      cluster.csrs.push(kubeletCsr(input.node, { ...request, requester, createdAt: clock().toISOString() }));
      return { ...change(cluster, `file ${name}`, `Submitted ${name}.`), ...request };
    },

    approveOwnRequest: async ({ uid }) => {
      const found = cluster.csrs.find((csr) => csr.uid === uid);
      if (!found) throw failure('PreconditionFailed', 'the CSR no longer exists');
      if (!cluster.signerAlive) throw failure('CsrNotIssued', 'the CSR is approved but not issued');
      if (found.state === 'Approved') return unchanged(`${found.name} was already approved.`);
      Object.assign(found, { state: 'Approved', issued: true });
      return change(cluster, `approve ${uid}`, `Approved ${found.name}.`);
    },

    installKubeletCertificate: async ({ uid, ...input }) => {
      const node = approvedNode(cluster, input);
      const found = cluster.csrs.find((csr) => csr.uid === uid);
      if (!found) throw failure('PreconditionFailed', 'the CSR no longer exists');
      if (!found.issued) throw failure('CsrNotIssued', 'the CSR has no certificate');
      if (node.certificate === 'present') return unchanged(`${input.node} already has its certificate.`);
      node.certificate = 'present';
      const sentence = `Installed the certificate of ${input.node}.`;
      return change(cluster, `install certificate ${input.node}`, sentence);
    },

    withdrawAdmin: async (input) => {
      const node = approvedNode(cluster, input);
      if (node.lent !== 'kubeconfig')
        return unchanged(`No cluster-admin credential is left on ${input.node}.`);
      delete node.lent;
      delete node.runsAsAdmin;
      return change(cluster, `withdraw admin ${input.node}`, `Removed cluster-admin from ${input.node}.`);
    },

    lendAdmin: async ({ place, expectedBootstrapSha256, ...input }) => {
      const node = approvedNode(cluster, input);
      if (place === 'kubeconfig' ? node.lent === 'kubeconfig' : node.bootstrap.kind === 'admin')
        return unchanged(`${input.node} already has a cluster-admin credential.`);
      if (place === 'kubeconfig') node.lent = 'kubeconfig';
      else {
        if (node.bootstrap.sha256 !== expectedBootstrapSha256)
          throw failure(
            'PreconditionFailed',
            'the bootstrap kubeconfig changed since its replacement was approved',
          );
        node.bootstrap = { sha256: 'ad'.repeat(32), kind: 'admin', by: input.runId };
      }
      return change(
        cluster,
        `lend admin ${input.node}`,
        `Installed a temporary cluster-admin credential on ${input.node}.`,
      );
    },
  } satisfies Partial<KubeletActivities>;
}
