import { perPlatform } from '../../platform/index.ts';
import type { Refuse } from '../../run/verdict.ts';
import { planJoin } from './kubeadm/plan.ts';
import { joinSteps } from './kubeadm/steps.ts';
import type { Membership } from './membership.ts';
import type { ReplacementDecision } from './observation.ts';
import { planProvisioning } from './openshift/plan.ts';
import { provisionSteps } from './openshift/steps.ts';
import type { ReplacementParameters } from './parameters.ts';
import type { ReplacementStep } from './steps.ts';

/** How a platform gets its new master. */
interface PlatformReplacement {
  /** Runs the platform's preflight checks, and adds its parameters. */
  plan: (
    input: ReplacementDecision,
    common: Omit<ReplacementParameters, 'summary'>,
    membership: Membership,
  ) => ReplacementParameters | Refuse;
  steps: readonly ReplacementStep[];
}

export const replacementOn = perPlatform<PlatformReplacement>({
  // A platform's steps run only with the parameters from its own `plan`.
  kubeadm: { plan: planJoin, steps: joinSteps as unknown as ReplacementStep[] },
  openshift: { plan: planProvisioning, steps: provisionSteps as unknown as ReplacementStep[] },
});
