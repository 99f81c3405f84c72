import { needsRelinkedKubeconfig } from '../../../cluster/kubelet/certificate.ts';
import { backupDirectory, pathsOf } from '../../../cluster/kubelet/names.ts';
import { runRefOf } from '../../../run/activities.ts';
import type { Change } from '../../../run/plan.ts';
import { type KubeletStep, requiredParameter } from '../context.ts';
import type { KubeletPlanInput } from '../plan/input.ts';
import { describeBootstrap } from './bootstrap.ts';
import { describeCertificate } from './restart.ts';

/**
 * The point of no return, with the checks of a restart: a kubelet without a certificate exits every ten seconds, so it
 * starts by itself as soon as it has one.
 */
export const signCertificate: KubeletStep = {
  id: 'sign-certificate',
  title: 'Sign a certificate for the kubelet',
  text: (input) => {
    const { node, kubelet, pins } = input;
    const { issuer } = requiredParameter(pins.signing);
    return {
      sentence: `Sign a certificate for the kubelet on ${node} with the cluster CA there; no key leaves the node`,
      changes: [
        {
          what: pathsOf(kubelet).clientCertificate,
          from: describeCertificate(kubelet.clientCertificate),
          to: `a symlink to a new key and certificate for O=system:nodes, CN=${pins.csr.commonName}, signed by ${issuer.path} (SHA-256 ${issuer.sha256}); any existing file is moved to ${backupDirectory(pins.runId)}`,
        },
        ...kubeconfigChange(input),
      ],
      risk: 'irreversible',
      proof: `before it is installed, ${pins.server} authenticates the certificate as the node; if that server is waiting for this kubelet to start it, the certificate is verified with its CA`,
      pointOfNoReturn: true,
    };
  },
  script: 'issue-kubelet-certificate.sh',
  run: async (context) => {
    const { signing, wasDown } = context.plan.pins;
    await context.recheckAfterPause(() => context.verifyOtherMasters());
    const { issuedAt, ...report } = await context.pastPointOfNoReturn(() =>
      context.activities.signKubeletCertificate({ ...runRefOf(context.plan), ...requiredParameter(signing) }),
    );
    // A kubelet that starts before the next step posts its pods' status, and need not post it again afterwards.
    if (wasDown) context.memory.since ??= issuedAt;
    return report;
  },
};

function kubeconfigChange({ kubelet, pins }: KubeletPlanInput): Change[] {
  if (!needsRelinkedKubeconfig({ kubelet, observation: pins })) return [];
  const { kubeconfig, clientCertificate } = pathsOf(kubelet);
  return [
    {
      what: kubeconfig,
      from: describeBootstrap(requiredParameter(pins.signing).kubeconfigSha256),
      to: `references ${clientCertificate}, server ${pins.server}, CA SHA-256 ${pins.caSha256}`,
    },
  ];
}
