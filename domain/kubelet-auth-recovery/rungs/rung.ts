import type { KubeletEvidence } from '../../cluster/kubelet-evidence.ts';
import type { Classification, Seen } from '../../cluster/kubelet/classification/classes.ts';
import { valueOf } from '../../cluster/reading.ts';
import type { Situation } from '../../run/guards/masters.ts';
import { objection } from '../../run/refusals.ts';
import type { RecoveryRequest } from '../../run/run.ts';
import type { KubeletObjection } from '../refusals.ts';

/**
 * The strategies for restoring a node's identity, safest first; see the table in
 * docs/runbooks/kubelet-auth-recovery.md. The codes are stored, but users see only the names. A description must not
 * contain a period, because the plan summary strips it by pattern.
 */
export const rungs = {
  R0: {
    name: 'approve the pending CSR',
    description: 'approve the CSR that the running kubelet is waiting for',
  },
  R1: {
    name: 'relink the certificate',
    description: 'link the valid certificate that is still on the node, then restart',
  },
  G: {
    name: 'remove cluster-admin',
    description: 'remove cluster-admin from a kubelet that has its own certificate, then restart',
  },
  R2a: {
    name: 'reuse the bootstrap token',
    description: 'restart with the existing, valid bootstrap credential and approve the resulting CSR',
  },
  R2b: {
    name: 'new bootstrap token',
    description: 'install a one-hour bootstrap credential, restart, and approve the resulting CSR',
  },
  R3: {
    name: 'manual CSR',
    description: 'submit a CSR for a key generated on the node, and install the certificate',
  },
  R4a: {
    name: 'admin bootstrap',
    description:
      'as a break-glass measure, bootstrap with a node-local admin kubeconfig until the kubelet has a certificate',
  },
  R4b: {
    name: 'admin kubeconfig',
    description:
      'as a break-glass measure, run the kubelet with a node-local admin kubeconfig until certificates can be signed again',
  },
} as const;

export type Rung = keyof typeof rungs;

/** The credential the kubelet uses next: its own certificate, or its bootstrap credential to request one. */
export type Means = 'certificate' | 'bootstrap';

/** The credential that the API server must accept just before the kubelet loses its others. Undefined: no check. */
export function meansOf(rung: Rung): Means | undefined {
  switch (rung) {
    case 'R1':
    case 'G':
    case 'R3':
      return 'certificate';
    case 'R2a':
    case 'R2b':
    case 'R4a':
      return 'bootstrap';
    case 'R0':
    case 'R4b':
      return undefined;
  }
}

/** The input for deciding whether a strategy applies. */
export interface RungInput extends Situation {
  seen: Classification;
  kubelet: KubeletEvidence;
  request: RecoveryRequest;
}

/** Returns why a strategy does not apply, or undefined if it does. */
export type RungRule = (found: RungInput) => KubeletObjection | undefined;

export function seenOf({ target, kubelet, observation }: RungInput): Seen {
  return { master: target, kubelet, observation };
}

/** The strategy is meant for a different situation; there is nothing for the user to fix. */
export function unfit(because: string): KubeletObjection {
  return objection('ClassNotSupported', because, []);
}

const powerWords = {
  mintBootstrapToken: 'create a node-bootstrapper token',
  approveRequests: 'approve kubelet CSRs',
} as const;

/** Fails only on a confirmed denial: unreadable permissions must not lead to a riskier strategy. */
export function powersObjection(
  { observation: { powers } }: Pick<RungInput, 'observation'>,
  power: keyof typeof powerWords,
): KubeletObjection | undefined {
  const ours = valueOf(powers);
  if (ours?.[power] !== false) return undefined;
  return objection('PowersMissing', `cpr does not have permission to ${powerWords[power]}`, [
    { fact: `${ours.username} does not have permission to ${powerWords[power]}`, source: powers.source },
  ]);
}
