import { clientFileFault, reusableFiles } from '../../../cluster/kubelet/certificate.ts';
import { inapplicable, type StrategyRule } from './strategy.ts';

/** Strategies that use an existing certificate, so none has to be issued. */
export const certificateStrategies = {
  R1: ({ kubelet, target }) => {
    const kept = reusableFiles(kubelet, target.name);
    if (kept.length === 0)
      return inapplicable('the certificate directory has no valid, accepted certificate for this node');
    return clientFileFault(kubelet) === undefined && kept.some(({ isCurrent }) => isCurrent)
      ? inapplicable('the certificate is already linked')
      : undefined;
  },
  G: ({ seen, kubelet, target }) => {
    if (seen.class !== 'C7') return inapplicable('the kubelet has no admin credential');
    return reusableFiles(kubelet, target.name).some(({ isCurrent }) => isCurrent)
      ? undefined
      : inapplicable('the kubelet has no accepted certificate of its own yet');
  },
} satisfies Record<string, StrategyRule>;
