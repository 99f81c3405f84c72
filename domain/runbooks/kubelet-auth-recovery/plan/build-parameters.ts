import { lacksDurableBootstrap } from '../../../cluster/kubelet/bootstrap.ts';
import { reusableFiles } from '../../../cluster/kubelet/certificate.ts';
import { isOwnSubject } from '../../../cluster/kubelet/identity.ts';
import { bootstrapPath, csrPredicate, pathsOf } from '../../../cluster/kubelet/names.ts';
import { valueOf } from '../../../cluster/reading.ts';
import { ifDefined } from '../../../if-defined.ts';
import { onPlatform, platformOf } from '../../../platform/index.ts';
import { hasPlatform, operatorsUnhealthyBeforeNode } from '../../../run/postconditions/platform.ts';
import type { Endpoint } from '../../../run/preflight/endpoint.ts';
import { checkBootstrapSecret } from '../../../run/preflight/masters.ts';
import { priorFaultsOf } from '../../../run/prior-faults.ts';
import { remediatorsToPause } from '../../../run/remediators.ts';
import { onSingleNode } from '../../../run/single-node.ts';
import { findAdminKubeconfig } from '../strategies/break-glass.ts';
import {
  kubeletStrategies,
  type KubeletStrategy,
  type StrategyInput,
  strategyOf,
} from '../strategies/strategy.ts';
import type { KubeletParameters } from './parameters.ts';

/** Undefined if the evidence lacks something that the activities need. */
export function buildParameters(
  input: StrategyInput,
  strategy: KubeletStrategy,
  { server, caSha256, source }: Endpoint,
  run: Pick<KubeletParameters, 'runId' | 'scripts'>,
): KubeletParameters | undefined {
  const { kubelet, target, observation } = input;
  const { file } = kubelet.bootstrap;
  // An unparsable file has no hash in the evidence, so the plan cannot be bound to it.
  if (file.state === 'unreadable' && platformOf(observation).credentials.keepsBootstrapKubeconfig)
    return undefined;
  const requester = strategy === 'manualCsr' ? valueOf(observation.powers)?.username : undefined;
  const isBootstrapDeferred =
    (strategy === 'relinkCertificate' || strategy === 'manualCsr') &&
    lacksDurableBootstrap(kubelet, server, observation) &&
    checkBootstrapSecret(input);
  const params: KubeletParameters = {
    ...run,
    ...onPlatform(observation),
    ...onSingleNode(observation, target.name),
    server,
    caSha256,
    bootstrapSha256: file.state === 'present' ? file.sha256 : 'missing',
    csr: { ...csrPredicate(target.name), ...ifDefined({ requester }) },
    rung: kubeletStrategies[strategy].code,
    ...(source === pathsOf(kubelet).kubeconfig ? {} : { source }),
    ...platformParameters(input),
    ...priorFaultsOf(target, observation),
    ...(isBootstrapDeferred ? { bootstrapOwed: true as const } : {}),
  };
  return withCredentialParameters(input, params);
}

/** While another master or an etcd member is unhealthy, operators stay degraded regardless of this recovery. */
function platformParameters({
  observation,
  classes,
  target,
}: StrategyInput): Pick<KubeletParameters, 'remediators' | 'platform' | 'unwellBefore'> {
  const remediators = remediatorsToPause(valueOf(observation.platform.remediators));
  const before = operatorsUnhealthyBeforeNode(observation, target);
  const unwell = before.length === 0 ? {} : { unwellBefore: before };
  const isOnlyFault =
    Object.keys(priorFaultsOf(target, observation)).length === 0 &&
    observation.masters.every(({ name, node }) => name === target.name || valueOf(node)?.ready === 'True') &&
    classes.every(({ node, standing }) => node === target.name || standing === 'healthy');
  return {
    ...(remediators.length === 0 ? {} : { remediators }),
    ...(isOnlyFault && hasPlatform(observation) ? { platform: true as const, ...unwell } : {}),
  };
}

function withCredentialParameters(
  input: StrategyInput,
  params: KubeletParameters,
): KubeletParameters | undefined {
  const strategy = strategyOf(params);
  if (strategy === 'relinkCertificate') {
    const [kept] = reusableFiles(input.kubelet, input.target.name);
    return kept && { ...params, kept: { path: kept.path, sha256: kept.sha256 } };
  }
  if (strategy === 'signWithLocalCa') return withSigningParameters(input, params);
  if (strategy === 'reuseBootstrapToken' || strategy === 'newBootstrapToken')
    return { ...params, ...unusableFile(input) };
  if (strategy !== 'adminBootstrap' && strategy !== 'adminKubeconfig') return params;
  const admin = findAdminKubeconfig(input);
  if (!admin) return undefined;
  const withAdmin = { ...params, ...unusableFile(input), admin: { path: admin.path, sha256: admin.sha256 } };
  // The admin copy replaces the bootstrap kubeconfig, so finalizing must read the CA from the admin kubeconfig.
  return strategy === 'adminBootstrap' && params.source === bootstrapPath
    ? { ...withAdmin, source: admin.path, caSha256: admin.caSha256 }
    : withAdmin;
}

function withSigningParameters(
  { kubelet: { issuer }, seen }: StrategyInput,
  params: KubeletParameters,
): KubeletParameters | undefined {
  if (issuer?.state !== 'usable') return undefined;
  const { path, sha256, kubeconfigSha256 } = issuer;
  const signing = { issuer: { path, sha256 }, kubeconfigSha256 };
  return { ...params, signing, ...(seen.standing === 'lost' && { wasDown: true }) };
}

/** A readable certificate that must not be used: another node's, from an unknown CA, or not a symlink. */
function unusableFile({ kubelet, target }: StrategyInput): Pick<KubeletParameters, 'unusable'> {
  const { clientCertificate: certificate, clientFiles } = kubelet;
  if (certificate.state !== 'present') return {};
  const isBad =
    !isOwnSubject(certificate, target.name) ||
    !certificate.isSymlink ||
    kubelet.identity.accepted === 'rejected';
  const sha256 = isBad ? clientFiles.find(({ isCurrent }) => isCurrent)?.sha256 : undefined;
  return sha256 === undefined ? {} : { unusable: sha256 };
}
