import { defineRunbook } from '../../run/define-runbook.ts';
import { canWaitForUpgrade, decideRenewal } from './decide.ts';
import { resultOfRenewal, summaryOfRenewal } from './plan.ts';
import { renewalRefusals } from './refusals.ts';
import { renewalSteps } from './steps.ts';

/** Renews the certificates of a kubeadm control plane, before or after they expire. Needs no API server. */
export const controlPlaneCertificates = defineRunbook({
  name: 'ControlPlaneCertificates',
  title: 'Renew the control plane certificates',
  purpose: 'renews the certificates with kubeadm, and restarts the control plane',
  refusals: renewalRefusals,
  healthyRefusal: 'CertificatesValid',
  detailActivity: 'inspectCertificates',
  decide: decideRenewal,
  installation: { yieldsToUpgrade: canWaitForUpgrade },
  steps: renewalSteps,
  summary: summaryOfRenewal,
  achieved: resultOfRenewal,
  scope: 'cluster',
});
