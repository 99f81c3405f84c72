import { randomUUID } from 'node:crypto';
import { sleepUnlessAborted, succeeds } from '../../lib/wait.ts';
import { type Api, ApiError, create } from '../cluster/api/client.ts';
import type { Lab } from '../handle.ts';
import { readDelays } from '../platform/delays.ts';
import { OPERATOR_NAMESPACE } from './install.ts';

const LEASES = `/apis/coordination.k8s.io/v1/namespaces/${OPERATOR_NAMESPACE}/leases`;
const NAME = 'openshift-cluster-etcd-operator-lock';
/** library-go's defaults. */
const LEASE_SECONDS = 137;
const RENEW_DEADLINE_MS = 107_000;
const RENEW_EVERY_MS = 26_000;
const POLL_MS = 2000;

interface Lease {
  metadata: { resourceVersion: string };
}

/** Holds the leader lease. Returns if the API is down past the renew deadline, or a restore rolls the lease back. */
export async function holdLease(api: Api, signal: AbortSignal): Promise<void> {
  const holder = { holderIdentity: `etcd-operator_${randomUUID()}`, leaseDurationSeconds: LEASE_SECONDS };
  let renewedAt = Date.now();
  let version = 0;
  while (!signal.aborted && Date.now() - renewedAt < RENEW_DEADLINE_MS) {
    try {
      if (version === 0) await create(api, LEASES, { metadata: { name: NAME } });
      else if (versionOf(await api.get<Lease>(`${LEASES}/${NAME}`)) < version) return;
      if (version === 0 || Date.now() - renewedAt >= RENEW_EVERY_MS) {
        const spec = { ...holder, renewTime: new Date().toISOString().replace('Z', '000Z') };
        version = versionOf(await api.send<Lease>('PATCH', `${LEASES}/${NAME}`, { spec }));
        renewedAt = Date.now();
      }
    } catch (error) {
      if (error instanceof ApiError && error.status === 404) return;
    }
    await sleepUnlessAborted(POLL_MS, signal);
  }
}

function versionOf({ metadata }: Lease): number {
  return Number(metadata.resourceVersion);
}

/**
 * The real operator crash-loops while the API is down, then waits for its predecessor's lease to expire. The stand-in
 * runs outside the cluster, so it stops its pod's container to cause the same backoff in the kubelet.
 */
export async function awaitRestart(lab: Lab, signal: AbortSignal): Promise<void> {
  let waitingSince = Date.now();
  while (!signal.aborted) {
    const isApiUp = await succeeds(lab.api.get(LEASES));
    const containers = await operatorContainers(lab);
    if (!isApiUp)
      await Promise.allSettled(containers.map(({ node, id }) => lab.sh(node, ['crictl', 'stop', id])));
    if (!isApiUp || containers.length === 0) waitingSince = Date.now();
    else if (Date.now() - waitingSince >= readDelays(lab.settings).operatorLeaseSeconds * 1000) return;
    await sleepUnlessAborted(5000, signal);
  }
}

async function operatorContainers(lab: Lab): Promise<{ node: string; id: string }[]> {
  const perNode = lab.masters.map(async (node) => {
    const running = await lab.containers(node).catch(() => []);
    return running
      .filter(({ namespace }) => namespace === OPERATOR_NAMESPACE)
      .map(({ id }) => ({ node, id }));
  });
  return (await Promise.all(perNode)).flat();
}
