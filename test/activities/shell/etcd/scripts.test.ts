import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, rmSync, statSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { parseHash } from '../../../../activities/cluster/etcd/parse/etcdctl.ts';
import { parseFreeSpace, parseHost } from '../../../../activities/cluster/etcd/parse/host.ts';
import { parseView } from '../../../../activities/cluster/etcd/parse/member-view.ts';
import type { EtcdHost } from '../../../../domain/cluster/etcd/observation.ts';
import { certificate } from '../../support/certificates.ts';
import { serveGateway } from '../../support/etcd/gateway.ts';
import { containersOf, database, etcdNode, manifestOf, writeCertificate } from '../../support/etcd/node.ts';
import { fails } from '../../support/failures.ts';
import type { FakeNode } from '../../support/fakes/node.ts';

const concurrency = 4;
const data = 'var/lib/etcd';
const wal = `${data}/member/wal/0000000000000000-0000000000000000.wal`;
const manifest = 'etc/kubernetes/manifests/etcd-pod.yaml';

function run(on: FakeNode, script: 'observe-etcd.sh' | 'hash-etcd.sh', args: string[] = []) {
  const call = { node: 'master-1', script, runId: 'observe', timeoutMs: 60_000 };
  return on.transport.run({ ...call, args: ['master-1', ...args] });
}

/** Observes a healthy master after `change` has modified it. */
async function hostAfter(
  t: TestContext,
  change: (on: FakeNode) => void | Promise<void> = () => undefined,
): Promise<EtcdHost> {
  const on = await etcdNode(t);
  await change(on);
  return parseHost(await run(on, 'observe-etcd.sh'));
}

function remove(on: FakeNode, path: string): void {
  rmSync(join(on.root, path), { recursive: true });
}

/** A node that can reach one member, at `open`; the other members refuse connections. */
async function oneListening(t: TestContext): Promise<{ on: FakeNode; open: string }> {
  const listener = createServer().listen(0, '127.0.0.1');
  t.after(() => listener.close());
  await once(listener, 'listening');
  // A TCP server always has an AddressInfo.
  const open = `127.0.0.1:${(listener.address() as AddressInfo).port}`;
  const on = await etcdNode(t);
  serveGateway(on, { list: on.read('fake/http-2379/list').replaceAll('127.79.0.12:2379', open) });
  return { on, open };
}

