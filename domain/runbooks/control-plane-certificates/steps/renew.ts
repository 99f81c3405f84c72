import { listOf } from '../../../text.ts';
import type { RenewalContext, RenewalStep } from '../context.ts';
import { renewalDirectory, type RenewalPlanInput } from '../parameters.ts';

export function inputOf({ plan: { cluster, pins } }: RenewalContext): RenewalPlanInput {
  return { cluster, pins };
}

export const backUp: RenewalStep = {
  id: 'backup',
  title: 'Back up the certificates',
  text: ({ pins }) => ({
    sentence: `Back up the certificates and keys on ${listOf(pins.masters.map(({ node }) => node))}; no key leaves its node`,
    changes: {
      what: `${renewalDirectory(pins.runId)}/backup`,
      from: 'absent',
      to: 'a copy of each file that this run replaces; mode 0700',
    },
    undo: 'not needed: the copies are kept',
    proof: 'the copies exist',
  }),
  script: 'back-up-certificates.sh',
  run: (context) => context.activities.backUpCertificates(inputOf(context)),
};

export const renew: RenewalStep = {
  id: 'renew',
  title: 'Renew the certificates',
  text: ({ pins }) => ({
    sentence: 'Renew the certificates with kubeadm, which needs neither the API nor the internet',
    changes: pins.masters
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
  // Generating eleven RSA keys can take minutes on a small, busy master.
  run: (context) => context.activities.renewWithKubeadm(inputOf(context), { startToCloseTimeout: '4m' }),
  advice: () =>
    'Fix the reported error, then retry: masters that are done are left alone. If a master is lost or its files have changed, abort and run `cpr recover` again.',
};

export const renewKubelets: RenewalStep = {
  id: 'renew-kubelets',
  title: 'Issue kubelet certificates',
  when: ({ pins }) => pins.masters.some(({ kubelet }) => kubelet),
  text: ({ pins }) => {
    const nodes = pins.masters.filter(({ kubelet }) => kubelet).map(({ node }) => node);
    return {
      sentence: `Issue kubelet certificates on ${listOf(nodes)} from the local CA, and restart each kubelet${pins.mode === 'urgent' ? '' : ', one at a time'}; running containers are not affected`,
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
  run: (context) =>
    context.activities.renewKubeletCertificates(inputOf(context), { startToCloseTimeout: '10m' }),
};
