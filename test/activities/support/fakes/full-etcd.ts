import type { TestContext } from 'node:test';
import { scriptHashes } from '../../../../activities/shell/scripts.ts';
import { decimalId } from '../../../../domain/cluster/etcd/member-id.ts';
import type { EtcdSpaceParameters } from '../../../../domain/runbooks/etcd-space/parameters.ts';
import { etcdParameters as etcdParams, fakeMasters, type FakeMasters, memberIds, runId } from './masters.ts';
import { clusterWith } from './node.ts';

export const mebibyte = 1024 ** 2;
export const names = Object.keys(memberIds);

/** Three masters whose history has filled the quota. master-1 is the leader and has raised the alarm. */
export function fullEtcd(t: TestContext) {
  const masters = fakeMasters(t);
  for (const name of names) {
    const on = masters.of(name);
    on.write('fake/space/file', String(2048 * mebibyte));
    on.write('fake/space/used', String(2000 * mebibyte));
    on.write('fake/space/quota', String(2048 * mebibyte));
    on.write('fake/space/leader', name === 'master-1' ? '1' : '0');
  }
  masters.writeShared('alarm', decimalId(memberIds['master-1'] ?? ''));
  const cluster = clusterWith('master-0');
  cluster.masters = Object.fromEntries(names.map((name) => [name, { address: '10.0.0.1' }]));
  return { masters, access: { cluster, transport: masters.transport, signal: new AbortController().signal } };
}

/** Sets the bytes in use after compaction. */
export function setInUse(masters: FakeMasters, mebibytes: number): void {
  for (const name of names) masters.of(name).write('fake/space/used', String(mebibytes * mebibyte));
}

export function spaceParameters(): EtcdSpaceParameters {
  const members = names.map((node) => ({ node, memberId: memberIds[node] ?? '' }));
  const [executor = { node: '', memberId: '' }] = members;
  return { runId, scripts: scriptHashes(), clusterId: etcdParams().clusterId, members, executor };
}
