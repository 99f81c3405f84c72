import type { Difference, MasterDifferences } from '../../cluster/host/differences.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { existing, valueOf } from '../../cluster/reading.ts';
import { respondsLocally } from '../programs.ts';

/** A copy on an OpenShift node is a valid reference only while the operator that wrote it wants nothing else. */
export function withOperatorState(
  differences: MasterDifferences,
  master: MasterObservation,
  observation: Observation,
): MasterDifferences {
  const items = differences.items.map((one): Difference => {
    const isManifest = one.revision !== undefined;
    const obstacle = isManifest
      ? whyNotReinstalled(one, master, observation)
      : whyOutdated(differences, master, observation);
    if (obstacle) {
      const { correction: _, consequence: __, ...rest } = one;
      return Object.assign(rest, { advice: obstacle });
    }
    const consequence = isManifest ? revisionRisk(one, master, observation) : poolRisk(observation);
    return Object.assign({}, consequence && { consequence }, one);
  });
  return { ...differences, items };
}

function whyOutdated(
  { machineConfig: onDisk }: MasterDifferences,
  master: MasterObservation,
  observation: Observation,
): string | undefined {
  if (!onDisk) return undefined;
  const { current = onDisk.name, desired = onDisk.updatingTo ?? onDisk.name } =
    valueOf(master.node)?.machineConfig ?? {};
  if (current !== onDisk.name)
    return `The node's copy of ${onDisk.name} is outdated, because its Node has ${current}. Correct the file manually, from \`oc get machineconfig ${current} -o yaml\`.`;
  if (desired !== onDisk.name)
    return `The node is being updated from ${onDisk.name} to ${desired}, so cpr does not restore the file. Wait for the update. If it cannot continue, correct the file manually, from \`oc get machineconfig ${desired} -o yaml\`.`;
  return isNextToUpdate(master, observation)
    ? 'The master pool is being updated, so cpr does not restore the file. Wait for the update.'
    : undefined;
}

/** A broken master or a degraded pool holds the update up, so waiting for it would not help. */
function isNextToUpdate(master: MasterObservation, { platform }: Observation): boolean {
  const pool = existing(platform.pools)?.find(({ name }) => name === 'master');
  if (!pool?.updating || pool.degraded !== undefined) return false;
  return valueOf(master.node)?.ready === 'True' && respondsLocally(master, 'kube-apiserver') === true;
}

function poolRisk({ platform }: Observation): string | undefined {
  const isPaused = existing(platform.pools)?.some(({ name, paused }) => name === 'master' && paused);
  return isPaused ? 'the master pool is paused, which suggests that the change is deliberate' : undefined;
}

/** While etcd has a healthy member, a missing manifest may belong to a member that was removed on purpose. */
function whyNotReinstalled(
  { readBy, sha256 }: Difference,
  master: MasterObservation,
  { masters }: Observation,
): string | undefined {
  const isServed = masters.some((other) => other !== master && respondsLocally(other, 'etcd'));
  if (!readBy.includes('etcd') || sha256 !== 'missing' || !isServed) return undefined;
  return 'Other etcd members are healthy, so the etcd operator should install this one again. Run `cpr recover` with `--runbook EtcdRecovery`.';
}

function revisionRisk(
  { readBy: [component], revision }: Difference,
  { name }: MasterObservation,
  { platform }: Observation,
): string | undefined {
  const status = existing(platform.operators)
    ?.find(({ kind }) => kind === component?.replaceAll('-', ''))
    ?.nodeStatuses.find(({ nodeName }) => nodeName === name);
  if (!status) return undefined;
  if (status.targetRevision) return `the operator is installing revision ${status.targetRevision} on ${name}`;
  return status.currentRevision === revision
    ? undefined
    : `the operator expects revision ${status.currentRevision} on ${name}, not ${revision}`;
}
