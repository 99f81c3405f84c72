import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { connect } from 'node:tls';
import type { Lab } from '../../../../lab/lab.ts';
import { memberLines, secretOf, until } from './operator.ts';

/**
 * Asserts, without waiting, that three started voters serve a linearizable read and have the same data at one revision.
 */
export async function assertEtcdHealthy(lab: Lab): Promise<void> {
  const members = await memberLines(lab, 'master-0');
  const voters = members.filter((line) => line.includes(', started, ') && line.endsWith('false'));
  assert.equal(members.length, 3, members.join('\n'));
  assert.equal(voters.length, 3, members.join('\n'));
  const peers = lab.masters.map((node) => `https://${lab.address(node)}:2380`);
  assert.deepEqual(voters.map((line) => line.split(', ')[3] ?? '').toSorted(), peers.toSorted());
  for (const node of lab.masters) await lab.etcdctl(node, ['endpoint', 'health']);
  assert.equal((await lab.etcdctl('master-0', ['alarm', 'list'])).trim(), '');
  await assertSameData(lab);
}

interface HashResponse {
  HashKV: { hash: number; compact_revision?: number };
}

interface StatusResponse {
  Status: { header: { revision: number } };
}

/**
 * Compares the three hashes at one revision. Retries, because a compaction changes the hash and reaches the members at
 * slightly different times.
 */
async function assertSameData(lab: Lab): Promise<void> {
  await until('the same hash on all three members', 1, async () => {
    const status = await lab.etcdctl('master-0', ['endpoint', 'status', '-w', 'json']);
    const [first] = JSON.parse(status) as StatusResponse[];
    const revision = `--rev=${first?.Status.header.revision}`;
    const hashes = await Promise.all(
      lab.masters.map(async (node) => {
        const response = await lab.etcdctl(node, ['endpoint', 'hashkv', revision, '-w', 'json']);
        return (JSON.parse(response) as HashResponse[])[0]?.HashKV.hash;
      }),
    );
    return (new Set(hashes).size === 1 && hashes[0] !== undefined) || `${revision}: ${hashes.join(', ')}`;
  });
}

/**
 * Asserts that the node's certificates include its current address: in the secrets, in the pod mounts, and as served.
 */
export async function assertCertificatesHaveAddress(lab: Lab, node: string): Promise<void> {
  await assertSecretsHaveAddress(lab, node);
  const name = `IP Address:${lab.address(node)}`;
  assert.ok(
    (await servedNames(lab.address(node))).includes(name),
    `the serving certificate of etcd on ${node}`,
  );
}

/** Checks the certificates that the next revision would install on the node. */
export async function assertSecretsHaveAddress(lab: Lab, node: string): Promise<void> {
  const name = `IP Address:${lab.address(node)}`;
  const all = await secretOf(lab, 'etcd-all-certs');
  for (const kind of ['etcd-peer', 'etcd-serving', 'etcd-serving-metrics']) {
    const own = await secretOf(lab, `${kind}-${node}`);
    assert.ok(sansIn(own.data['tls.crt']).includes(name), `secret ${kind}-${node}`);
    assert.ok(sansIn(all.data[`${kind}-${node}.crt`]).includes(name), `${kind}-${node} in etcd-all-certs`);
  }
}

function sansIn(base64: string | undefined): string[] {
  if (base64 === undefined) return [];
  return (new X509Certificate(Buffer.from(base64, 'base64')).subjectAltName ?? '').split(', ');
}

function servedNames(host: string): Promise<string[]> {
  return new Promise((resolve, reject) => {
    // etcd requires a client certificate, but presents its own first.
    const socket = connect({ host, port: 2379, rejectUnauthorized: false, timeout: 5000 }, () => {
      resolve((socket.getPeerCertificate().subjectaltname ?? '').split(', '));
      socket.destroy();
    });
    socket.on('timeout', () => socket.destroy(new Error(`${host}: no response within 5 s`)));
    socket.on('error', reject);
  });
}
