import { bootstrapOwner, isLongLived } from '../../cluster/kubelet/bootstrap.ts';
import type { ClientCertificate, KubeletEvidence } from '../../cluster/kubelet/evidence.ts';
import { isOwnSubject } from '../../cluster/kubelet/identity.ts';
import { bootstrapRequester, nodeCommonName, pathsOf } from '../../cluster/kubelet/names.ts';
import { platformOf } from '../../platform/index.ts';
import type { OnPlatform } from '../../platform/platform.ts';
import {
  controlPlanePostconditions,
  kubeletResponds,
  kubeletRuns,
  type RestartInfo,
  runningPostconditions,
  type VerificationObservation,
} from '../../run/postconditions/kubelet.ts';
import {
  evaluatePostconditions,
  type Postcondition,
  type VerificationResult,
} from '../../run/postconditions/postcondition.ts';

export interface RecoveryExpectation extends RestartInfo, OnPlatform {
  node: string;
  /** The API server that the plan is bound to. */
  server: string;
  /** A long-lived bootstrap kubeconfig cannot be created now, so it is not checked. */
  bootstrapOwed?: boolean;
}

/** The node has its own identity and a canonical kubeconfig, and is serving. */
export function verifyRecovered(
  observed: VerificationObservation,
  expected: RecoveryExpectation,
): VerificationResult {
  return evaluatePostconditions(recoveredPostconditions(observed, expected));
}

/** The node is serving with temporary cluster-admin, until certificates can be signed. */
export function verifyNodeServing(
  observed: VerificationObservation,
  expected: RecoveryExpectation,
): VerificationResult {
  return evaluatePostconditions(servingPostconditions(observed, expected));
}

/** The node is recovered, can bootstrap unaided next time, and has no leftovers from cpr. */
export function verifyFinalized(
  observed: VerificationObservation,
  expected: RecoveryExpectation,
): VerificationResult {
  const { kubelet } = observed;
  const { server, bootstrapOwed } = expected;
  const bootstrap = [
    {
      claim: `the bootstrap kubeconfig points to ${server} and is accepted`,
      fault: bootstrapFault(kubelet.bootstrap, server),
    },
    { claim: 'the bootstrap credential does not expire', fault: expiryFault(kubelet) },
  ];
  return evaluatePostconditions([
    ...recoveredPostconditions(observed, expected),
    ...(bootstrapOwed || !platformOf(expected).credentials.keepsBootstrapKubeconfig ? [] : bootstrap),
    {
      claim: 'no system:masters certificate is in the kubelet’s directories or in cpr’s backups',
      fault: foundIn(kubelet.adminCredentials),
    },
    { claim: 'no temporary credential remains', fault: foundIn(kubelet.temporaryCredentials) },
  ]);
}

function recoveredPostconditions(
  observed: VerificationObservation,
  expected: RecoveryExpectation,
): Postcondition[] {
  const { kubelet } = observed;
  const { node: name, server } = expected;
  const [runs, ...others] = servingPostconditions(observed, expected) as [Postcondition, ...Postcondition[]];
  const accepted = {
    claim: `the API server authenticates the kubelet's kubeconfig as ${nodeCommonName(name)}`,
    fault: identityFault(kubelet.identity, name),
  };
  return [
    runs,
    {
      claim: `the client certificate has the node's identity: O=system:nodes, CN=${nodeCommonName(name)}`,
      fault: certificateFault(kubelet.clientCertificate, name, kubelet.nodeTime),
    },
    ...(expected.cannotReport ? [] : [accepted]),
    {
      claim: `the kubeconfig is canonical and points to ${server}`,
      fault: kubeconfigFault(kubelet, server),
    },
    ...others,
  ];
}

function servingPostconditions(
  observed: VerificationObservation,
  expected: RecoveryExpectation,
): Postcondition[] {
  if (expected.cannotReport) return [kubeletRuns(observed.kubelet.unit), kubeletResponds(observed.kubelet)];
  return [...runningPostconditions(observed, expected), ...controlPlanePostconditions(observed, expected)];
}

function foundIn(paths: string[]): string | undefined {
  return paths.length === 0 ? undefined : `found in ${paths.join(', ')}`;
}

function expiryFault(kubelet: Pick<KubeletEvidence, 'bootstrap' | 'nodeTime'>): string | undefined {
  const { file, tokenExpiresAt } = kubelet.bootstrap;
  // The other postcondition reports a missing file.
  if (file.state === 'present' && bootstrapOwner(kubelet.bootstrap) === undefined)
    return 'it has no node-bootstrapper token or certificate';
  if (isLongLived(kubelet)) return undefined;
  const expiresAt = file.state === 'present' ? file.embeddedNotAfter : undefined;
  return `it expires at ${tokenExpiresAt ?? expiresAt ?? 'an unknown time'}`;
}

/** Why the node cannot use and rotate this certificate; undefined if it can. */
export function certificateFault(
  certificate: ClientCertificate,
  node: string,
  nodeTime: string,
): string | undefined {
  if (certificate.state !== 'present') return `it is ${certificate.state}`;
  const { commonName, organizations, isSymlink, notBefore, notAfter } = certificate;
  if (!isOwnSubject(certificate, node))
    return `its subject is O=${organizations.join('+')}, CN=${commonName}`;
  // With a regular file the kubelet starts, but can never store a rotated certificate.
  if (!isSymlink) return 'kubelet-client-current.pem is a regular file, not a symlink';
  const valid = Date.parse(notBefore) <= Date.parse(nodeTime) && Date.parse(nodeTime) < Date.parse(notAfter);
  return valid
    ? undefined
    : `it is valid from ${notBefore} to ${notAfter}, but the node's time is ${nodeTime}`;
}

/** Relies on the API server's response, because the file alone does not show that it is accepted. */
function identityFault(
  { accepted, detail, username = '' }: KubeletEvidence['identity'],
  node: string,
): string | undefined {
  if (accepted !== 'yes') return `${accepted} (${detail})`;
  return username === nodeCommonName(node) ? undefined : `authenticated as ${username}`;
}

function kubeconfigFault(kubelet: KubeletEvidence, server: string): string | undefined {
  const { kubeconfig } = kubelet;
  const clientCertificatePath = pathsOf(kubelet).clientCertificate;
  if (kubeconfig.state !== 'present') return `it is ${kubeconfig.state}`;
  const { credential, certificatePath, keyPath } = kubeconfig;
  if (kubeconfig.server !== server) return `it points to ${kubeconfig.server}`;
  if (credential !== 'client-certificate-file') return `its credential is ${credential}`;
  const unexpected = [certificatePath, keyPath].find((path) => path !== clientCertificatePath);
  return certificatePath === clientCertificatePath && keyPath === clientCertificatePath
    ? undefined
    : `it references ${unexpected ?? 'no file'}`;
}

function bootstrapFault(bootstrap: KubeletEvidence['bootstrap'], server: string): string | undefined {
  const { file, accepted, detail } = bootstrap;
  if (file.state !== 'present') return `it is ${file.state}`;
  if (file.server !== server) return `it points to ${file.server}`;
  const owner = bootstrapOwner(bootstrap);
  if (owner !== undefined && owner !== bootstrapRequester) return `its credential belongs to ${owner}`;
  return accepted === 'yes' ? undefined : `${accepted} (${detail})`;
}
