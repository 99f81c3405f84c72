import { type Managed, pauseConfirmation } from '../platform/cluster-api.ts';
import { describeMismatch, supportedPlatforms, type WithInstallation } from '../platform/installation.ts';
import type { Plan } from './plan.ts';
import { createRefusers, type Refusal } from './refusals.ts';
import type { DecisionInput, Runbook } from './runbook.ts';
import type { Verdict } from './verdict.ts';

/** Refusals that precede or override the decision of any runbook. */
export const platformRefusals = {
  UnsupportedPlatform: { handOver: `${supportedPlatforms} Use this platform's own recovery procedures.` },
  WrongPlatform: {
    handOver:
      'Run `cpr setup` for this cluster again, which corrects `platform` in the inventory and the roles. Then restart the worker.',
  },
  ExternalEtcd: { handOver: 'Repair etcd on its own machines, with the tools that installed it.' },
  ManifestUnreadable: {
    handOver:
      'Correct the manifest: it must start the component directly, with its settings as flags. Compare it with another master, or with the copies in /etc/kubernetes/tmp. Then start again.',
  },
  UpgradeUnfinished: {
    handOver:
      'Finish the upgrade on every master (`kubeadm upgrade apply`, then `kubeadm upgrade node`), then try again. If this fault prevents that, repair it manually.',
  },
} satisfies Record<string, Refusal>;

const { refuse } = createRefusers(platformRefusals);

/** The runbook's decision, unless the cluster's installation rules the runbook out. */
export function decideOnPlatform(
  runbook: Pick<Runbook, 'name' | 'decide' | 'needsLocalEtcd' | 'yieldsToUpgrade' | 'ignoresManifests'>,
  input: DecisionInput<WithInstallation & { cluster: string }>,
  digestOf: (plan: Plan) => string,
): Verdict {
  const { observation } = input;
  const { mismatch, externalEtcd, upgrade } = observation.installation ?? {};
  if (mismatch) {
    const reason = mismatch.platformName ? 'WrongPlatform' : 'UnsupportedPlatform';
    return refuse(reason, describeMismatch(observation.cluster, observation, mismatch), mismatch.evidence);
  }
  if (externalEtcd && runbook.needsLocalEtcd)
    return refuse(
      'ExternalEtcd',
      `${runbook.name} does not apply, because etcd does not run on the masters`,
      externalEtcd,
    );
  const decided = withConfirmation(runbook.decide(input as never, digestOf), input.policy, digestOf);
  const verdict = runbook.ignoresManifests ? decided : withManifestCheck(decided, observation);
  // The runbook's own refusal says more: that nothing is broken, or that another runbook is needed.
  if (!upgrade || verdict.kind === 'refuse' || !runbook.yieldsToUpgrade?.(input as never)) return verdict;
  return refuse(
    'UpgradeUnfinished',
    'an upgrade of the control plane is in progress or was interrupted',
    upgrade,
  );
}

/** A plan must not rest on default paths for a master that it changes. */
function withManifestCheck(verdict: Verdict, { installation }: WithInstallation): Verdict {
  if (verdict.kind !== 'proceed') return verdict;
  const error = installation?.manifestErrors?.find(({ node }) =>
    [node, verdict.plan.cluster].includes(verdict.plan.target),
  );
  return error
    ? refuse('ManifestUnreadable', error.fact, [{ fact: error.fact, source: error.source }])
    : verdict;
}

function withConfirmation(
  verdict: Verdict,
  policy: Managed | undefined,
  digestOf: (plan: Plan) => string,
): Verdict {
  if (verdict.kind !== 'proceed' || policy?.managedBy === undefined) return verdict;
  const plan = { ...verdict.plan, residualRisk: [pauseConfirmation, ...verdict.plan.residualRisk] };
  return { ...verdict, plan, digest: digestOf(plan) };
}
