import type { Runbook } from '../../run/runbook.ts';
import { canWaitForUpgrade, decideRenewal } from './decide.ts';
import type { RenewalPlan } from './parameters.ts';
import { resultOfRenewal, summaryOfRenewal } from './plan.ts';
import { renewalRefusals } from './refusals.ts';
import { renewalSteps } from './steps/index.ts';

/** Renews the certificates of a kubeadm control plane, before or after they expire. Needs no API server. */
export const controlPlaneCertificates = {
  name: 'ControlPlaneCertificates',
  command: 'recover',
  title: 'Renew the control plane certificates',
  purpose: 'renews the certificates with kubeadm, and restarts the control plane',
  refusals: renewalRefusals,
  healthyRefusal: 'CertificatesValid',
  detailActivity: 'inspectCertificates' as const,
  decide: decideRenewal,
  yieldsToUpgrade: canWaitForUpgrade,
  steps: renewalSteps,
  summary: summaryOfRenewal,
  achieved: resultOfRenewal,
  oneAfterAnother: true,
} satisfies Runbook<RenewalPlan>;
