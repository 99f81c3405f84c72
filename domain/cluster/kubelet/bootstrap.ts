import { platformOf } from '../../platform/index.ts';
import type { OnPlatform } from '../../platform/platform.ts';
import type { BootstrapFile, KubeletEvidence } from '../observation.ts';
import { bootstrapRequester } from './names.ts';

/** The bootstrap credential's subject: from the token or, on newer installations, from the client certificate. */
export function bootstrapOwner({ file, tokenSubject }: BootstrapFile): string | undefined {
  return tokenSubject ?? (file.state === 'present' ? file.embeddedCommonName : undefined);
}

/** Minimum remaining validity of a long-lived client certificate. Some old installations use one-day certificates. */
const durableForMs = 90 * 86_400_000;

/** Whether the credential outlives this incident. Does not check that the API server accepts it. */
export function isLongLived({
  bootstrap,
  nodeTime,
}: Pick<KubeletEvidence, 'bootstrap' | 'nodeTime'>): boolean {
  const { file, tokenExpiresAt } = bootstrap;
  const expiresAt = file.state === 'present' ? file.embeddedNotAfter : undefined;
  if (tokenExpiresAt !== undefined) return false;
  return expiresAt === undefined || Date.parse(expiresAt) - Date.parse(nodeTime) > durableForMs;
}

/** Whether the node can bootstrap unaided next time: long-lived, accepted, node-bootstrapper's, and for this server. */
function isDurable(kubelet: Pick<KubeletEvidence, 'bootstrap' | 'nodeTime'>, server: string): boolean {
  const { file, accepted } = kubelet.bootstrap;
  return (
    isLongLived(kubelet) &&
    file.state === 'present' &&
    file.server === server &&
    accepted === 'yes' &&
    bootstrapOwner(kubelet.bootstrap) === bootstrapRequester
  );
}

/** Whether a recovery must leave the node with a better bootstrap kubeconfig than it has. */
export function lacksDurableBootstrap(kubelet: KubeletEvidence, server: string, on: OnPlatform): boolean {
  return platformOf(on).credentials.keepsBootstrapKubeconfig && !isDurable(kubelet, server);
}
