import type { KubeletObjection } from '../refusals.ts';
import { breakGlassRungs } from './break-glass.ts';
import { certificateRungs } from './certificate.ts';
import { requestRungs } from './request.ts';
import type { Rung, RungInput, RungRule } from './rung.ts';

export interface Choice {
  rung: Rung;
  /** The safer strategies, each with the reason it does not apply. */
  passedOver: [Rung, KubeletObjection][];
}

const rules: Record<Rung, RungRule> = { ...certificateRungs, ...requestRungs, ...breakGlassRungs };

/** A kubelet that still works gets a new certificate before it is restarted, if possible. */
function order({ seen }: RungInput): Rung[] {
  return seen.standing === 'latent'
    ? ['R1', 'G', 'R3', 'R2a', 'R2b']
    : ['R0', 'R1', 'G', 'R2a', 'R2b', 'R3', 'R4a', 'R4b'];
}

/**
 * Returns the safest strategy that applies or, if none does, the reason for each. The search stops at a strategy that
 * cannot be evaluated: missing evidence does not justify a riskier one.
 */
export function chooseRung(found: RungInput): Choice | { none: [Rung, KubeletObjection][] } {
  const passed: [Rung, KubeletObjection][] = [];
  for (const rung of order(found)) {
    const objection = rules[rung](found);
    if (!objection) return { rung, passedOver: passed };
    passed.push([rung, objection]);
    if (objection.reason === 'EvidenceIncomplete') break;
  }
  return { none: passed };
}

/** The most actionable reasons first. */
const mostUsefulFirst = [
  'EvidenceIncomplete',
  'TwoMatchingCsrs',
  'SignerDown',
  'PowersMissing',
  'BootstrapSecretMissing',
] as const;

export function mostUsefulReason(all: KubeletObjection[]): KubeletObjection | undefined {
  for (const reason of mostUsefulFirst) {
    const found = all.find((objection) => objection.reason === reason);
    if (found) return found;
  }
  return undefined;
}
