import type { Classification } from '../../../cluster/kubelet/classification/classes.ts';
import type { KubeletEvidence } from '../../../cluster/kubelet/evidence.ts';
import { valueOf } from '../../../cluster/reading.ts';
import type { Situation } from '../../../run/preflight/masters.ts';
import { preflightFailure } from '../../../run/refusals.ts';
import type { RecoveryRequest } from '../../../run/run.ts';
import type { KubeletPreflightFailure } from '../refusals.ts';

/**
 * The strategies for restoring a node's identity, safest first; see the table in
 * docs/runbooks/kubelet-auth-recovery.md. Plans store the code, and users see the name. A description must not
 * contain a period, because the plan summary strips it by pattern.
 */
export const kubeletStrategies = {
  approvePendingCsr: {
    code: 'R0',
    name: 'approve the pending CSR',
    description: 'approve the CSR that the running kubelet is waiting for',
  },
  relinkCertificate: {
    code: 'R1',
    name: 'relink the certificate',
    description: 'link the valid certificate that is still on the node, then restart',
  },
  removeAdmin: {
    code: 'G',
    name: 'remove cluster-admin',
    description: 'remove cluster-admin from a kubelet that has its own certificate, then restart',
  },
  signWithLocalCa: {
    code: 'CA',
    name: 'sign with the local CA',
    description: 'sign a new certificate with the cluster CA on the node, then restart',
  },
  reuseBootstrapToken: {
    code: 'R2a',
    name: 'reuse the bootstrap token',
    description: 'restart with the existing, valid bootstrap credential and approve the resulting CSR',
  },
  newBootstrapToken: {
    code: 'R2b',
    name: 'new bootstrap token',
    description: 'install a one-hour bootstrap credential, restart, and approve the resulting CSR',
  },
  manualCsr: {
    code: 'R3',
    name: 'manual CSR',
    description: 'submit a CSR for a key generated on the node, and install the certificate',
  },
  adminBootstrap: {
    code: 'R4a',
    name: 'admin bootstrap',
    description:
      'as a break-glass measure, bootstrap with a node-local admin kubeconfig until the kubelet has a certificate',
  },
  adminKubeconfig: {
    code: 'R4b',
    name: 'admin kubeconfig',
    description:
      'as a break-glass measure, run the kubelet with a node-local admin kubeconfig until certificates can be signed again',
  },
} as const;

export type KubeletStrategy = keyof typeof kubeletStrategies;

export type StrategyCode = (typeof kubeletStrategies)[KubeletStrategy]['code'];

/**
 * Plans store the strategy's code under the key `rung`. Plans from the first release lack that key, because that
 * release had only one strategy.
 */
export function strategyOf({ rung = 'R2b' }: { rung?: StrategyCode | undefined }): KubeletStrategy {
  const strategies = Object.keys(kubeletStrategies) as KubeletStrategy[];
  return strategies.find((strategy) => kubeletStrategies[strategy].code === rung)!;
}

/** The credential the kubelet uses next: its own certificate, or its bootstrap credential to request one. */
export type NextCredential = 'certificate' | 'bootstrap';

/** The credential that the API server must accept just before the kubelet loses its others. Undefined: no check. */
export const nextCredentials: Record<KubeletStrategy, NextCredential | undefined> = {
  approvePendingCsr: undefined,
  relinkCertificate: 'certificate',
  removeAdmin: 'certificate',
  signWithLocalCa: 'certificate',
  reuseBootstrapToken: 'bootstrap',
  newBootstrapToken: 'bootstrap',
  manualCsr: 'certificate',
  adminBootstrap: 'bootstrap',
  adminKubeconfig: undefined,
};

/** The input for deciding whether a strategy applies. */
export interface StrategyInput extends Situation {
  seen: Classification;
  kubelet: KubeletEvidence;
  request: RecoveryRequest;
}

/** Returns why a strategy does not apply, or undefined if it does. */
export type StrategyRule = (found: StrategyInput) => KubeletPreflightFailure | undefined;

/** The strategy is meant for a different situation; there is nothing for the user to fix. */
export function inapplicable(because: string): KubeletPreflightFailure {
  return preflightFailure('ClassNotSupported', because, []);
}

const permissionDescriptions = {
  mintBootstrapToken: 'create a node-bootstrapper token',
  approveRequests: 'approve kubelet CSRs',
} as const;

/** Fails only on a confirmed denial: unreadable permissions must not lead to a riskier strategy. */
export function checkPermission(
  { observation: { powers } }: Pick<StrategyInput, 'observation'>,
  permission: keyof typeof permissionDescriptions,
): KubeletPreflightFailure | undefined {
  const permissions = valueOf(powers);
  if (permissions?.[permission] !== false) return undefined;
  const denied = `does not have permission to ${permissionDescriptions[permission]}`;
  const fact = `${permissions.username} ${denied}`;
  return preflightFailure('PowersMissing', `cpr ${denied}`, [{ fact, source: powers.source }]);
}
