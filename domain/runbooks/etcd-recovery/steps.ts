import {
  allCertsSecret,
  certificateSecrets,
  etcdNamespace,
  etcdScripts,
  overrideKey,
  signerTrigger,
} from '../../cluster/etcd/names.ts';
import { dataDirectory, quarantineDirectory } from '../../cluster/etcd/quarantine.ts';
import { platformOf } from '../../platform/index.ts';
import { survivorsIn } from '../../run/etcd/parameters.ts';
import type { Step } from '../../run/step.ts';
import { pausingSteps } from '../../run/steps/remediators.ts';
import { copyOffNode, snapshot } from '../../run/steps/snapshot.ts';
import type { PlanInput } from './plan/build-parameters.ts';
import type { EtcdParameters } from './plan/parameters.ts';
import { needsOverride, needsQuarantine, needsUpdate } from './plan/strategy.ts';
import { recoveryOn } from './platforms.ts';

export type EtcdStepId =
  | 'snapshot'
  | 'copy-off-node'
  | 'pause-remediators'
  | 'quarantine'
  | 'renew-certificates'
  | 'remove-member'
  | 'add-member'
  | 'update-member'
  | 'override-lease'
  | 'await-rollout'
  | 'await-voter'
  | 'verify'
  | 'resume-remediators';

export interface EtcdPlanInput extends PlanInput {
  pins: EtcdParameters;
}

type EtcdStep = Step<EtcdPlanInput, EtcdStepId>;

const quarantine: EtcdStep = {
  id: 'quarantine',
  title: ({ target }) => `Stop etcd on ${target} and quarantine its data`,
  when: ({ fault, state, pins: params }) => needsQuarantine(fault, state, params),
  text: ({ pins: params }) => {
    const { target } = params;
    return {
      sentence: `Stop etcd on ${target.node} and quarantine its data, which etcd cannot use`,
      changes: [
        {
          what: `${dataDirectory(params, target.node)}/member on ${target.node}`,
          from: 'data that etcd cannot use',
          to: `moved to ${quarantineDirectory(params, target.node)}, on the same file system, after its containers have stopped`,
        },
        {
          what: `${platformOf(params).layout.etcdManifest} on ${target.node}`,
          from: 'in place',
          to: recoveryOn(params).quarantine.manifest,
        },
      ],
      undo: `the data is restored only while the member is still listed, never after its removal; the manifest is ${recoveryOn(params).quarantine.undo}`,
      proof: `the data is in quarantine, and ${recoveryOn(params).quarantine.proof}`,
    };
  },
  script: etcdScripts.quarantine,
  alsoRuns: [etcdScripts.restore],
  advice: memberUnchangedAdvice,
};

function memberUnchangedAdvice(): string {
  return 'This step has not changed the member unless the error says so. Fix the reported error, then retry: the step first queries every surviving member again. Aborting rolls everything back, as long as the member has not been removed.';
}

const removeMember: EtcdStep = {
  id: 'remove-member',
  title: ({ target }) => `Remove the old member of ${target}`,
  when: ({ fault, pins: { strategy } }) => strategy === 'replace' && fault.member !== undefined,
  text: ({ pins: params }) => {
    const { target, executor, clusterId } = params;
    const { id = '', peerUrls = [] } = target.member ?? {};
    return {
      sentence: `Remove the old member ${id} of ${target.node} through ${executor.node}`,
      changes: {
        what: `member ${id} of cluster ${clusterId}, peer URL ${peerUrls.join(', ')}`,
        from: `listed by ${survivorsIn(params, ', ')}, unreachable from all of them`,
        to: 'removed; its ID is never reused',
      },
      risk: 'irreversible',
      pointOfNoReturn: true,
      proof: `${survivorsIn(params, ' and ')} no longer list the member`,
    };
  },
  script: etcdScripts.changeMember,
  advice: memberUnchangedAdvice,
};

