import { kubeletClasses } from '../../../cluster/kubelet/classification/classes.ts';
import { adminGroupsOf } from '../../../cluster/kubelet/identity.ts';
import { type Evidence, evidenceFrom, valueOf } from '../../../cluster/reading.ts';
import { platformOf } from '../../../platform/index.ts';
import {
  type DiagnosisContext,
  type FindingDefinition,
  type ObservedMaster,
  type Occurrence,
  onEachMaster,
  waitsForApproval,
} from '../../definition.ts';
import { impactSummary } from '../../overview/impact.ts';

/** Kubelets that cannot authenticate as their node, now or after a restart. KubeletAuthRecovery repairs these. */
export const authenticationFindings = {
  KubeletClientCredentialLost: {
    headline: "NODE's kubelet cannot authenticate",
    breaks: 'Node',
    find: onEachMaster((observed, context) => {
      if (!isCredentialLost(observed, context)) return undefined;
      const found = authenticationFault(observed, context);
      const sentence = `${found.sentence}: the kubelet can neither authenticate as its node nor request a new certificate`;
      return { ...found, sentence };
    }),
  },

  KubeletAuthenticationFault: {
    headline: ["NODE's kubelet cannot authenticate", "NODE's kubelet may not survive its next restart"],
    breaks: 'Node',
    find: onEachMaster((observed, context) => {
      const { master, kubelet } = observed;
      if (isCredentialLost(observed, context) || isClusterAdmin(observed)) return undefined;
      if (kubelet.standing === 'lost' || kubelet.standing === 'latent')
        return authenticationFault(observed, context);
      // If the Node cannot be read, the kubelet cannot be assessed; that is a separate finding.
      const isInconclusive = kubelet.standing === 'unknown' && master.kubelet.known && master.node.known;
      return isInconclusive
        ? { severity: 'warning', sentence: kubelet.sentence, evidence: kubelet.evidence }
        : undefined;
    }),
  },

  /** A manual repair can leave such a file behind. */
  AdminCredentialOnNode: {
    headline: [
      "NODE's kubelet cannot authenticate as its node",
      'a cluster-admin credential is stored on NODE',
    ],
    breaks: 'Node',
    find: onEachMaster((observed, context) => {
      const { name, kubelet } = observed.master;
      const files = evidenceFrom(kubelet.source, valueOf(kubelet)?.adminCredentials ?? []);
      if (files.length === 0) return undefined;
      const sentence = `a ${adminGroupsOf(context.observation)} certificate is stored with the kubelet's credentials on ${name}: anyone who can read it is cluster-admin`;
      if (!isClusterAdmin(observed)) return { severity: 'warning', sentence, evidence: files };
      const found = authenticationFault(observed, context, files);
      return { ...found, sentence: `${found.sentence}; ${sentence}` };
    }),
  },
} satisfies Record<string, FindingDefinition>;

/**
 * Whether the kubelet can neither authenticate nor request a new certificate. On a platform that keeps no bootstrap
 * credential, this applies to every kubelet that cannot authenticate, whatever is wrong with its certificate.
 */
function isCredentialLost(observed: ObservedMaster, { observation }: DiagnosisContext): boolean {
  const { master, kubelet } = observed;
  if (kubelet.standing !== 'lost') return false;
  if (platformOf(observation).credentials.keepsBootstrapKubeconfig)
    return kubelet.class === 'bootstrapRejected';
  return valueOf(master.kubelet)?.bootstrap.accepted !== 'yes' && !isClusterAdmin(observed);
}

/** One recovery both removes the admin credential and restores the kubelet's identity, so they form one finding. */
function isClusterAdmin({ master, kubelet }: ObservedMaster): boolean {
  return kubelet.class === 'wrongIdentity' && (valueOf(master.kubelet)?.adminCredentials ?? []).length > 0;
}

/** The runbook's preflight checks decide whether it can run now. */
function authenticationFault(
  observed: ObservedMaster,
  { observation, masters }: DiagnosisContext,
  files: Evidence[] = [],
): Occurrence {
  const { master, kubelet } = observed;
  // One pending CSR can be a lost certificate. Several mean that CSRs are not being approved.
  const areSeveral = waitsForApproval(observed) && masters.filter(waitsForApproval).length > 1;
  const { standing, class: kind, sentence, evidence, ruledOut } = kubelet;
  // Lets the reader find the fault class in the operating procedure.
  const facts = kind === undefined ? [] : [`fault class: ${kubeletClasses[kind].description}`];
  return {
    severity: standing === 'lost' ? 'critical' : 'warning',
    sentence,
    evidence: [...evidenceFrom('cpr explain KubeletAuthRecovery', facts), ...files, ...evidence],
    ...(ruledOut.length > 0 ? { ruledOut } : {}),
    ...(standing === 'lost' ? impactSummary(master, observation) : {}),
    remedy: areSeveral
      ? { runbook: 'NodeCertificates', target: observation.cluster }
      : { runbook: 'KubeletAuthRecovery', target: master.name },
  };
}
