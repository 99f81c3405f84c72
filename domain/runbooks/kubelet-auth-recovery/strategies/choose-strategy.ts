import type { KubeletPreflightFailure } from '../refusals.ts';
import { breakGlassStrategies } from './break-glass.ts';
import { certificateStrategies } from './certificate.ts';
import { csrStrategies } from './csr.ts';
import type { KubeletStrategy, StrategyInput, StrategyRule } from './strategy.ts';

export interface StrategyChoice {
  rung: KubeletStrategy;
  /** The safer strategies, each with the reason it does not apply. */
  passedOver: [KubeletStrategy, KubeletPreflightFailure][];
}

const rules: Record<KubeletStrategy, StrategyRule> = {
  ...certificateStrategies,
  ...csrStrategies,
  ...breakGlassStrategies,
};

/** A kubelet that still works gets a new certificate before it is restarted, if possible. */
function order({ seen }: StrategyInput): KubeletStrategy[] {
  return seen.standing === 'latent'
    ? ['R1', 'G', 'R3', 'R2a', 'R2b']
    : ['R0', 'R1', 'G', 'R2a', 'R2b', 'R3', 'R4a', 'R4b'];
}

/**
 * Returns the safest strategy that applies or, if none does, the reason for each. The search stops at a strategy that
 * cannot be evaluated: missing evidence does not justify a riskier one.
 */
export function chooseStrategy(
  found: StrategyInput,
): StrategyChoice | { none: [KubeletStrategy, KubeletPreflightFailure][] } {
  const skipped: [KubeletStrategy, KubeletPreflightFailure][] = [];
  for (const rung of order(found)) {
    const failure = rules[rung](found);
    if (!failure) return { rung, passedOver: skipped };
    skipped.push([rung, failure]);
    if (failure.reason === 'EvidenceIncomplete') break;
  }
  return { none: skipped };
}

/** The most actionable reasons first. */
const mostUsefulFirst = [
  'EvidenceIncomplete',
  'TwoMatchingCsrs',
  'SignerDown',
  'PowersMissing',
  'BootstrapSecretMissing',
] as const;

export function mostUsefulReason(all: KubeletPreflightFailure[]): KubeletPreflightFailure | undefined {
  for (const reason of mostUsefulFirst) {
    const found = all.find((failure) => failure.reason === reason);
    if (found) return found;
  }
  return undefined;
}