const addMember: EtcdStep = {
  id: 'add-member',
  title: ({ target }) => `Add a new member on ${target}`,
  when: ({ pins: params }) => recoveryOn(params).joinStep === addMember.id,
  text: ({ pins: params }) => {
    const { target, executor, clusterId } = params;
    return {
      sentence: `Add a new member on ${target.node} as a learner through ${executor.node}, start it, and promote it once it has caught up`,
      changes: [
        {
          what: `member at ${target.newPeerUrl} of cluster ${clusterId}`,
          from: 'absent',
          to: 'a learner, then a voter',
        },
        {
          what: `${platformOf(params).layout.etcdManifest} on ${target.node}`,
          from: 'removed',
          to: 'in place, with the current members in --initial-cluster and --initial-cluster-state=existing',
        },
        {
          what: `the API server and the kubelet on ${target.node}`,
          from: 'without etcd',
          to: 'restarted',
        },
      ],
      risk: 'irreversible',
      ...(target.member ? {} : { pointOfNoReturn: true }),
      proof: `${executor.node} lists the member as a voter`,
    };
  },
  script: etcdScripts.join,
  alsoRuns: [etcdScripts.addLearner],
  advice: ({ target }) =>
    `The other members keep quorum, because a learner does not vote. Check that ${target} is up and why etcd does not start there (\`cpr diagnose\` shows its last error), then retry.`,
};

const updateMember: EtcdStep = {
  id: 'update-member',
  title: "Update the member's peer URL",
  when: ({ fault, pins: { strategy } }) => strategy === 'in-place' && needsUpdate(fault),
  text: ({ pins: params }) => {
    const { target, executor, clusterId } = params;
    const { id = '', peerUrls = [] } = target.member ?? {};
    return {
      sentence: `Update the member's peer URL (member ${id}) through ${executor.node}`,
      changes: {
        what: `peer URL of member ${id} of cluster ${clusterId}`,
        from: peerUrls.join(', '),
        to: target.newPeerUrl ?? '',
      },
      undo: `set the peer URL back to ${peerUrls.join(', ')}`,
      proof: `${survivorsIn(params, ' and ')} list the member with the new peer URL`,
    };
  },
  script: etcdScripts.changeMember,
  advice: memberUnchangedAdvice,
};

function renews({ pins: { certificates } }: EtcdPlanInput): boolean {
  return certificates.cure === 'delete-secrets' || certificates.cure === 'drop-from-all-certs';
}

function overrides({ fault, assessment: { rollOut } }: EtcdPlanInput): boolean {
  return rollOut !== undefined && needsOverride(fault, rollOut);
}

const renewCertificates: EtcdStep = {
  id: 'renew-certificates',
  title: ({ target }) => `Renew the certificates of ${target}`,
  when: renews,
  text: ({ pins: { target, certificates } }) => ({
    sentence: `Renew the certificates of ${target.node} through the operator`,
    changes:
      certificates.cure === 'delete-secrets'
        ? certificates.secrets.map((name) => ({
            what: `secret ${etcdNamespace}/${name}`,
            from: `not valid for ${target.addresses.join(', ')}, or expired`,
            to: 'deleted, then recreated by the operator',
          }))
        : [
            {
              what: `secret ${etcdNamespace}/${allCertsSecret}, key ${signerTrigger(target.node)}`,
              from: 'present',
              to: `removed, so that the operator reissues ${certificates.secrets.join(', ')}`,
            },
          ],
    undo: 'not needed: a certificate for the node’s real address is harmless',
    proof: `${certificateSecrets(target.node).join(', ')} and their copies in ${allCertsSecret} cover ${target.addresses.join(', ')}`,
    skipMeans: `the member on ${target.node} is rejected by its peers until its certificates are renewed some other way`,
  }),
};

