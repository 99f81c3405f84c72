import { type Candidate, chooseSources } from '../../domain/backups/source.ts';
import { readingOf } from '../cluster/readings.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { count, requireValue } from '../connections/node/script-values.ts';
import { parseView, requireKnown } from '../etcd/parse/member-view.ts';
import { runScript } from '../etcd/run-script.ts';

const INSPECT_MS = 45_000;

/** Asks every master whether it can provide a backup. Each also removes the files of a backup that was killed. */
export async function inspectSources(access: ClusterAccess, runId: string) {
  const masters = Object.keys(access.cluster.masters).map(async (node) => ({
    node,
    seen: await readingOf(inspect(access, node, runId), `ssh: check-backup-source.sh on ${node}`),
  }));
  const chosen = chooseSources(await Promise.all(masters));
  access.signal.throwIfAborted();
  return chosen;
}

async function inspect(access: ClusterAccess, node: string, runId: string): Promise<Candidate> {
  const values = await runScript(access, node, ['check-backup-source.sh'], INSPECT_MS, runId);
  const { self, status, members } = parseView(values, 'the local member');
  return {
    ...requireKnown(self),
    status: requireKnown(status),
    members: requireKnown(members),
    spareBytes: count(requireValue(values, 'spare'), 'spare'),
    hasApiServer: values['apiServer'] === 'yes',
  };
}
