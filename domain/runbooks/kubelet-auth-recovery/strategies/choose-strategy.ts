import type { Evidence } from '../../../cluster/reading.ts';
import { platformOf } from '../../../platform/index.ts';
import type { KubeletPreflightFailure } from '../refusals.ts';
import { breakGlassStrategies } from './break-glass.ts';
import { certificateStrategies } from './certificate.ts';
import { csrStrategies } from './csr.ts';
import {
  kubeletStrategies,
  type KubeletStrategy,
  type StrategyInput,
  type StrategyRule,
} from './strategy.ts';

export interface StrategyChoice {
  /** Undefined if no strategy applies. */
  strategy?: KubeletStrategy;
  /** Why each safer strategy does not apply. */
  failures: KubeletPreflightFailure[];
  /** The same reasons, each with the strategy's name. */
  evidence: Evidence[];
}

const rules: Record<KubeletStrategy, StrategyRule> = {
  ...certificateStrategies,
  ...csrStrategies,
  ...breakGlassStrategies,
};

/** A kubelet that still works gets a new certificate before it is restarted, if possible. */
function order({ seen, observation, request }: StrategyInput): KubeletStrategy[] {
  // Break-glass never applies here. It is listed on request, so that the refusal says why.
  if (!platformOf(observation).credentials.keepsBootstrapKubeconfig)
    return [
      'relinkCertificate',
      'removeAdmin',
      'signWithLocalCa',
      'manualCsr',
      ...(request.breakGlass === true ? (['adminBootstrap', 'adminKubeconfig'] as const) : []),
    ];
  return seen.standing === 'latent'
    ? ['relinkCertificate', 'removeAdmin', 'manualCsr', 'reuseBootstrapToken', 'newBootstrapToken']
    : [
        'approvePendingCsr',
        'relinkCertificate',
        'removeAdmin',
        'reuseBootstrapToken',
        'newBootstrapToken',
        'manualCsr',
        'adminBootstrap',
        'adminKubeconfig',
      ];
}

/**
 * Returns the safest strategy that applies. The search stops at a strategy that cannot be evaluated: missing evidence
 * does not justify a riskier one.
 */
export function chooseStrategy(found: StrategyInput): StrategyChoice {
  const passedOver: StrategyChoice = { failures: [], evidence: [] };
  for (const strategy of order(found)) {
    const failure = rules[strategy](found);
    if (!failure) return { ...passedOver, strategy };
    const fact = `"${kubeletStrategies[strategy].name}" does not apply: ${failure.because}`;
    passedOver.failures.push(failure);
    passedOver.evidence.push({ fact, source: 'strategy selection' });
    if (failure.reason === 'EvidenceIncomplete') break;
  }
  return passedOver;
}

/** The most actionable reasons first. */
const mostUsefulFirst = [
  'EvidenceIncomplete',
  'CannotSignOnNode',
  'TwoMatchingCsrs',
  'SignerDown',
  'PowersMissing',
  'BootstrapSecretMissing',
] as const;

export function mostUsefulReason(all: KubeletPreflightFailure[]): KubeletPreflightFailure | undefined {
  return mostUsefulFirst.flatMap((reason) => all.filter((failure) => failure.reason === reason))[0];
}