/** Irreversible: the override is reverted, but the rollout that it allows cannot be. */
const disableQuorumGuard: EtcdStep = {
  id: 'override-lease',
  title: 'Temporarily disable the quorum guard',
  when: overrides,
  text: ({ pins: { operator, cause } }) => {
    const certificates = operator === 'all-gated' ? ' and the certificates are renewed' : '';
    return {
      sentence: 'Temporarily disable the quorum guard until the operator has created a new revision',
      changes: [
        {
          what: `etcds/cluster, key ${overrideKey} in unsupportedConfigOverrides`,
          from: 'current value; other keys are not changed',
          to: `true while the quorum guard is reported as active, until a new revision exists${certificates}; then exactly as before`,
        },
        {
          what: 'etcds/cluster, forceRedeploymentReason',
          from: 'current value',
          to:
            cause === 'address-changed'
              ? 'unchanged, unless the operator does not create a revision on its own'
              : 'a new reason, because nothing else would trigger a revision',
        },
      ],
      risk: 'irreversible',
      undo: 'the key is reverted to its previous value; a watchdog does this at the deadline even if this run cannot',
      proof: 'a newer revision exists, and unsupportedConfigOverrides is as it was before',
    };
  },
};

const awaitRollout: EtcdStep = {
  id: 'await-rollout',
  title: ({ target }) => `Wait for the new revision on ${target}`,
  when: (found) => overrides(found) || renews(found) || found.assessment.rollOut?.state === 'moving',
  text: ({ pins: { target } }) => ({
    sentence: `Wait for the new revision to roll out to ${target.node}`,
    proof: `the etcd pod on ${target.node} is at the latest revision and uses ${target.addresses.join(' or ')}`,
    skipMeans: 'the run continues and waits for the member itself, which is a stronger check',
  }),
  verifies: true,
  advice: ({ target }) =>
    `Check the operator’s installer pods (oc get pods -n openshift-etcd -l app=installer -o wide) to find out why ${target} is not getting the new revision. Then retry to keep waiting.`,
};

const awaitVoter: EtcdStep = {
  id: 'await-voter',
  when: ({ pins: params }) => recoveryOn(params).joinStep === awaitVoter.id,
  title: ({ target, pins: params }) =>
    params.strategy === 'replace'
      ? `Wait for the new member on ${target}`
      : `Wait for the member on ${target}`,
  text: ({ pins: { target, strategy } }) => ({
    sentence:
      strategy === 'replace'
        ? `Wait for the new member on ${target.node} to be added and promoted to a voter by the operator`
        : `Wait for the member on ${target.node} to become healthy`,
    proof: `a voter at ${target.addresses.join(' or ')} that every surviving member can reach`,
  }),
  verifies: true,
  advice: ({ target, pins: params }) =>
    `Find out why etcd on ${target} is not being added or does not start: check its log on the node, the operator’s log, and whether its Machine and certificates have ${params.target.addresses.join(' or ')}. Then retry to keep waiting.`,
};

const verify: EtcdStep = {
  id: 'verify',
  title: 'Verify that all members are healthy',
  text: () => ({
    sentence: 'Verify that all members are healthy, have the same data, and stay that way',
    proof: 'all of the plan’s success criteria hold for the soak time',
  }),
  verifies: true,
};

const { pauseRemediators, resumeRemediators } = pausingSteps<EtcdPlanInput>({
  paused: 'paused by this run',
  pause: () => ({
    sentence: 'Pause health checks that might replace or reboot a master during the recovery',
    undo: 'resume only these health checks',
    proof: 'each health check is paused',
  }),
  resume: () => ({
    sentence: 'Resume health checks that this run paused',
    undo: 'not needed: they were active before',
    proof: 'no health check is still paused by this run',
    skipMeans: 'the health checks stay paused until you resume them',
  }),
});

/** The steps in order. Reversible steps come before irreversible ones. */
export const etcdSteps: readonly EtcdStep[] = [
  snapshot,
  copyOffNode,
  pauseRemediators,
  quarantine,
  renewCertificates,
  removeMember,
  addMember,
  updateMember,
  disableQuorumGuard,
  awaitRollout,
  awaitVoter,
  verify,
  resumeRemediators,
];
