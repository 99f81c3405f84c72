import { clientFileFault, reusableFiles } from '../../cluster/kubelet/certificate.ts';
import { type RungRule, unfit } from './rung.ts';

/** Strategies that use an existing certificate, so none has to be issued. */
export const certificateRungs = {
  R1: ({ kubelet, target }) => {
    const kept = reusableFiles(kubelet, target.name);
    if (kept.length === 0)
      return unfit('the certificate directory has no valid, accepted certificate for this node');
    return clientFileFault(kubelet) === undefined && kept.some(({ isCurrent }) => isCurrent)
      ? unfit('the certificate is already linked')
      : undefined;
  },
  G: ({ seen, kubelet, target }) => {
    if (seen.class !== 'C7') return unfit('the kubelet has no admin credential');
    return reusableFiles(kubelet, target.name).some(({ isCurrent }) => isCurrent)
      ? undefined
      : unfit('the kubelet has no accepted certificate of its own yet');
  },
} satisfies Record<string, RungRule>;
