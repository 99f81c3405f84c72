import { platformNames } from '../../platform/platform.ts';
import { replaceCommand } from '../../run/choices/replace.ts';
import { defineRunbook } from '../../run/define-runbook.ts';
import type { PlanResult } from '../../run/runbook.ts';
import { listOf } from '../../text.ts';
import { decideReplacement } from './decide.ts';
import type { ReplacementPlan } from './parameters.ts';
import { replacementOn } from './platforms.ts';
import { replacementRefusals } from './refusals.ts';
import { resumeRemediators } from './steps.ts';

const allSteps = platformNames.flatMap((platformName) => replacementOn({ platformName }).steps);

/** Replaces a master that is gone for good, while the others have quorum. */
export const masterReplacement = defineRunbook({
  name: 'MasterReplacement',
  title: 'Replace a master',
  purpose: "removes a lost master's etcd member, and adds a new machine in its place",
  refusals: replacementRefusals,
  healthyRefusal: 'NoMasterLost',
  decide: decideReplacement,
  installation: { needsLocalEtcd: true },
  steps: [...new Set(allSteps.filter((step) => step !== resumeRemediators)), resumeRemediators],
  detailActivity: 'inspectReplacement',
  proposal: { healthCheckInput: ({ closer, ...input }) => ({ ...input, observation: closer }) },
  summary: ({ target, because, pins: params }) => ({
    title: `${target} was lost`,
    problem: because,
    success: 'Recovered when the new master is Ready, and its etcd member is a healthy voter.',
    ...params.summary,
  }),
  achieved,
  scope: 'cluster',
});

function achieved({ cluster, target, pins: { remaining, summary } }: ReplacementPlan): PlanResult {
  const sentence = `${target} was replaced.`;
  const [next] = remaining;
  if (next === undefined) return { sentence, handOver: summary.afterwards };
  return {
    sentence,
    serving: true,
    owed: { what: `A replacement for ${listOf(remaining)}`, keptBy: 'the health check', isNextRun: true },
    handOver: `Replace ${next} next: \`${replaceCommand(cluster, next)}\`. ${summary.afterwards}`,
  };
}
