import {
  clientFileFault,
  needsRelinkedKubeconfig,
  reusableFiles,
} from '../../../cluster/kubelet/certificate.ts';
import { pathsOf } from '../../../cluster/kubelet/names.ts';
import { preflightFailure } from '../../../run/refusals.ts';
import type { KubeletPreflightFailure } from '../refusals.ts';
import { inapplicable, type StrategyInput, type StrategyRule } from './strategy.ts';

/** Strategies that need no CSR: they use an existing certificate, or sign one on the node. */
export const certificateStrategies = {
  relinkCertificate: (input) => {
    const { kubelet, target } = input;
    const kept = reusableFiles(kubelet, target.name);
    if (kept.length === 0)
      return inapplicable('the certificate directory has no valid, accepted certificate for this node');
    return clientFileFault(input) === undefined && kept.some(({ isCurrent }) => isCurrent)
      ? inapplicable('the certificate is already linked')
      : checkKubeconfigLinked(input);
  },
  removeAdmin: (input) => {
    const { seen, kubelet, target } = input;
    if (seen.class !== 'wrongIdentity') return inapplicable('the kubelet has no admin credential');
    return reusableFiles(kubelet, target.name).some(({ isCurrent }) => isCurrent)
      ? checkKubeconfigLinked(input)
      : inapplicable('the kubelet has no accepted certificate of its own yet');
  },
  signWithLocalCa: ({ kubelet: { issuer }, target }) => {
    if (!issuer)
      return preflightFailure('EvidenceIncomplete', `could not inspect the cluster CA on ${target.name}`, []);
    if (issuer.state === 'usable') return undefined;
    return preflightFailure(
      'CannotSignOnNode',
      `${target.name} cannot sign a certificate: ${issuer.fault}`,
      [],
    );
  },
} satisfies Record<string, StrategyRule>;

/** For strategies that change only the certificate file. */
export function checkKubeconfigLinked(input: StrategyInput): KubeletPreflightFailure | undefined {
  const { kubeconfig, clientCertificate } = pathsOf(input.kubelet);
  return needsRelinkedKubeconfig(input)
    ? inapplicable(`${kubeconfig} does not reference ${clientCertificate}`)
    : undefined;
}
