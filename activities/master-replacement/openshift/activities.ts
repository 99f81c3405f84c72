import { certificateSecrets } from '../../../domain/cluster/etcd/names.ts';
import { unknown } from '../../../domain/cluster/reading.ts';
import type { ActivityResult } from '../../../domain/run/activities.ts';
import {
  operatorNeeds,
  verifyNewMember,
} from '../../../domain/runbooks/master-replacement/openshift/new-member.ts';
import type { Registered } from '../../../domain/runbooks/master-replacement/openshift/observation.ts';
import type {
  NewNodeInput,
  ProvisionInput,
} from '../../../domain/runbooks/master-replacement/openshift/parameters.ts';
import {
  checkNewNode,
  checkOldNodeGone,
  type Progress,
} from '../../../domain/runbooks/master-replacement/openshift/waits.ts';
import { poll } from '../../../lib/wait.ts';
import { observeEtcd } from '../../cluster/etcd/observe/observe-etcd.ts';
import { retryOnConflict } from '../../cluster/platform/update-object.ts';
import { bindTo, bindToCluster, type ClusterRegistry } from '../../common/cluster-registry.ts';
import { failure } from '../../common/failure.ts';
import { reportWaiting } from '../../common/heartbeat.ts';
import { type SoakTimes, waitUntilStable } from '../../common/wait-until-stable.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import { masterOf } from '../../connections/cluster.ts';
import { readEtcdSecret } from '../../connections/objects/platform-reads.ts';
import { deleteSecret, renewCertificates } from '../../etcd-recovery/certificates.ts';
import { findNode } from '../inspect-join.ts';
import { releaseFromGuards } from '../old-machine.ts';
import { deleteOldMachine, isOldMachineDeleted, removeEtcdHook } from './change-machine.ts';
import { readRegistered } from './inspect.ts';
import { outcomeOf } from './progress.ts';

const POLL_MS = 5000;
/** A rollout restarts members, and changed roles take a moment to apply. */
const READABLE_MS = 5 * 60_000;

/** A wait for a person has no time limit. */
type WaitInput = ProvisionInput & { timeoutMs?: number };

export function createProvisionActivities(registry: ClusterRegistry) {
  const onCluster = bindToCluster(registry);
  const onMasters = bindTo(registry, ({ cluster, pins: { scripts } }: ProvisionInput) => ({
    cluster,
    scripts,
  }));
  return {
    isOldMachineDeleted: onCluster(isOldMachineDeleted),
    deleteOldMachine: onMasters(deleteOldMachine),
    removeEtcdHook: onMasters(removeEtcdHook),
    awaitOldNodeGone: onCluster((access, { pins: params, timeoutMs }: WaitInput) =>
      awaitProgress(access, (registered) => checkOldNodeGone(registered, params), timeoutMs),
    ),
    retireOldNode: onCluster(async (access, { cluster, pins: params }: ProvisionInput) => {
      await releaseFromGuards(cluster, params.target.node);
      return await deleteUnusedSecrets(access, params.target.node);
    }),
    awaitNewNode: onCluster((access, { pins: params, timeoutMs }: WaitInput) =>
      awaitProgress(access, (registered) => checkNewNode(registered, params), timeoutMs),
    ),
    prepareNewMember: onCluster(prepareNewMember),
    verifyNewMember: onCluster((access, { soakMs, timeoutMs, ...input }: NewNodeInput & SoakTimes) =>
      waitUntilStable(
        async () => verifyNewMember(await observeWithoutLogin(access, input), input),
        (missing) => failure('NotYetHealthy', missing),
        { goal: 'for the new member', soakMs, timeoutMs, pollMs: POLL_MS, signal: access.signal },
      ),
    ),
  };
}

export type ProvisionActivities = ReturnType<typeof createProvisionActivities>;

async function awaitProgress<T>(
  access: ClusterAccess,
  check: (registered: Registered) => Progress<T>,
  timeoutMs = Infinity,
): Promise<T> {
  const read = async (): Promise<Progress<T>> => {
    const registered = await readRegistered(access);
    const progress: Progress<T> = registered.known
      ? check(registered.value)
      : { waiting: [`for the API (now: ${registered.why})`] };
    if ('waiting' in progress) reportWaiting(progress.waiting);
    return progress;
  };
  const until = (progress: Progress<T>) => !('waiting' in progress);
  return outcomeOf(await poll(read, { until, everyMs: POLL_MS, timeoutMs, signal: access.signal }));
}

export async function deleteUnusedSecrets(access: ClusterAccess, node: string): Promise<ActivityResult> {
  const deleted: string[] = [];
  for (const name of certificateSecrets(node))
    await retryOnConflict(access, async (api) => {
      const secret = await readEtcdSecret(api, name);
      // The Node is looked up after the Secret is read, so that a Secret that was issued for a new Node is never
      // deleted.
      if (!secret || (await findNode(access, node))) return;
      await deleteSecret(api, name, secret);
      deleted.push(name);
    });
  const changed = deleted.length > 0;
  return {
    changed,
    sentence: changed
      ? `deleted ${deleted.join(', ')}`
      : `the Secrets of ${node} are gone, or belong to its new Node`,
  };
}

async function prepareNewMember(
  access: ClusterAccess,
  input: NewNodeInput,
): Promise<ActivityResult & { needsRevision: boolean }> {
  const needs = await poll(async () => operatorNeeds(await observeWithoutLogin(access, input), input), {
    until: (result) => typeof result !== 'string',
    everyMs: POLL_MS,
    timeoutMs: READABLE_MS,
    signal: access.signal,
  });
  if (typeof needs === 'string') throw failure('PreconditionFailed', needs);
  const { staleCertificates: secrets, needsRevision } = needs;
  const { name, uid, internalIps } = input.node;
  if (secrets.length === 0)
    return {
      changed: false,
      sentence: `the operator has no outdated certificates for ${name}`,
      needsRevision,
    };
  const result = await renewCertificates(access, {
    target: { node: name, nodeUid: uid, addresses: internalIps },
    certificates: { cure: 'drop-from-all-certs', secrets },
  });
  return { ...result, needsRevision };
}

/** Works even if this worker's inventory still lists the old master. */
function observeWithoutLogin(
  access: ClusterAccess,
  { pins: params, node: { name, internalIps } }: NewNodeInput,
) {
  const masters = {
    ...Object.fromEntries(params.survivors.map(({ node }) => [node, masterOf(access.cluster, node)])),
    [name]: { address: internalIps[0] ?? '' },
  };
  const silent = { masters: { [name]: unknown('its host key is not confirmed', `ssh ${name}`) } };
  return observeEtcd({ ...access, cluster: { ...access.cluster, masters } }, { silent });
}
