import { lacksDurableBootstrap } from '../../../cluster/kubelet/bootstrap.ts';
import { pathsOf, removableAdminFiles } from '../../../cluster/kubelet/names.ts';
import type { KubeletEvidence } from '../../../cluster/observation.ts';
import { platformOf } from '../../../platform/index.ts';
import type { Step } from '../../../run/step.ts';
import { nextCredentials, strategyOf } from '../strategies/strategy.ts';
import type { KubeletParameters } from './parameters.ts';

/** The input to planning. It stays the same as long as the fault does. */
export interface KubeletPlanInput {
  cluster: string;
  node: string;
  /** Must contain nothing volatile: it is part of the approved plan. */
  because: string;
  kubelet: KubeletEvidence;
  pins: KubeletParameters;
}

/** The kubelet's own credentials with cluster-admin, except the kubeconfig that another step replaces. */
export function adminFilesToRemove({ kubelet, pins: params }: KubeletPlanInput): string[] {
  const { bootstrap, kubeconfig } = pathsOf(kubelet);
  const replaced = platformOf(params).credentials.keepsBootstrapKubeconfig ? bootstrap : kubeconfig;
  return removableAdminFiles(kubelet).filter((path) => path !== replaced);
}

export function removesAdmin(input: KubeletPlanInput): boolean {
  return adminFilesToRemove(input).length > 0 && strategyOf(input.pins) !== 'adminKubeconfig';
}

/** No restart is needed if nothing the running kubelet reads changes and it need not write a kubeconfig. */
export function restarts(input: KubeletPlanInput): boolean {
  const strategy = strategyOf(input.pins);
  if (strategy === 'approvePendingCsr') return false;
  return strategy !== 'removeAdmin' || isReadByKubelet(input) || finalizesCredentialsFirst(input);
}

/** A running kubelet reads its kubeconfig and certificates, and the bootstrap kubeconfig only if it has neither. */
function isReadByKubelet({ kubelet }: Pick<KubeletPlanInput, 'kubelet'>): boolean {
  return kubelet.adminCredentials.some(
    (path) => path === pathsOf(kubelet).kubeconfig || path.endsWith('.pem'),
  );
}

export function finalizesCredentials({ kubelet, pins: params }: KubeletPlanInput): boolean {
  if (params.bootstrapOwed || strategyOf(params) === 'adminKubeconfig') return false;
  return (
    strategyOf(params) === 'newBootstrapToken' ||
    strategyOf(params) === 'adminBootstrap' ||
    lacksDurableBootstrap(kubelet, params.server, params)
  );
}

/** A kubelet without a kubeconfig generates one from the bootstrap kubeconfig, which must be long-lived by then. */
export function finalizesCredentialsFirst(input: KubeletPlanInput): boolean {
  const hasCertificate = nextCredentials[strategyOf(input.pins)] === 'certificate';
  return hasCertificate && finalizesCredentials(input) && input.pins.source !== undefined;
}

export type KubeletStepId =
  | 'backup'
  | 'pause-remediators'
  | 'relink'
  | 'sign-certificate'
  | 'bootstrap'
  | 'make-key'
  | 'file-request'
  | 'approve-request'
  | 'install-certificate'
  | 'admin-bootstrap'
  | 'admin-kubeconfig'
  | 'withdraw-admin'
  | 'restart'
  | 'approve-csr'
  | 'verify'
  | 'verify-serving'
  | 'graduate'
  | 'verify-graduated'
  | 'follow-up'
  | 'resume-remediators'
  | 'verify-platform';

export type KubeletStep = Step<KubeletPlanInput, KubeletStepId>;
