import { classify } from '../../cluster/kubelet/classification/classify.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { checkManifests, checkOtherMasters, checkSigner } from '../../run/preflight/masters.ts';
import { type KubeletStrategy, nextCredentials } from './strategies/strategy.ts';

/**
 * Why the kubelet on `node` must not be restarted now, or undefined. Checked before every restart, because a step may
 * have been blocked for hours and another master may have failed in the meantime. On the node under repair, only the
 * manifests are checked.
 */
export function checkBeforeRestart(
  observation: Observation,
  node: string,
  strategy: KubeletStrategy = 'newBootstrapToken',
  failedMasters?: string[],
): string | undefined {
  const target = findInspectedMaster(observation, node);
  if (typeof target === 'string') return target;
  const classes = observation.masters.map((master) => classify(master, observation));
  const failure =
    checkOtherMasters({ observation, target, classes, priorFaults: { failedMasters } }) ??
    // With a bootstrap credential, the kubelet gets its certificate only after the restart.
    (nextCredentials[strategy] === 'bootstrap' ? checkSigner({ observation }) : undefined) ??
    checkManifests({ target });
  return failure && [failure.because, ...failure.evidence.map(({ fact }) => fact)].join('; ');
}

/**
 * Why `node` must not be given cluster-admin now, or undefined. Checked immediately before, because the plan may be
 * hours old: the kubelet may have recovered, or the signer may be back so that a safer strategy applies.
 */
export function checkBeforeBreakGlass(
  observation: Observation,
  node: string,
  strategy: KubeletStrategy,
  failedMasters?: string[],
): string | undefined {
  const target = findInspectedMaster(observation, node);
  if (typeof target === 'string') return target;
  const { standing, sentence } = classify(target, observation);
  if (standing !== 'lost') return `cluster-admin is no longer needed: ${sentence}`;
  const signer = valueOf(observation.signer);
  if (strategy === 'adminKubeconfig' && !signer)
    return 'could not determine whether the certificate signer is running';
  if (strategy === 'adminKubeconfig' && signer?.alive)
    return 'the certificate signer is running again, so the kubelet does not need to run as cluster-admin';
  return checkBeforeRestart(observation, node, strategy, failedMasters);
}

/** The master, or the reason it cannot be assessed. */
function findInspectedMaster({ masters }: Observation, node: string): MasterObservation | string {
  const target = masters.find(({ name }) => name === node);
  if (!target) return `${node} is not one of the inspected masters`;
  return target.kubelet.known ? target : `${node} could not be inspected: ${target.kubelet.why}`;
}
