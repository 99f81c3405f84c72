import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { inspectMaster } from '../../../activities/etcd-quorum-restore/inspect.ts';
import { transportTo } from '../../../activities/index.ts';
import { on } from '../../../lab/faults/shared/node-health.ts';
import type { Lab } from '../../../lab/lab.ts';
import { loadInventory, realClusters } from '../../../worker/config/inventory.ts';

const node = 'master-0';
const directory = '/var/lib/etcd-sample';
const snapshot = `${directory}/snapshot.db`;
const quarantine = '/var/lib/etcd-quarantine-sample';

/** The first step of a restore stops nothing, so it can run with the real tools next to a healthy cluster. */
export function testPrepareRestore(lab: Lab): void {
  const bash = (script: string) => on(lab, node, 'bash', '-ec', script);

  /** Runs `script` against a separate etcd with a 4 MiB quota. */
  const withEtcd = (data: string, script: string) =>
    bash(`export ETCDCTL_ENDPOINTS=http://127.0.0.1:12379 ETCDCTL_COMMAND_TIMEOUT=60s
      etcd --data-dir ${data} --quota-backend-bytes 4194304 --listen-peer-urls http://127.0.0.1:12380 \\
        --listen-client-urls $ETCDCTL_ENDPOINTS --advertise-client-urls $ETCDCTL_ENDPOINTS >/dev/null 2>&1 &
      trap 'kill $!; wait' EXIT
      etcdctl --dial-timeout 60s alarm list
      ${script}`);

  async function sample(t: TestContext, script: string) {
    t.after(() =>
      bash(
        `rm -rf ${directory} ${quarantine} /var/lib/etcd-recovery/{sample,restores/sample.*}; rmdir -p /var/lib/etcd-recovery/restores || :`,
      ),
    );
    await withEtcd(directory, `etcdctl put kept yes\n${script}\netcdctl snapshot save ${snapshot}`);
    const cluster = realClusters(await loadInventory(lab.inventory))[lab.name]!;
    const transport = transportTo(cluster);
    const seen = await inspectMaster({ cluster, transport, signal: t.signal }, node, {
      scope: 'all',
      runId: 'observe',
      snapshot,
    });
    const file = seen.snapshots[0]!;
    const prepare = (way = 'snapshot', path = snapshot, identity = file.trailer, ...more: string[]) => {
      const args = [
        node,
        way,
        path,
        identity,
        String(file.revision),
        '1000000',
        'http://127.0.0.1:12380',
        ...more,
      ];
      return transport.run({ node, script: 'prepare-restore.sh', runId: 'sample', args, timeoutMs: 180_000 });
    };
    return { file, data: seen.directories.find(({ path }) => path.startsWith(directory))!, prepare };
  }

  async function assertWritable() {
    const output = await withEtcd(
      `${quarantine}/restored`,
      'etcdctl put new 1; etcdctl get kept --print-value-only',
    );
    assert.equal(output.trim(), 'OK\nyes');
  }

  test('a snapshot taken under NOSPACE is restored with free space and without the alarm', async (t) => {
    const { file, prepare } = await sample(
      t,
      'for i in {1..50}; do printf %900000s | etcdctl put large || break; done',
    );
    assert.deepEqual(file.contents?.alarms, ['NOSPACE']);
    assert.equal((await prepare())['disarmed'], 'NOSPACE');
    assert.equal((await prepare())['changed'], 'no');
    await assertWritable();
  });

  test('data with the CORRUPT alarm is restored only if the plan accepted that', async (t) => {
    const { data, prepare } = await sample(
      t,
      `curl -sf --noproxy '*' $ETCDCTL_ENDPOINTS/v3/maintenance/alarm -d '{"action":"ACTIVATE","memberID":"7","alarm":"CORRUPT"}'`,
    );
    assert.deepEqual(data.contents?.alarms, ['CORRUPT']);
    await assert.rejects(prepare(), /CORRUPT alarm/);
    await prepare('copy', data.path, data.log!.clusterId, 'CORRUPT');
    await assertWritable();
  });

  test('restoring a copy with a damaged WAL fails with etcd’s error, but its database alone can be restored', async (t) => {
    const { data, prepare } = await sample(t, 'etcdctl put damaged in-the-wal; etcdctl put later 1');
    await bash(`LC_ALL=C sed -i s/in-the-wal/IN-THE-WAL/ ${data.path}/wal/*.wal`);
    await assert.rejects(prepare('copy', data.path, data.log!.clusterId), /crc mismatch/);
    await prepare('database', data.path, data.database!.members[0]!.id);
    await assertWritable();
  });

  test('only the encryption keys of live objects are required, and a missing one stops the restore', async (t) => {
    const { file, prepare } = await sample(
      t,
      `for i in {1..8}; do printf 'k8s:enc:aescbc:v1:deleted:%9000s' | etcdctl put /kubernetes.io/secrets/gone/$i; done
      for i in {1..8}; do printf 'k8s:enc:aesgcm:v1:7:\\0\\n%3000s' | etcdctl put /kubernetes.io/secrets/a/$i; done
      etcdctl put /kubernetes.io/secrets/a/b k8s:enc:aescbc:v1:rotated:x; etcdctl put /kubernetes.io/secrets/a/b k8s:enc:aesgcm:v1:8:x
      etcdctl put /openshift.io/routes/a/b k8s:enc:aescbc:v1:route:x
      etcdctl put /kubernetes.io/configmaps/a/manual 'values begin with k8s:enc:aescbc:v1:text:'
      etcdctl del --prefix /kubernetes.io/secrets/gone/; etcdctl compaction 23 --physical`,
    );
    assert.match(
      await bash(`grep -ac v1:deleted ${snapshot}`),
      /^[1-9]/,
      'free pages still have the deleted objects',
    );
    assert.deepEqual([file.contents?.requiredKeys, file.revision], [['aesgcm:7', 'aesgcm:8'], 23]);
    await assert.rejects(prepare(), /does not have: aesgcm:7 aesgcm:8/);
  });

  test('data that references other images is detected as a different release', async (t) => {
    const { file, prepare } = await sample(
      t,
      `etcdctl put /kubernetes.io/pods/a/b lab.local/hyperkube@sha256:${'0'.repeat(64)}`,
    );
    assert.equal(file.contents?.release, 'other');
    await assert.rejects(prepare(), /a different release/);
  });
}
