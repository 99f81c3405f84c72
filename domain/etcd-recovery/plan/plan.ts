import type { Assessment } from '../../cluster/etcd/assessment/assess.ts';
import { toleranceOf } from '../../cluster/etcd/assessment/quorum.ts';
import { snapshotDirectory } from '../../cluster/etcd/names.ts';
import { isUnreadRelease } from '../../cluster/etcd/operator-kind.ts';
import { quarantineDirectory, vendorRestoreWarning } from '../../cluster/etcd/quarantine.ts';
import { valueOf } from '../../cluster/reading.ts';
import { planSteps } from '../../run/step.ts';
import type { EtcdObjection } from '../refusals.ts';
import { etcdSteps } from '../steps/index.ts';
import { pinsFor, type PlanInput } from './pinning.ts';
import type { EtcdPins, EtcdPlan } from './pins.ts';
import type { Strategy } from './strategy.ts';

export function planEtcdRecovery(input: PlanInput): EtcdPlan | EtcdObjection {
  const pins = pinsFor(input);
  if ('reason' in pins) return pins;
  const { fault, assessment } = input;
  return {
    runbook: 'EtcdRecovery',
    cluster: assessment.observation.cluster,
    target: fault.node,
    because: `${fault.sentence}. ${strategyWords(pins)}`,
    steps: planSteps(etcdSteps, { ...input, pins }, fault.node),
    proof: proofFor(pins),
    residualRisk: residualRisk(pins, assessment),
    pins,
  };
}

function strategyWords({ strategy, target }: EtcdPins): string {
  return strategy === 'replace' && target.member === undefined
    ? 'So nothing is removed: the operator is brought to add a new one.'
    : strategies[strategy];
}

const strategies: Record<Strategy, string> = {
  replace: 'It is removed, and the operator adds a new one in its place.',
  'in-place':
    'It keeps its identity and its data and is told its new address, as this cluster’s policy asks for; the platform’s vendor does not document this.',
  rewrite: 'Its data is sound, so the member stays, and the operator writes its files anew.',
};

function proofFor({ target, survivors, certificates, strategy }: EtcdPins): string[] {
  const voters = survivors.length + 1;
  return [
    `${voters} voters and nobody else, one of them at ${target.addresses.join(' or ')}, each healthy as every other reaches it`,
    ...(strategy === 'replace' && target.member ? [`member ${target.member.id} is listed by nobody`] : []),
    'one leader, one term, a small gap between the members, no alarm',
    'the same hash of the data on every member at one revision',
    `certificates for ${target.addresses.join(', ')}, in the secrets${certificates.cure === 'none' ? '' : ', renewed,'} and inside etcd-all-certs`,
    'the operator’s conditions settled and every node at its newest revision',
    'unsupportedConfigOverrides exactly as it was before',
  ];
}

function residualRisk(pins: EtcdPins, { survey, observation }: Assessment): string[] {
  const { target, executor, runId, cause, strategy } = pins;
  const quarantine = quarantineDirectory(pins, target.node);
  const voters = observation.masters.length;
  const left = strategy === 'replace' ? voters - 1 : voters;
  const tolerance = toleranceOf(left, voters - 1);
  const versions = survey.survivors.flatMap(({ master }) => valueOf(master.view.status)?.version ?? []);
  return [
    tolerance === 0
      ? `Until ${target.node} is a healthy voter again, one more failure is an outage.`
      : `Until ${target.node} is a healthy voter again, ${tolerance} more may fail.`,
    `The snapshot in ${snapshotDirectory(runId)} on ${executor.node} holds every Secret of the cluster and stays there until a person deletes it; its encrypted copy stays as long as the inventory says.`,
    ...(cause === 'data-corrupt'
      ? [
          `The old data stays in ${quarantine} on ${target.node} until a person deletes it.${vendorRestoreWarning(quarantine)}`,
        ]
      : []),
    whyUnknown(pins),
    ...releaseRisks(valueOf(observation.version)?.version ?? ''),
    ...versionRisks([...new Set(versions)], strategy === 'replace'),
  ];
}

function whyUnknown({ cause, target: { node } }: EtcdPins): string {
  return cause === 'address-changed'
    ? `Why the address of ${node} changed is not known to this run; load balancers, DNS and firewalls that name the old one are not touched.`
    : `What brought ${node} into this state is not known to this run: find out, or it happens again.`;
}

function releaseRisks(release: string): string[] {
  if (!isUnreadRelease(release)) return [];
  return [
    `Release ${release} is newer than any whose etcd operator is known: it is expected to do what that of 5.1 does.`,
  ];
}

/** Bugs of etcd itself that matter after a replacement. */
function versionRisks(versions: string[], replaces: boolean): string[] {
  return versions.flatMap((version) => {
    const [major = 0, minor = 0, patch = 0] = version.split('.').map(Number);
    if (major !== 3 || minor !== 5) return [];
    const risks: string[] = [];
    if (patch <= 2)
      risks.push(`etcd ${version} can lose writes in a crash under load (fixed in 3.5.3): compare the data.`);
    if (replaces && patch < 20)
      risks.push(
        `etcd ${version} keeps promotions where 3.6 does not look: go to 3.5.20 or later before any upgrade to 3.6.`,
      );
    if (replaces && patch < 26)
      risks.push(
        `etcd ${version} may bring removed members back in an upgrade to 3.6: go to 3.5.26 or later first.`,
      );
    return risks;
  });
}
