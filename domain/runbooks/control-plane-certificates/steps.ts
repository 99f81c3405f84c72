import type { Step } from '../../run/step.ts';
import { listOf } from '../../text.ts';
import { containersOn, renewalDirectory, type RenewalPlanInput } from './parameters.ts';

export type RenewalStepId = 'backup' | 'renew' | 'renew-kubelets' | 'restart' | 'verify';

type RenewalStep = Step<RenewalPlanInput, RenewalStepId>;

const backUp: RenewalStep = {
  id: 'backup',
  title: 'Back up the certificates',
  text: ({ pins: params }) => ({
    sentence: `Back up the certificates and keys on ${listOf(params.masters.map(({ node }) => node))}; no key leaves its node`,
    changes: {
      what: `${renewalDirectory(params.runId)}/backup`,
      from: 'absent',
      to: 'a copy of each file that this run replaces; mode 0700',
    },
    undo: 'not needed: the copies are kept',
    proof: 'the copies exist',
  }),
  script: 'back-up-certificates.sh',
};

const renew: RenewalStep = {
  id: 'renew',
  title: 'Renew the certificates',
  text: ({ pins: params }) => ({
    sentence: 'Renew the certificates with kubeadm, which needs neither the API nor the internet',
    changes: params.masters
      .filter(({ certificates }) => certificates.length > 0)
      .map(({ node, certificates }) => ({
        what: `on ${node}: ${certificates.join(', ')}`,
        from: 'the current certificates and keys',
        to: 'new ones for one year, with the same names and CAs',
      })),
    undo: 'not needed: the same CAs sign the old and new certificates, so they work together',
    proof: 'each new certificate is valid and has the names of the old one',
  }),
  script: 'renew-certificates.sh',
  advice: () =>
    'Fix the reported error, then retry: masters that are done are left alone. If a master is lost or its files have changed, abort and run `cpr recover` again.',
};

const renewKubelets: RenewalStep = {
  id: 'renew-kubelets',
  title: 'Issue kubelet certificates',
  when: ({ pins: params }) => params.masters.some(({ kubelet }) => kubelet),
  text: ({ pins: params }) => {
    const nodes = params.masters.filter(({ kubelet }) => kubelet).map(({ node }) => node);
    const inTurn = params.mode === 'urgent' ? '' : ', one at a time';
    return {
      sentence: `Issue kubelet certificates on ${listOf(nodes)} from the local CA, and restart each kubelet${inTurn}; running containers are not affected`,
      changes: nodes.map((node) => ({
        what: `on ${node}: kubelet-client-current.pem, and kubelet.conf unless it references that file`,
        from: 'expired, expiring or missing',
        to: `a new certificate for system:node:${node}, which the kubelet rotates`,
      })),
      undo: 'not needed: the old certificate is unusable or about to be',
      proof: 'each kubelet has restarted',
      skipMeans: 'a kubelet without a valid certificate cannot start the control plane',
    };
  },
  script: 'renew-kubelet.sh',
  alsoRuns: ['inspect-certificates.sh'],
};

const restart: RenewalStep = {
  id: 'restart',
  each: ({ pins: params }) => params.masters.map(({ node }) => node),
  title: (_plan, node) => `Restart the control plane on ${node}`,
  text: ({ pins: params }, node) => {
    const condition = params.mode === 'rolling' ? ', once all other masters are healthy' : '';
    return {
      sentence: `Restart the control plane on ${node}${condition}`,
      target: node,
      changes: [
        {
          what: 'the containers of the API server, etcd, the controller manager and the scheduler',
          from: 'started before the renewal, or not running',
          to: 'started with the new certificates; the manifests and etcd data are unchanged',
        },
        ...containersOn(params.masters, node).map((container) => ({
          what: `the container ${container}`,
          from: 'mounts a certificate that this run replaces',
          to: 'started with the new certificate',
        })),
      ],
      undo: 'not needed: the kubelet starts each container again',
      proof: 'all components on this master are healthy',
      skipMeans: `${node} is not verified, and may keep using its old certificates until its components restart`,
    };
  },
  script: 'restart-control-plane.sh',
  alsoRuns: ['inspect-certificates.sh'],
  advice: () =>
    'Check `crictl ps -a` and `journalctl -u kubelet` on the master that the error names, then retry. If this master is lost or has another fault, skip the step, and run `cpr diagnose` afterwards.',
};

/**
 * The API responds and Nodes are Ready long before the controllers work, so neither is enough to verify the renewal.
 */
const verify: RenewalStep = {
  id: 'verify',
  title: 'Verify that the new certificates are in use',
  text: () => ({
    sentence:
      "Verify that the new certificates are in use and that the controllers work, with a master's own admin.conf",
    changes: {
      what: 'an empty ConfigMap in kube-system',
      from: 'absent',
      to: 'created, then deleted by the garbage collector',
    },
    undo: 'not needed: the ConfigMap is deleted within seconds',
    proof:
      'the new certificates are served and the Leases are renewed for the soak time, and a controller acts',
  }),
  script: 'check-renewal.sh',
  alsoRuns: ['read-leases.sh', 'probe-controller.sh'],
  verifies: true,
  advice: () =>
    'Check `crictl ps -a` and the logs of the component that the error names, then retry. An abort keeps the new certificates; run `cpr diagnose` afterwards.',
};

/**
 * All ControlPlaneCertificates steps, in order. Every master gets its certificates before the first restart, because a
 * restarted etcd member cannot connect to peers whose certificates have expired.
 */
export const renewalSteps: readonly RenewalStep[] = [backUp, renew, renewKubelets, restart, verify];
