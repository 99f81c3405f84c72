import { platformOf } from '../../../platform/index.ts';
import { verificationTitle } from '../../../run/prior-faults.ts';
import { recordsOutcome } from '../../../run/steps/kubelet.ts';
import { listOf } from '../../../text.ts';
import type { KubeletStep } from '../plan/input.ts';
import type { KubeletParameters } from '../plan/parameters.ts';
import { strategyOf } from '../strategies/strategy.ts';

export const verify: KubeletStep = {
  id: 'verify',
  title: ({ pins: params }) => verificationTitle(params),
  text: ({ node, pins: params }) => {
    const andHealthy = params.cannotReport ? '' : ' and stays healthy';
    const etcd = params.etcdWasUnhealthy ? '' : ', etcd';
    return {
      sentence: `${verificationTitle(params)}: ${node} has its own identity again${andHealthy}`,
      proof: params.cannotReport
        ? 'the certificate and kubeconfig are valid, and the kubelet responds, for the soak time'
        : `identity, kubeconfig, Lease, Ready, every mirror pod${etcd} and API server, all stable for the soak time`,
    };
  },
  script: 'observe-kubelet.sh',
  verifies: true,
  advice: ({ target }, errorType) =>
    errorType === 'IdentityMissing'
      ? `The kubelet on ${target} has no valid certificate of its own yet. Check why (journalctl -u kubelet). A retry renews the credential if it has expired, and restarts the kubelet again.`
      : undefined,
};

export const verifyServing: KubeletStep = {
  id: 'verify-serving',
  title: 'Verify that the node is serving',
  text: ({ node, pins: params }) => ({
    sentence: `Verify that the node is serving: ${node} works again, although not yet with its own identity`,
    ...recordsOutcome(params, '`left owing` (follow-up required), once verification passes'),
    proof: 'Lease, Ready, every mirror pod, etcd and API server, all stable for the soak time',
  }),
  script: 'conclude-run.sh',
  verifies: true,
};

export const verifyCredentialsFinalized: KubeletStep = {
  id: 'verify-graduated',
  title: 'Verify that no temporary credentials remain',
  text: ({ node, pins: params }) => ({
    sentence: `Verify that no temporary credentials remain on ${node}, and no admin credentials`,
    ...recordsOutcome(
      params,
      '`healed`, once verification passes; any copy of an expiring token is removed from the backup',
    ),
    proof: `the node passes verification again; ${bootstrapCriterion(params)}no other credential is in the kubelet’s directories or in cpr’s backups`,
  }),
  script: 'conclude-run.sh',
  verifies: true,
};

function bootstrapCriterion(params: KubeletParameters): string {
  if (!platformOf(params).credentials.keepsBootstrapKubeconfig) return '';
  const state = params.bootstrapOwed ? 'needs follow-up and is not checked' : 'is long-lived';
  return `the bootstrap kubeconfig ${state}; `;
}

export const verifyPlatform: KubeletStep = {
  id: 'verify-platform',
  title: 'Verify that the operators are healthy',
  when: ({ pins: params }) => params.platform === true,
  text: ({ node, pins: { unwellBefore } }) => {
    const exceptions = unwellBefore
      ? ` (except ${listOf(unwellBefore)}: already unhealthy before ${node} failed)`
      : '';
    return {
      sentence: `Verify that the operators are healthy after the recovery of ${node}`,
      proof: `guard pods ready, no installer pod unacknowledged, revisions equal, no operator degraded${exceptions}, metal3 available`,
      skipMeans: 'the node has its own identity again, but you must check the operators manually.',
    };
  },
  verifies: true,
};

/** Starts before cluster-admin is installed, so that the credential is tracked even if the run is killed. */
export const watchTemporaryAdmin: KubeletStep = {
  id: 'follow-up',
  title: ({ pins: params }) =>
    strategyOf(params) === 'adminKubeconfig'
      ? 'Start a follow-up to remove cluster-admin'
      : 'Start a follow-up to watch certificate rotation',
  text: ({ node }) => ({
    sentence: `Start a follow-up to remove cluster-admin from ${node} as soon as certificates can be signed`,
    changes: {
      what: `workflow KubeletFollowUp for ${node}`,
      from: 'absent',
      to: 'running, without the cluster lock; it starts a run to finalize the credentials, which needs its own approval, and sends reminders until that is done',
    },
    undo: 'not needed: the workflow only observes and sends reminders',
    proof: 'the workflow is running',
  }),
};

/** Only for a new certificate: the kubelet has not yet shown that it can rotate it. */
export const watchRenewal: KubeletStep = {
  ...watchTemporaryAdmin,
  text: ({ node }) => ({
    sentence: `Start a follow-up to watch certificate rotation on ${node}, until the kubelet has rotated once`,
    changes: {
      what: `workflow KubeletFollowUp for ${node}`,
      from: 'current state',
      to: 'running, without the cluster lock; it checks about once a day, changes nothing, and finishes after the first rotation',
    },
    undo: 'not needed: the workflow is read-only',
    proof: 'the workflow is running',
    skipMeans: 'the first rotation is not monitored: a failure would only show when the certificate expires.',
  }),
};
