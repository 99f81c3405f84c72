import { defineRunbook } from '../../run/define-runbook.ts';
import { checkApiReachable } from '../../run/preflight/observation.ts';
import { decideCleanup } from './decide.ts';
import { cleanupRefusals } from './refusals.ts';
import { cleanupSteps } from './steps.ts';

/**
 * Cleans up after a terminated run: its temporary override, paused health checks, temporary credential, partially
 * written files and run directory with no recorded outcome. This is not a recovery: unhealthy nodes are left unchanged.
 */
export const cleanup = defineRunbook({
  name: 'Cleanup',
  installation: { ignoresManifests: true },
  command: 'clean',
  title: 'Clean up after a terminated run',
  purpose: 'removes the leftovers of an earlier run',
  refusals: cleanupRefusals,
  healthyRefusal: 'NothingLeft',
  preflight: [checkApiReachable],
  decide: decideCleanup,
  steps: cleanupSteps,
  advice: {
    LeaseForeign:
      'The setting was modified after approval, so it was not overwritten. Find out who changed it, then either revert it manually (see `cpr explain lease`) and retry, or skip this step.',
  },
  summary: ({ target, because, steps }) => ({
    title: `leftovers from terminated runs on ${target}`,
    problem: because,
    plan: 'Revert or remove the leftovers, one per step. Backups are kept.',
    done: describeDone(steps.length - 1),
    impact: 'No nodes or kubelets are restarted.',
    success: 'Done when a recheck finds no leftovers from those runs.',
    afterwards: 'Nothing.',
  }),
  achieved: ({ cluster, target }) => ({
    sentence:
      target === cluster
        ? `All overrides and pauses that terminated runs left on ${target} are reverted.`
        : `Leftovers from terminated runs on ${target} are cleaned up; only their backups remain.`,
  }),
  proposal: {
    healthCheckInput: (input, { leaseWatched }) => ({
      ...input,
      leaseWatched,
      open: [],
    }),
  },
  scope: 'cluster',
});

function describeDone(leftovers: number): string {
  const subject = leftovers === 1 ? 'leftover was' : 'leftovers were';
  return `${leftovers} ${subject} reverted or removed. Backups were kept.`;
}
