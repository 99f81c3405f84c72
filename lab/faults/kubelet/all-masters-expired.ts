import type { Fault } from '../fault.ts';
import { restoreCredential } from '../shared/kubelet-credential.ts';
import { bootstrapRejected } from './bootstrap-credential.ts';
import { kubeletCertificates } from './certificates.ts';

/** Simulates a weekend without a working signer. */
export const allMastersExpired: Fault = {
  name: 'all-masters-expired',
  sentence:
    'The client certificates of all three kubelets have expired, and their bootstrap tokens are rejected.',
  symptom:
    'All three Nodes become Unknown; etcd and the API keep running, but no pod can be started or stopped on any node.',
  heal: "Restore each master's certificate, kubeconfig and bootstrap kubeconfig from the off-node backup.",

  async break(lab, _node, options) {
    const each = async (fault: Fault) => {
      await Promise.all(lab.masters.map((master) => fault.break(lab, master, options)));
    };
    await each(bootstrapRejected);
    for (const fault of kubeletCertificates)
      if (fault.name === 'kubelet-certificate-expired') await each(fault);
  },

  async healByForce(lab, _node, options) {
    for (const master of lab.masters) await bootstrapRejected.healByForce(lab, master, options);
    await Promise.all(lab.masters.map((master) => restoreCredential(lab, master, options)));
  },
};