describe('observe-etcd.sh', { concurrency }, () => {
  it('finds no faults on a healthy master', async (t) => {
    const on = await etcdNode(t);
    const output = await run(on, 'observe-etcd.sh');
    const host = parseHost(output);
    assert.equal(host.data.state, 'present');
    assert.deepEqual(host.data.faults, []);
    assert.ok(host.data.freeBytes > 0 && host.data.writable);
    assert.equal(host.manifest.state, 'present');
    assert.equal(host.certificates.state, 'usable');
    assert.ok(Object.values(host.log).every((count) => count === 0));
    assert.ok(parseFreeSpace(output).freeBytes > 0);
    const view = parseView(output, 'etcdctl');
    assert.equal(view.read.known && view.read.value.healthy, true);
  });

  it('reports the same member through etcdctl if the gateway is disabled', async (t) => {
    const on = await etcdNode(t);
    const expected = parseView(await run(on, 'observe-etcd.sh', ['member']), '');
    serveGateway(on, { status: '', list: '', alarm: '', range: '' }, 404);
    assert.deepEqual(parseView(await run(on, 'observe-etcd.sh', ['member']), ''), expected);
  });

  it('reports a file that cannot be read as unknown, not as damaged', async (t) => {
    const host = await hostAfter(t, (on) =>
      on.write('fake/die', 'dd() { echo "dd: Permission denied" >&2; return 1; }'),
    );
    assert.partialDeepStrictEqual(host.data, { state: 'unknown', error: 'dd: Permission denied' });
    assert.deepEqual([host.data.faults, host.databaseDamaged], [[], undefined]);
  });

  it('queries only the member when nothing else is needed', async (t) => {
    const on = await etcdNode(t);
    const output = await run(on, 'observe-etcd.sh', ['member']);
    assert.deepEqual(
      Object.keys(output).filter((key) => !key.startsWith('member')),
      ['containers', 'reach'],
    );
    const full = await run(on, 'observe-etcd.sh');
    assert.deepEqual(parseView(output, 'etcdctl'), parseView(full, 'etcdctl'));
  });

  it('skips the reachability check for a member without quorum', async (t) => {
    const { on, open } = await oneListening(t);
    on.write('fake/reach', `[{"endpoint":"https://${open}","health":true,"took":"9ms"}]`);
    on.remove('fake/http-2379/range');
    const { read, members } = parseView(await run(on, 'observe-etcd.sh'), 'etcdctl');
    assert.deepEqual(read.known && read.value, { healthy: false, detail: 'connection refused' });
    assert.equal(members.known, true);
    assert.ok(!on.calls().some((call) => call.endsWith('endpoint health')));
  });

  it('reports free space in /var/lib for a snapshot, regardless of the etcd disk', () => {
    assert.equal(parseFreeSpace({ room: '7000', 'data.free': '5000' }).freeBytes, 7_000);
    assert.throws(() => parseFreeSpace({ 'data.free': '3000' }), /room/);
  });

  it('changes nothing, and prints no private key', async (t) => {
    const on = await etcdNode(t);
    const before = statSync(join(on.root, data, 'member/snap/db')).mtimeMs;
    const output = await run(on, 'observe-etcd.sh');
    assert.doesNotMatch(JSON.stringify(output), /PRIVATE KEY/);
    assert.equal(statSync(join(on.root, data, 'member/snap/db')).mtimeMs, before);
    assert.ok(!on.has('var/lib/etcd-recovery'));
  });

  it('distinguishes a missing data directory from an empty one', async (t) => {
    const states = [
      await hostAfter(t, (on) => remove(on, `${data}/member`)),
      await hostAfter(t, (on) => {
        remove(on, `${data}/member`);
        mkdirSync(join(on.root, data, 'member/wal'), { recursive: true });
      }),
    ].map((host) => host.data);
    assert.deepEqual(
      states.map(({ state, faults }) => [state, faults]),
      [
        ['missing', []],
        ['empty', []],
      ],
    );
  });

  it('finds a database with two invalid first pages, and accepts one with a single valid page', async (t) => {
    const overwritten = database((pages) => pages.fill(0xa5));
    const torn = database((pages) => pages.writeBigUInt64LE(7n, 16 + 48));
    const both = database((pages) => {
      for (const page of [0, 4096]) pages.writeBigUInt64LE(7n, page + 16 + 48);
    });
    const faultsOf = async (content: Uint8Array) =>
      (await hostAfter(t, (on) => on.write(`${data}/member/snap/db`, content))).data.faults;
    for (const bad of [overwritten, both, Buffer.alloc(0), database().subarray(0, 60)])
      assert.match((await faultsOf(bad)).join(), /neither meta page/);
    assert.deepEqual(await faultsOf(torn), []);
  });

  it('detects a missing WAL and one with an invalid first record', async (t) => {
    const zeros = await hostAfter(t, (on) => on.write(wal, Buffer.alloc(64)));
    assert.match(zeros.data.faults.join(), /valid record/);
    const gone = await hostAfter(t, (on) => remove(on, wal));
    assert.match(gone.data.faults.join(), /no file in/);
  });

  it('compares the manifest with the copy of its revision', async (t) => {
    const stateAfter = async (change: (on: FakeNode) => void) => (await hostAfter(t, change)).manifest.state;
    assert.equal(await stateAfter((on) => remove(on, manifest)), 'missing');
    assert.equal(await stateAfter((on) => on.write(manifest, 'kind: [')), 'unparsable');
    assert.equal(await stateAfter((on) => on.write(manifest, 'kind: ConfigMap')), 'unparsable');
    assert.equal(await stateAfter((on) => on.write(manifest, `${manifestOf('2')}# by hand\n`)), 'differs');
    // There is nothing to compare with if the copy was pruned or the operator did not create the revision.
    assert.equal(await stateAfter((on) => on.write(manifest, manifestOf('12'))), 'present');
  });

  it('reads the certificates as etcd does, and reports the worst fault', async (t) => {
    const [own, other] = [await certificate('CN=a'), await certificate('CN=b')];
    const old = await certificate('CN=old', { notAfter: new Date(Date.now() - 60_000) });
    const stateAfter = async (pem: string, key: string) => {
      const host = await hostAfter(t, (on) => writeCertificate(on, 'etcd-serving', pem, key));
      return host.certificates;
    };
    assert.deepEqual(await stateAfter(own.pem, other.key), {
      state: 'key-mismatch',
      detail: 'etcd-serving-master-1',
    });
    assert.equal((await stateAfter(old.pem, old.key)).state, 'expired');
    assert.equal((await stateAfter('nonsense', own.key)).state, 'unparsable');
    assert.equal((await stateAfter(own.pem, own.key)).state, 'usable');
    const missing = await hostAfter(t, (on) =>
      remove(
        on,
        'etc/kubernetes/static-pod-resources/etcd-certs/secrets/etcd-all-certs/etcd-peer-master-1.key',
      ),
    );
    assert.deepEqual(missing.certificates, { state: 'missing', detail: 'etcd-peer-master-1' });
  });

  it('reports neither logs nor a member when the container runtime is unresponsive', async (t) => {
    const on = await etcdNode(t);
    on.write('fake/runtime', 'refused');
    const output = await run(on, 'observe-etcd.sh');
    assert.match(output['runtimeError'] ?? '', /connection refused/);
    assert.equal(parseView(output, 'etcdctl').read.known, false);
  });

  it('runs no query when neither container is running', async (t) => {
    const on = await etcdNode(t);
    on.write('fake/containers.json', '{"containers":[]}');
    const output = await run(on, 'observe-etcd.sh');
    const { read } = parseView(output, 'etcdctl');
    assert.equal(read.known && read.value.healthy, false);
    assert.deepEqual(on.calls(), []);
  });

  it('runs no query while etcd is stopped, even if the etcdctl container is running', async (t) => {
    const on = await etcdNode(t);
    containersOf(on, { etcd: 'EXITED', before: 3 });
    const output = await run(on, 'observe-etcd.sh');
    const { read, members } = parseView(output, 'etcdctl');
    assert.equal(read.known && read.value.detail, 'the etcd container is not running');
    assert.equal(members.known, false);
    assert.deepEqual(on.calls(), []);
  });

  it('does not wait for members that refuse connections', async (t) => {
    const { on, open } = await oneListening(t);
    on.write('fake/reach', `[{"endpoint":"https://${open}","health":true,"took":"9ms"}]`);
    const output = await run(on, 'observe-etcd.sh');
    assert.deepEqual(
      on.calls().filter((call) => call.endsWith('endpoint health')),
      [`shell https://${open} etcdctl --command-timeout=4s --dial-timeout=2s -w json endpoint health`],
    );
    const { reach } = parseView(output, 'etcdctl');
    assert.ok(reach.known);
    assert.deepEqual(
      reach.value.map(({ healthy, detail }) => [healthy, detail]),
      [
        [false, 'connection refused'],
        [true, 'took 9ms'],
        [false, 'connection refused'],
      ],
    );
  });

  it('keeps the `endpoint health` output when an unresponsive member causes exit code 1', async (t) => {
    const { on, open } = await oneListening(t);
    on.write(
      'fake/reach',
      `[{"endpoint":"https://${open}","health":false,"error":"context deadline exceeded"}]`,
    );
    const { reach } = parseView(await run(on, 'observe-etcd.sh'), 'etcdctl');
    assert.equal(reach.known && reach.value[1]?.detail, 'context deadline exceeded');
  });

  it('reports reachability as unknown when etcdctl prints none', async (t) => {
    const { on } = await oneListening(t);
    const { reach, members } = parseView(await run(on, 'observe-etcd.sh'), 'etcdctl');
    assert.equal(members.known, true);
    assert.equal(reach.known, false);
  });

  it('refuses a host with a different node name', async (t) => {
    const on = await etcdNode(t);
    on.unit({ Environment: 'KUBELET_NODE_NAME=master-7' });
    await assert.rejects(run(on, 'observe-etcd.sh'), fails('PreconditionFailed'));
  });
});

describe('hash-etcd.sh', { concurrency }, () => {
  const response =
    '[{"Endpoint":"https://localhost:2379","HashKV":{"header":{"cluster_id":9,"member_id":8,"revision":9},"hash":5,"compact_revision":2}}]';

  it('queries the local member for the hash at the given revision', async (t) => {
    const on = await etcdNode(t);
    on.write('fake/exec', response);
    const { hash = '' } = await run(on, 'hash-etcd.sh', ['1000']);
    assert.equal(parseHash(hash, 1000).hash, '5');
    assert.match(on.calls()[0] ?? '', /localhost:2379 etcdctl .* endpoint hashkv --rev=1000$/);
  });

  it('accepts a revision and nothing else', async (t) => {
    const on = await etcdNode(t);
    for (const revision of ['0', '-1', '1; reboot', ''])
      await assert.rejects(run(on, 'hash-etcd.sh', [revision]), fails('NodeScriptFailed'));
    assert.deepEqual(on.calls(), []);
  });
});
