import {
  allCertsSecret,
  archiveDirectories,
  certificateSecrets,
  etcdNamespace,
  overrideKey,
  signerTrigger,
} from '../../../cluster/etcd/names.ts';
import { deletionHint } from '../../../run/steps/snapshot.ts';
import type { EtcdPlanInput, EtcdStep } from '../context.ts';
import { needsOverride } from '../plan/strategy.ts';
import { recoveryOn } from '../platforms.ts';

/**
 * Masters get a revision one at a time. Each waits 30 s for its installer, up to a minute for connections on the etcd
 * ports to close, and then for etcd. Five masters take 15 minutes, and a promotion adds two more revisions.
 */
const rolloutMs = 20 * 60_000;
const settleMs = 40 * 60_000;

function renews({ pins: { certificates } }: EtcdPlanInput): boolean {
  return certificates.cure === 'delete-secrets' || certificates.cure === 'drop-from-all-certs';
}

function overrides({ fault, assessment: { rollOut } }: EtcdPlanInput): boolean {
  return rollOut !== undefined && needsOverride(fault, rollOut);
}

export const renewCertificates: EtcdStep = {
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
  run: ({ plan: { cluster, pins }, activities }) => activities.renewCertificates({ cluster, pins }),
};

/** Irreversible: the override is reverted, but the rollout that it allows cannot be. */
export const disableQuorumGuard: EtcdStep = {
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
  run: async (context) => {
    const { strategy, target } = context.plan.pins;
    // A removal or an address change has just run this recheck.
    if (strategy === 'rewrite' || !target.member) await context.recheck();
    return await context.bringRevision();
  },
  rollback: (context) => context.verifyQuorumGuardRestored(),
  alwaysRollBack: true,
};

export const awaitRollout: EtcdStep = {
  id: 'await-rollout',
  title: ({ target }) => `Wait for the new revision on ${target}`,
  when: (found) => overrides(found) || renews(found) || found.assessment.rollOut?.state === 'moving',
  text: ({ pins: { target } }) => ({
    sentence: `Wait for the new revision to roll out to ${target.node}`,
    proof: `the etcd pod on ${target.node} is at the latest revision and uses ${target.addresses.join(' or ')}`,
    skipMeans: 'the run continues and waits for the member itself, which is a stronger check',
  }),
  verifies: true,
  run: (context) => context.waitForGoal('rolled-out', rolloutMs),
  advice: ({ target }) =>
    `Check the operator’s installer pods (oc get pods -n openshift-etcd -l app=installer -o wide) to find out why ${target} is not getting the new revision. Then retry to keep waiting.`,
};

export const awaitVoter: EtcdStep = {
  id: 'await-voter',
  when: ({ pins }) => recoveryOn(pins).joinStep === awaitVoter.id,
  title: ({ target, pins }) =>
    pins.strategy === 'replace' ? `Wait for the new member on ${target}` : `Wait for the member on ${target}`,
  text: ({ pins: { target, strategy } }) => ({
    sentence:
      strategy === 'replace'
        ? `Wait for the new member on ${target.node} to be added and promoted to a voter by the operator`
        : `Wait for the member on ${target.node} to become healthy`,
    proof: `a voter at ${target.addresses.join(' or ')} that every surviving member can reach`,
  }),
  verifies: true,
  run: (context) => {
    const { strategy, cause, target } = context.plan.pins;
    // The pod archives remaining data when its new member is added. Lost data is gone; corrupt data is quarantined.
    if (strategy === 'replace' && (cause === 'address-changed' || cause === 'not-rejoined'))
      context.keep(
        'archive',
        `${archiveDirectories} on ${target.node}: the removed member's data, archived by the etcd pod. It contains every Secret in the cluster. ${deletionHint(target.node, archiveDirectories)}`,
      );
    return context.waitForGoal('voter', rolloutMs);
  },
  advice: ({ target, pins }) =>
    `Find out why etcd on ${target} is not being added or does not start: check its log on the node, the operator’s log, and whether its Machine and certificates have ${pins.target.addresses.join(' or ')}. Then retry to keep waiting.`,
};

export const verify: EtcdStep = {
  id: 'verify',
  title: 'Verify that all members are healthy',
  text: () => ({
    sentence: 'Verify that all members are healthy, have the same data, and stay that way',
    proof: 'all of the plan’s success criteria hold for the soak time',
  }),
  verifies: true,
  run: (context) => context.waitForGoal('recovered', settleMs),
};
