import type { Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import { ETCD, type EtcdResource } from '../../operator/own-status.ts';

/** Forces a new etcd revision and resolves once a node targets it. `why` goes into `forceRedeploymentReason`. */
export async function startRollout({ api }: Lab, why: string, signal?: AbortSignal): Promise<void> {
  const status = async () => (await api.get<EtcdResource>(ETCD)).status ?? {};
  const { latestAvailableRevision: before = 0 } = await status();
  const forceRedeploymentReason = `${why} at ${new Date().toISOString()}`;
  await api.send('PATCH', ETCD, { spec: { forceRedeploymentReason } });
  const hasStarted = async () => {
    const { nodeStatuses = [] } = await status();
    return (
      nodeStatuses.some(({ targetRevision = 0 }) => targetRevision > before) ||
      'no node targets a new revision yet'
    );
  };
  await waitUntil('a new revision', hasStarted, { withinMs: 2 * 60_000, everyMs: 500, signal });
}
