import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { NodeTransport } from '../../../../activities/connections/node/transport.ts';
import { scriptHashes } from '../../../../activities/shell/scripts.ts';
import { decimalId } from '../../../../domain/cluster/etcd/member-id.ts';
import type { EtcdParameters } from '../../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { fakeNode, type FakeNode } from './node.ts';

export const runId = 'er-7f3a-master-2';
const clusterId = 'cdf818194e3a8c32';
/** Greater than 2^63, to catch conversions to a float or a signed integer. */
export const memberIds: Record<string, string> = {
  'master-0': '9e73c4c6d0f1a2b3',
  'master-1': 'a1b2c3d4e5f60718',
  'master-2': 'ff00ff00ff00ff01',
};

/** Three fake masters that share one etcd cluster, and a transport to all of them. */
export interface FakeMasters {
  transport: NodeTransport;
  of(name: string): FakeNode;
  /** Lines of `id name peers`, with hexadecimal IDs. */
  members(): string[];
  setMembers(lines: string[]): void;
  /** Writes a cluster-wide control file, such as `loses-reply`, `refuses` or `revision`. */
  writeShared(file: string, content?: string): void;
}

export function fakeMasters(t: TestContext): FakeMasters {
  const shared = mkdtempSync(join(tmpdir(), 'cpr-etcd-'));
  t.after(() => rmSync(shared, { recursive: true }));
  const writeShared = (file: string, content = '') => writeFileSync(join(shared, file), content);
  const nodes = new Map<string, FakeNode>();
  // Created lazily, because most tests need only one or two.
  const of = (name: string) => {
    const node = nodes.get(name) ?? fakeMaster(t, name, shared);
    nodes.set(name, node);
    return node;
  };
  const masters: FakeMasters = {
    transport: {
      run: (call) => of(call.node).transport.run(call),
      stream: (call) => of(call.node).transport.stream(call),
    },
    of,
    members: () =>
      readFileSync(join(shared, 'members'), 'utf8')
        .split('\n')
        .filter((line) => line !== '')
        .map((line) => line.replace(/^\d+/, (id) => BigInt(id).toString(16))),
    setMembers: (lines) =>
      writeShared('members', lines.map((line) => `${line.replace(/^[0-9a-f]+/, decimalId)}\n`).join('')),
    writeShared,
  };
  writeShared('cluster', decimalId(clusterId));
  writeShared('revision', '4711');
  masters.setMembers(Object.entries(memberIds).map(([name, id]) => `${id} ${name} ${peerOf(name)}`));
  return masters;
}

function fakeMaster(t: TestContext, name: string, shared: string): FakeNode {
  const node = fakeNode(t, name);
  node.write('fake/member', decimalId(memberIds[name] ?? ''));
  node.write('fake/name', name);
  symlinkSync(shared, join(node.root, 'fake/etcd'));
  node.write('var/lib/etcd/member/snap/db', 'pages of a database');
  node.write('var/lib/etcd/member/wal/0.wal', 'log');
  node.write('etc/kubernetes/manifests/etcd-pod.yaml', `# revision 7, byte for byte\nkind: Pod\n`);
  return node;
}

export function peerOf(name: string): string {
  return `https://10.0.0.1${name.slice(-1)}:2380`;
}

/** Plan parameters for replacing the member on master-2, now at 10.0.0.22, through master-0. */
export function etcdParameters(change: Partial<EtcdParameters> = {}): EtcdParameters {
  const memberOn = (node: string) => ({ node, memberId: memberIds[node] ?? '', peerUrls: [peerOf(node)] });
  return {
    runId,
    scripts: scriptHashes(),
    clusterId,
    cause: 'data-corrupt',
    strategy: 'replace',
    operator: 'revision-gated',
    target: {
      node: 'master-2',
      nodeUid: 'uid-of-master-2',
      addresses: ['10.0.0.22'],
      member: { id: memberIds['master-2'] ?? '', peerUrls: [peerOf('master-2')] },
    },
    executor: memberOn('master-0'),
    survivors: [memberOn('master-0'), memberOn('master-1')],
    certificates: { cure: 'none', secrets: [] },
    overrides: 'absent',
    remediators: [],
    recipient: '',
    ...change,
  };
}
