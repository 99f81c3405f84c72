import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { chmodSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { checkEtcd } from '../../../../activities/access/masters.ts';
import { databaseWithKey, entry, logOf, revisionKey } from '../../support/etcd/files.ts';
import { serveGateway } from '../../support/etcd/gateway.ts';
import { fakeNode } from '../../support/fakes/node.ts';

const node = 'master-2';
const programs = 'proc/42/root/usr/local/bin';
const apiManifest = 'etc/kubernetes/manifests/kube-apiserver.yaml';
const member = '/var/lib/etcd/member';
const installed = '/registry/configmaps/kube-system/kubeadm-config';
const support = (file: string) => readFileSync(new URL(`../../support/${file}`, import.meta.url));

/** A kubeadm master with member 8 of cluster `a1`. Every snapshot of it is a copy of /backup.db, at revision 9. */
function master(t: TestContext) {
  const on = fakeNode(t, node, { platformName: 'kubeadm' });
  const labels = { 'io.kubernetes.pod.namespace': 'kube-system', 'io.kubernetes.pod.name': `etcd-${node}` };
  const containers = [
    { id: 'c', metadata: { name: 'etcd' }, state: 'CONTAINER_RUNNING', createdAt: '1', labels },
  ];
  for (const [path, content] of Object.entries({
    'etc/kubernetes/manifests/etcd.yaml': support('kubeadm/etcd.yaml'),
    [apiManifest]: 'spec: {containers: [{image: "kube-apiserver:v1.34.3"}]}',
    'etc/kubernetes/pki/etcd/ca.crt': '',
    'fake/containers.json': JSON.stringify({ containers }),
    'fake/inspect/c': '{"info":{"pid":42}}',
    'fake/tools.sh': '',
    'fake/exec': '[{"HashKV":{"hash":5,"compact_revision":-1}}]',
    'bin/sleep': '#!/bin/sh\nexec /usr/bin/sleep 0.1',
    'proc/42/environ': 'PATH=/sbin:/usr/local/bin\0',
    'proc/meminfo': 'MemAvailable: 8000000 kB',
    [`${member}/snap/db`]: databaseWithKey(revisionKey(9)),
    [`${member}/wal/0.wal`]: logOf('a1', entry(2, 5)),
  }))
    on.write(path, content);
  for (const program of ['etcd', 'etcdctl', 'etcdutl']) {
    on.write(`${programs}/${program}`, support('fakes/etcd-tools.sh'));
    chmodSync(join(on.root, programs, program), 0o755);
  }
  const response = '{"header":{"cluster_id":"161","member_id":"8"},"version":"3.6.5","members":[{"ID":"8"}]}';
  serveGateway(on, { status: response, list: response });
  const plan = { way: 'snapshot', path: '/backup.db', identity: '', revision: '9' };
  const snapshot = (text = installed, alarm?: string) => {
    const pages = databaseWithKey(revisionKey(9), { buckets: alarm ? { alarm: [[alarm, '']] } : {} });
    const database = Buffer.concat([pages, Buffer.from(text.padEnd(512))]);
    plan.identity = hash('sha256', database);
    on.write('backup.db', Buffer.concat([database, Buffer.from(plan.identity, 'hex')]));
  };
  snapshot();
  const call = { node, runId: 'run' };
  return {
    ...on,
    snapshot,
    plan: (change: Partial<typeof plan>) => Object.assign(plan, change),
    tools: (code: string) => on.write('fake/tools.sh', code),
    prepare: () =>
      on.transport.run({
        ...call,
        script: 'prepare-restore.sh',
        args: [node, ...Object.values(plan), '1000', 'https://127.0.0.12:1'],
      }),
    backUp: () =>
      on.transport.stream({
        ...call,
        script: 'back-up-etcd.sh',
        args: [node, '161', '8', 'test-or-fail'],
        maxBytes: 1e6,
        body: async () => {},
      }),
  };
}

type Master = ReturnType<typeof master>;
type Case = [error: RegExp, ...changes: ((on: Master) => unknown)[]];

const failing = (command: string) => (on: Master) => on.tools(`[[ $* != *'${command}'* ]] || exit 1`);
const withoutEtcdutl = (on: Master) => on.remove(`${programs}/etcdutl`);
const fromSurvivor = (on: Master) => on.plan({ way: 'survivor', path: member, identity: 'a1' });
const underNoSpace = (on: Master) => on.snapshot(installed, '\x10\x01');

describe('prepare-restore.sh', { concurrency: 4 }, () => {
  const prepared = 'var/lib/etcd-quarantine-run/restored';

  it('prepares the approved snapshot once, and leaves nothing in the data directory', async (t) => {
    const on = master(t);
    assert.partialDeepStrictEqual(
      { ...(await on.prepare()) },
      { changed: 'yes', revision: '9', cluster: 'b2' },
    );
    assert.equal((await on.prepare())['changed'], 'no');
    assert.deepEqual([on.has(prepared), readdirSync(join(on.root, 'var/lib/etcd'))], [true, ['member']]);
  });

  const cases: Case[] = [
    [/run was aborted/, (on) => on.write('var/lib/etcd-recovery/run/aborted', '')],
    [/restored different/, (on) => on.write('var/lib/etcd-recovery/restores/run.started', '')],
    [/etcd:3.6.5-0 .*etcdutl or etcdctl/, withoutEtcdutl],
    [/restore source/, (on) => on.plan({ way: 'best' })],
    [/approved snapshot/, (on) => on.plan({ identity: 'ab' })],
    [/member no longer responds/, fromSurvivor, (on) => on.remove('fake/http-2379')],
    [/local member .*cluster c3/, fromSurvivor, (on) => on.plan({ identity: 'c3' })],
    [/snapshot save failed/, fromSurvivor, failing('snapshot save')],
    [/etcd\/member .*cluster c3/, (on) => on.plan({ way: 'copy', path: member, identity: 'c3' })],
    [/does not list member 7/, (on) => on.plan({ way: 'database', path: member, identity: '7' })],
    [/integrity trailer/, fromSurvivor, (on) => on.write('backup.db', Buffer.alloc(544))],
    [/page integrity check/, failing('snapshot status')],
    [/could not be verified/, (on) => on.tools('[ "$2" != status ] || exit 124')],
    [/at least 10/, (on) => on.plan({ revision: '10' })],
    [/CORRUPT alarm/, (on) => on.snapshot(installed, '\x10\x02')],
    [
      /does not have: aescbc:k/,
      (on) => on.snapshot('/registry/secrets/a\x10\x09\x18\x09\x20\x01\x2a\x20k8s:enc:aescbc:v1:k:'),
    ],
    [/different release/, (on) => on.snapshot('\nkind: ClusterConfiguration\nkubernetesVersion: v1.30.1\n')],
    [/snapshot restore failed/, failing('--mark-compacted')],
    [/etcd failed to start/, (on) => on.tools('[ "$program" = etcdutl ] || exit 1')],
    [/put failed/, failing(' put ')],
    [/not bump/, (on) => on.tools('revision=10')],
    [/must be defragmented/, underNoSpace, (on) => on.write('fake/full', '')],
    [/live objects alone/, underNoSpace, (on) => on.tools('[[ $* != *fields ]] || size=2147483000')],
  ];
  for (const [error, ...changes] of cases)
    it(`prepares nothing: ${error.source}`, async (t) => {
      const on = master(t);
      for (const change of changes) change(on);
      await assert.rejects(on.prepare(), error);
      assert.deepEqual([on.has(prepared), readdirSync(join(on.root, 'var/lib/etcd'))], [false, ['member']]);
    });
});

describe('back-up-etcd.sh', { concurrency: 4 }, () => {
  it('tests the backup, or without etcdutl says why not, as doctor does', async (t) => {
    const on = master(t);
    assert.partialDeepStrictEqual({ ...(await on.backUp()) }, { untested: '', hash: '5', revision: '9' });
    withoutEtcdutl(on);
    const untested = 'the etcd image registry.k8s.io/etcd:3.6.5-0 has no etcdutl';
    assert.partialDeepStrictEqual({ ...(await on.backUp()) }, { untested, revision: '9' });
    const { checks } = await checkEtcd({ transport: on.transport, signal: t.signal }, [node]);
    assert.match(checks[0]!.sentence, /no restore is possible: .* has no etcdutl/);
  });

  const cases: Case[] = [
    [/kube-apiserver.yaml is not valid YAML/, (on) => on.write(apiManifest, '[')],
    [
      /belongs to cluster 1/,
      (on) => serveGateway(on, { list: '{"header":{"cluster_id":"1"},"members":[{"ID":"8"}]}' }),
    ],
    [/is in memory/, (on) => on.write('fake/die', 'stat() { echo tmpfs; }')],
    [/the image has no etcdctl/, (on) => on.remove(`${programs}/etcdctl`)],
    [/snapshot save failed/, failing('snapshot save')],
    [/page integrity check/, failing('snapshot status')],
    [/revision .*snapshot is unknown/, withoutEtcdutl, (on) => on.write('backup.db', installed)],
    [/has lost its data/, (on) => on.snapshot('')],
    [/could not be archived/, (on) => on.write('fake/die', 'gzip() { return 1; }')],
    [/live cluster returned no hash/, (on) => on.write('fake/exec', '')],
    [/restore test failed: etcdutl snapshot restore/, failing('snapshot restore')],
    [/restored .*hash 6/, (on) => on.tools('hash=6')],
  ];
  for (const [error, ...changes] of cases)
    it(`sends and leaves nothing: ${error.source}`, async (t) => {
      const on = master(t);
      for (const change of changes) change(on);
      await assert.rejects(on.backUp(), error);
      assert.equal(on.has('var/lib/cpr-backup'), false);
    });
});
