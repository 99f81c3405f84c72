import { isDurable } from '../../cluster/kubelet/bootstrap.ts';
import { reusableFiles } from '../../cluster/kubelet/certificate.ts';
import { isOwnSubject } from '../../cluster/kubelet/identity.ts';
import { bootstrapPath, csrPredicate, kubeconfigPath } from '../../cluster/kubelet/names.ts';
import { valueOf } from '../../cluster/reading.ts';
import type { Endpoint } from '../../run/guards/endpoint.ts';
import { secretObjection } from '../../run/guards/masters.ts';
import { priorFaultsOf } from '../../run/proof/kubelet.ts';
import { hasPlatform, unwellBeforeNode } from '../../run/proof/platform.ts';
import { remediatorsToPause } from '../../run/remediators/pausing.ts';
import { adminFor } from '../rungs/break-glass.ts';
import type { Rung, RungInput } from '../rungs/rung.ts';
import type { KubeletPins } from './pins.ts';

/** Undefined if the evidence lacks something that the activities need. */
export function pinsFor(
  found: RungInput,
  rung: Rung,
  { server, caSha256, source }: Endpoint,
  run: Pick<KubeletPins, 'runId' | 'scripts'>,
): KubeletPins | undefined {
  const { kubelet, target, observation } = found;
  const { file } = kubelet.bootstrap;
  // An unparsable file has no hash in the evidence, so the plan cannot be bound to it.
  if (file.state === 'unreadable') return undefined;
  const requester = rung === 'R3' ? valueOf(observation.powers)?.username : undefined;
  const owed = (rung === 'R1' || rung === 'R3') && !isDurable(kubelet, server) && secretObjection(found);
  const pins: KubeletPins = {
    ...run,
    server,
    caSha256,
    bootstrapSha256: file.state === 'present' ? file.sha256 : 'missing',
    csr: { ...csrPredicate(target.name), ...(requester === undefined ? {} : { requester }) },
    rung,
    ...(source === kubeconfigPath ? {} : { source }),
    ...surroundings(found),
    ...priorFaultsOf(target),
    ...(owed ? { bootstrapOwed: true as const } : {}),
  };
  return withMeans(found, rung, pins);
}

/** While another master or an etcd member is unhealthy, operators stay degraded regardless of this recovery. */
function surroundings({
  observation,
  classes,
  target,
}: RungInput): Pick<KubeletPins, 'remediators' | 'platform' | 'unwellBefore'> {
  const remediators = remediatorsToPause(valueOf(observation.platform.remediators));
  const before = unwellBeforeNode(observation, target);
  const unwell = before.length === 0 ? {} : { unwellBefore: before };
  const alone =
    !priorFaultsOf(target).etcdWasUnhealthy &&
    observation.masters.every(({ name, node }) => name === target.name || valueOf(node)?.ready === 'True') &&
    classes.every(({ node, standing }) => node === target.name || standing === 'healthy');
  return {
    ...(remediators.length === 0 ? {} : { remediators }),
    ...(alone && hasPlatform(observation) ? { platform: true as const, ...unwell } : {}),
  };
}

function withMeans(found: RungInput, rung: Rung, pins: KubeletPins): KubeletPins | undefined {
  const unusable = unusableFile(found);
  switch (rung) {
    case 'R1': {
      const [kept] = reusableFiles(found.kubelet, found.target.name);
      return kept && { ...pins, kept: { path: kept.path, sha256: kept.sha256 } };
    }
    case 'R4a':
    case 'R4b':
      return withAdmin(found, rung, { ...pins, ...unusable });
    case 'R2a':
    case 'R2b':
      return { ...pins, ...unusable };
    case 'R0':
    case 'G':
    case 'R3':
      return pins;
  }
}

function withAdmin(found: RungInput, rung: Rung, pins: KubeletPins): KubeletPins | undefined {
  const admin = adminFor(found);
  if (!admin) return undefined;
  const lent = { ...pins, admin: { path: admin.path, sha256: admin.sha256 } };
  // The admin copy replaces the bootstrap kubeconfig, so finalizing must read the CA from the admin kubeconfig.
  return rung === 'R4a' && pins.source === bootstrapPath
    ? { ...lent, source: admin.path, caSha256: admin.caSha256 }
    : lent;
}

/** A readable certificate that must not be used: another node's, from an unknown CA, or not a symlink. */
function unusableFile({ kubelet, target }: RungInput): Pick<KubeletPins, 'unusable'> {
  const { clientCertificate: certificate, clientFiles } = kubelet;
  if (certificate.state !== 'present') return {};
  const isBad =
    !isOwnSubject(certificate, target.name) ||
    !certificate.isSymlink ||
    kubelet.identity.accepted === 'rejected';
  const sha256 = isBad ? clientFiles.find(({ isCurrent }) => isCurrent)?.sha256 : undefined;
  return sha256 === undefined ? {} : { unusable: sha256 };
}
