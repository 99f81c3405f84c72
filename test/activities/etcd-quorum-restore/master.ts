import type { TestContext } from 'node:test';
import { inspectMaster } from '../../../activities/etcd-quorum-restore/inspect.ts';
import type { NodeScriptName } from '../../../domain/run/node-scripts.ts';
import { entry, logOf } from '../support/etcd/files.ts';
import { serveGateway } from '../support/etcd/gateway.ts';
import { clusterWith, type FakeNode, fakeNode } from '../support/fakes/node.ts';

export const manifest = 'etc/kubernetes/manifests/etcd-pod.yaml';
export const member = 'var/lib/etcd/member';
const quarantine = 'var/lib/etcd-quarantine-run';

/** A master with old data from cluster `a1` and restored data that the run has prepared. */
export function preparedMaster(t: TestContext) {
  const node = fakeNode(t);
  const { transport } = node;
  const shell = (text = '') => node.write('fake/die', `[ "$0" = bash ] || return 0\nss() { :; }\n${text}\n`);
  shell();
  node.write(`${member}/snap/db`, 'old');
  node.write(`${member}/wal/0.wal`, logOf('a1', entry(2, 5)));
  node.write(`${quarantine}/restored/member/snap/db`, 'restored');
  const access = { cluster: clusterWith('master-1'), transport, signal: t.signal };
  return {
    ...node,
    /** Runs before each script. */
    shell,
    /** Makes the member of cluster `a1` respond with this status. */
    responds: (status: object, httpStatus?: number) =>
      serveGateway(
        node,
        { status: JSON.stringify({ header: { cluster_id: '161', member_id: '8' }, ...status }) },
        httpStatus,
      ),
    run: ([script, ...args]: readonly [NodeScriptName, ...string[]]) =>
      transport.run({ node: 'master-1', script, runId: 'run', args: ['master-1', ...args] }),
    survey: () => inspectMaster(access, 'master-1', { scope: 'all', runId: 'observe' }),
  };
}

export const fence = ['fence-etcd.sh', '1000'] as const;
export const start = ['start-etcd.sh', 'restored'] as const;
export const unfence = ['unfence-etcd.sh'] as const;

/** Summarizes the live data, the quarantined data and the manifest. */
export function stateOf(node: FakeNode) {
  const data = [member, `${quarantine}/member`].map((path) =>
    node.has(path) ? node.read(`${path}/snap/db`) : 'none',
  );
  return `${data.join(' ')} ${node.has(manifest) ? 'manifest' : 'none'}`;
}
