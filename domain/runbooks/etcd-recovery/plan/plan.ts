import type { Assessment } from '../../../cluster/etcd/assessment/assess.ts';
import type { FaultKind } from '../../../cluster/etcd/assessment/fault.ts';
import { etcdScripts, snapshotDirectory } from '../../../cluster/etcd/names.ts';
import { isUnreviewedRelease } from '../../../cluster/etcd/operator/kind.ts';
import { quarantineDirectory, vendorRestoreWarning } from '../../../cluster/etcd/quarantine.ts';
import { valueOf } from '../../../cluster/reading.ts';
import { toleranceOf } from '../../../cluster/topology.ts';
import type { EtcdPreflightFailure } from '../../../run/etcd/refusals.ts';
import { planSteps } from '../../../run/step.ts';
import { listOf } from '../../../text.ts';
import { recoveryOn } from '../platforms.ts';
import { etcdSteps } from '../steps.ts';
import { parametersFor, type PlanInput } from './build-parameters.ts';
import type { EtcdParameters, EtcdPlan } from './parameters.ts';

export function planEtcdRecovery(input: PlanInput): EtcdPlan | EtcdPreflightFailure {
  const params = parametersFor(input);
  if ('reason' in params) return params;
  const { fault, assessment } = input;
  return {
    runbook: 'EtcdRecovery',
    cluster: assessment.observation.cluster,
    target: fault.node,
    because: `${fault.sentence}. ${recoveryOn(params).describe(params).because}`,
    steps: planSteps(etcdSteps, { ...input, pins: params }, fault.node),
    proof: successCriteriaFor(params),
    residualRisk: residualRiskOf(params, assessment),
    pins: params,
  };
}

function successCriteriaFor(params: EtcdParameters): string[] {
  const { target, survivors, strategy } = params;
  const voters = survivors.length + 1;
  return [
    `${voters} voters and no other members, one of them at ${target.addresses.join(' or ')}, each healthy and reachable from all the others`,
    ...(strategy === 'replace' && target.member
      ? [`member ${target.member.id} is not in any member list`]
      : []),
    'one leader, one term, little replication lag, and no alarms',
    'the same data hash on every member at the same revision',
    ...recoveryOn(params).successCriteria(params),
  ];
}

function residualRiskOf(
  params: EtcdParameters,
  { clusterView, observation, deferred }: Assessment,
): string[] {
  const { target, executor, runId, strategy } = params;
  const quarantine = quarantineDirectory(params, target.node);
  const voters = observation.masters.length - deferred.length;
  const left = strategy === 'replace' ? voters - 1 : voters;
  const tolerance = toleranceOf(left, voters - 1);
  const versions = clusterView.survivors.flatMap(({ master }) => valueOf(master.view.status)?.version ?? []);
  return [
    tolerance === 0
      ? `Until ${target.node} is a healthy voter again, one more failure causes an outage.`
      : `Until ${target.node} is a healthy voter again, ${tolerance} more can fail.`,
    ...(deferred.length > 0
      ? [`Until later runs add ${listOf(deferred)}, etcd has only ${voters} voters.`]
      : []),
    `The snapshot in ${snapshotDirectory(runId)} on ${executor.node} contains every Secret in the cluster and remains until you delete it. Its encrypted copy follows the retention setting in the inventory.`,
    ...(etcdScripts.quarantine in params.scripts
      ? [
          `The old data stays in ${quarantine} on ${target.node} until you delete it.${vendorRestoreWarning(quarantine, params)}`,
        ]
      : []),
    rootCauseRisk(params),
    ...releaseRisks(valueOf(observation.version)?.version ?? ''),
    ...versionRisks([...new Set(versions)], strategy === 'replace'),
  ];
}

function rootCauseRisk({ cause, target: { node } }: EtcdParameters): string {
  return cause === 'address-changed'
    ? `This run does not determine why the address of ${node} changed, and does not update load balancers, DNS or firewalls that use the old address.`
    : `This run does not determine the root cause on ${node}. Investigate it, or the fault will recur.`;
}

function releaseRisks(release: string): string[] {
  if (!isUnreviewedRelease(release)) return [];
  return [
    `Release ${release} is newer than any known release. Its etcd operator is assumed to behave as in 5.1.`,
  ];
}

/** etcd bugs that matter after a replacement. */
function versionRisks(versions: string[], replaces: boolean): string[] {
  return versions.flatMap((version) => {
    const [major = 0, minor = 0, patch = 0] = version.split('.').map(Number);
    if (major !== 3 || minor !== 5) return [];
    const risks: string[] = [];
    if (patch <= 2)
      risks.push(`etcd ${version} can lose writes in a crash under load (fixed in 3.5.3): compare the data.`);
    if (replaces && patch < 20)
      risks.push(
        `etcd ${version} stores learner promotions where 3.6 does not read them: upgrade to 3.5.20 or later before any upgrade to 3.6.`,
      );
    if (replaces && patch < 26)
      risks.push(
        `etcd ${version} may bring removed members back in an upgrade to 3.6: upgrade to 3.5.26 or later first.`,
      );
    return risks;
  });
}

export function summaryOfEtcdPlan({ target, because, steps, residualRisk, pins: params }: EtcdPlan) {
  const { cause } = params;
  const { plan, done } = recoveryOn(params).describe(params);
  const rolls = steps.some(({ id }) => id === 'await-rollout');
  return {
    title: `etcd on ${target} ${faults[cause]}`,
    // Drops the last sentence, which describes the plan.
    problem: because.replace(/(?<=\.) [^.]*\.$/, ''),
    plan,
    done,
    impact: [
      ...residualRisk.filter((risk) => risk.startsWith('Until ')),
      ...(rolls ? ['The operator restarts etcd on the masters, one at a time.'] : []),
    ].join(' '),
    success: `Recovered when all ${params.survivors.length + 1} members are healthy and have the same data.`,
    afterwards:
      cause === 'address-changed'
        ? 'Find out why the address changed, and what still uses the old address.'
        : 'Find the root cause of the member failure, or it will recur.',
  };
}

const faults: Record<FaultKind, string> = {
  'address-changed': 'had an old address',
  'data-lost': 'lost its data',
  'data-corrupt': 'had corrupt data',
  certificate: 'had unusable certificates',
  manifest: 'had an unusable manifest',
  'not-rejoined': 'had not rejoined the cluster',
};
