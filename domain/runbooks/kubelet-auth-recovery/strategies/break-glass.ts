import type { AdminKubeconfig } from '../../../cluster/kubelet/evidence.ts';
import { mastersGroup } from '../../../cluster/kubelet/identity.ts';
import { valueOf } from '../../../cluster/reading.ts';
import { platformOf } from '../../../platform/index.ts';
import { isUsable } from '../../../run/preflight/endpoint.ts';
import { checkBootstrapSecret, checkNoCompetingCsrs, checkSigner } from '../../../run/preflight/masters.ts';
import type { KubeletPreflightFailure } from '../refusals.ts';
import { checkNotDenied } from './csr.ts';
import { inapplicable, type StrategyInput, type StrategyRule } from './strategy.ts';

/**
 * Strategies that give a kubelet cluster-admin for as short a time as possible. They apply only if the user requested
 * them, or if several masters cannot authenticate and the signer may depend on them. Cluster-admin must also be
 * removable afterwards, which requires the secret for a long-lived bootstrap kubeconfig.
 */
export const breakGlassStrategies = {
  adminBootstrap: (input) => {
    const unsupported = checkRemovableAfterwards(input);
    if (unsupported) return unsupported;
    if (checkSigner(input))
      return inapplicable('no certificate signer is available, so the kubelet would not get a certificate');
    // The signer is running, so nothing depends on this strategy. It is used only on request.
    if (input.request.breakGlass !== true)
      return inapplicable('break-glass was not requested (--break-glass)');
    return checkNotDenied(input) ?? checkNoCompetingCsrs(input) ?? checkBreakGlass(input);
  },
  adminKubeconfig: (input) => {
    const unsupported = checkRemovableAfterwards(input);
    if (unsupported) return unsupported;
    const signer = valueOf(input.observation.signer);
    if (!signer) return checkSigner(input);
    if (signer.alive)
      return inapplicable(
        'the certificate signer is running, so the kubelet does not need to run as cluster-admin',
      );
    return checkBreakGlass(input);
  },
} satisfies Record<string, StrategyRule>;

function checkRemovableAfterwards({ observation }: StrategyInput): KubeletPreflightFailure | undefined {
  const { title, credentials } = platformOf(observation);
  return credentials.keepsBootstrapKubeconfig
    ? undefined
    : inapplicable(
        `break-glass is not supported on ${title}, which has no bootstrap credential to replace cluster-admin with`,
      );
}

function checkBreakGlass(input: StrategyInput): KubeletPreflightFailure | undefined {
  if (input.seen.standing !== 'lost') return inapplicable('the kubelet still works');
  if (!isBreakGlassAllowed(input)) return inapplicable('break-glass was not requested (--break-glass)');
  if (!findAdminKubeconfig(input))
    return inapplicable(
      `no unexpired node-local admin kubeconfig for the correct server was found on ${input.target.name}`,
    );
  return checkBootstrapSecret(input);
}

const minValidityMs = 3_600_000;

function isBreakGlassAllowed({ request, classes }: StrategyInput): boolean {
  return request.breakGlass === true || classes.filter(({ standing }) => standing === 'lost').length > 1;
}

/**
 * Finds the admin kubeconfig for the address that all kubelets use. One for localhost would make the node depend on its
 * own API server, and its kubeconfig would keep that address. Only the step that installs the file checks that the API
 * server accepts it, because observation never uses cluster-admin.
 */
export function findAdminKubeconfig({
  kubelet,
  observation,
  target,
}: StrategyInput): AdminKubeconfig | undefined {
  return kubelet.adminKubeconfigs.find(
    (file) =>
      Date.parse(kubelet.nodeTime) + minValidityMs < Date.parse(file.notAfter) &&
      file.organizations.includes(mastersGroup) &&
      isUsable(file, { observation, target }),
  );
}
