import type { AdminKubeconfig } from '../../cluster/kubelet-evidence.ts';
import { mastersGroup } from '../../cluster/kubelet/identity.ts';
import { valueOf } from '../../cluster/reading.ts';
import { isUsable } from '../../run/guards/endpoint.ts';
import { csrObjection, secretObjection, signerObjection } from '../../run/guards/masters.ts';
import type { KubeletObjection } from '../refusals.ts';
import { deniedUnfit } from './request.ts';
import { type RungInput, type RungRule, unfit } from './rung.ts';

/**
 * Strategies that give a kubelet cluster-admin for as short a time as possible. They apply only if the user requested
 * them, or if several masters cannot authenticate and the signer may depend on them. Cluster-admin must also be
 * removable afterwards, which requires the secret for a long-lived bootstrap kubeconfig.
 */
export const breakGlassRungs = {
  R4a: (found) => {
    if (signerObjection(found))
      return unfit('no certificate signer is available, so the kubelet would not get a certificate');
    // The signer is running, so nothing depends on this strategy. It is used only on request.
    if (found.request.breakGlass !== true) return unfit('break-glass was not requested (--break-glass)');
    return deniedUnfit(found) ?? csrObjection(found) ?? commonObjection(found);
  },
  R4b: (found) => {
    const signer = valueOf(found.observation.signer);
    if (!signer) return signerObjection(found);
    if (signer.alive)
      return unfit('the certificate signer is running, so the kubelet does not need to run as cluster-admin');
    return commonObjection(found);
  },
} satisfies Record<string, RungRule>;

function commonObjection(found: RungInput): KubeletObjection | undefined {
  if (found.seen.standing !== 'lost') return unfit('the kubelet still works');
  if (!isAskedFor(found)) return unfit('break-glass was not requested (--break-glass)');
  if (!adminFor(found))
    return unfit(
      `no unexpired node-local admin kubeconfig for the correct server was found on ${found.target.name}`,
    );
  return secretObjection(found);
}

const validForAtLeastMs = 3_600_000;

function isAskedFor({ request, classes }: RungInput): boolean {
  return request.breakGlass === true || classes.filter(({ standing }) => standing === 'lost').length > 1;
}

/**
 * Finds the admin kubeconfig for the address that all kubelets use. One for localhost would make the node depend on its
 * own API server, and its kubeconfig would keep that address. Only the step that installs the file checks that the API
 * server accepts it, because observation never uses cluster-admin.
 */
export function adminFor({
  kubelet,
  observation,
  target,
}: Omit<RungInput, 'seen' | 'request' | 'classes'>): AdminKubeconfig | undefined {
  return kubelet.adminKubeconfigs.find(
    (file) =>
      Date.parse(kubelet.nodeTime) + validForAtLeastMs < Date.parse(file.notAfter) &&
      file.organizations.includes(mastersGroup) &&
      isUsable(file, { observation, target }),
  );
}
