import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { parseHost } from '../../../../activities/cluster/etcd/parse/host.ts';
import type { EtcdHost } from '../../../../domain/cluster/etcd/observation.ts';
import { containersOf, etcdNode, manifestOf } from '../../support/etcd/node.ts';
import type { FakeNode } from '../../support/fakes/node.ts';

/** Observes a healthy master after `change` has written its logs. */
async function hostAfter(t: TestContext, change: (on: FakeNode) => void): Promise<EtcdHost> {
  const on = await etcdNode(t);
  change(on);
  const call = { node: 'master-1', script: 'observe-etcd.sh' as const, runId: 'observe', timeoutMs: 60_000 };
  return parseHost(await on.transport.run({ ...call, args: ['master-1'] }));
}

function writeLog(on: FakeNode, lines: string[]): void {
  on.write('fake/logs/etcd-0', lines.map((line) => `2026 stderr F ${line}\n`).join(''));
}

/** Messages from etcd 3.5 and 3.6, and from bbolt 1.3 and 1.4. */
const unreadable = [
  '{"level":"fatal","caller":"etcdserver/storage.go:96","msg":"failed to open WAL","error":"wal: file not found"}',
  '{"level":"fatal","caller":"etcdserver/storage.go:105","msg":"failed to read WAL, cannot be repaired","error":"wal: slice bounds out of range"}',
  '{"level":"fatal","caller":"etcdserver/bootstrap.go:634","msg":"failed to repair WAL","error":"unexpected EOF"}',
  '{"level":"panic","caller":"etcdserver/bootstrap.go:405","msg":"failed to recover from snapshot","error":"unexpected end of JSON input"}',
  '{"level":"fatal","msg":"discovery failed","error":"database file (/var/lib/etcd/member/snap/db) of the backend is missing"}',
  '{"level":"fatal","msg":"discovery failed","error":"database file (/var/lib/etcd/member/snap/db index 7) does not match with snapshot (index 100)"}',
  '{"level":"panic","msg":"8e9e05c52164694f state.commit 900 is out of range [800, 850]"}',
  'panic: unmarshal should never fail (proto: wrong wireType = 7 for field Type)',
  'panic: failed to recover store from backend',
  'panic: freepages: failed to get all reachable pages (page 2475294449906223648: out of bounds: 3758)',
  'panic: assertion failed: Page expected to be: 1203, but self identifies as 0',
  'panic: invalid freelist page: 66, page type is leaf',
  'panic: page 23 already freed',
  'panic: root bucket pgid (71) above high water mark (40)',
  'panic: detected duplicated free page ID: 8 in existing f.ids: [8 9]',
  'unexpected fault address 0x7f2b1c9d3000',
];

/** Other reasons why a member cannot open its files, and messages from a member that is waiting to be added. */
const notCorruption = [
  '{"level":"fatal","msg":"failed to open WAL","error":"[openAtIndex] openWALFiles failed: [openWALFiles] fileutil.TryLockFile failed: fileutil: file already locked"}',
  '{"level":"panic","msg":"failed to open database","path":"/var/lib/etcd/member/snap/db","error":"open /var/lib/etcd/member/snap/db: permission denied"}',
  'could not parse revision.json, falling back to WAL parsing. Err=open /var/lib/etcd/revision.json: no such file or directory',
  "could not find local cluster id: couldn't find cluster id in WAL or revision: wal: file not found",
  '{"level":"info","msg":"repaired WAL","error":"unexpected EOF"}',
];

/** The startup log of a member whose data differs from that of `peers` peers. */
const differing = (peers: number) =>
  [
    ...Array.from(
      { length: peers },
      (_, index) =>
        `{"level":"warn","caller":"etcdserver/corrupt.go:138","msg":"found different hash values from remote peer","local-member-id":"8e9e05c52164694f","remote-peer-id":"8e9e05c52164694${index}"}`,
    ),
    '{"level":"error","caller":"embed/etcd.go:276","msg":"checkInitialHashKV failed","error":"8e9e05c52164694f found data inconsistency with peers"}',
    '{"level":"fatal","caller":"etcdmain/etcd.go:183","msg":"discovery failed","error":"8e9e05c52164694f found data inconsistency with peers"}',
    '',
  ].join('\n');

describe('etcd logs in observe-etcd.sh', { concurrency: 4 }, () => {
  for (const [pattern, lines] of Object.entries({
    dataDestroyed: [
      'member "https://10.78.0.13:2380" dataDir has been destroyed and must be removed from the cluster',
    ],
    dataCorrupt: [
      '{"level":"panic","caller":"backend/backend.go:201","msg":"failed to open database","error":"invalid database"}',
      '{"level":"fatal","msg":"failed to recover v3 backend from snapshot"}',
      'wal: crc mismatch',
      'panic: tocommit(9000) is out of range [lastIndex(8100)]. Was the raft log corrupted, truncated, or lost?',
      ...unreadable,
    ],
    startedEmpty: [
      '{"level":"fatal","msg":"discovery failed","error":"member 8e9e05c52164694f has already been bootstrapped"}',
    ],
    addressRefused: [
      'Expected node IP to be 10.78.0.23 got 10.78.0.13',
      'Error: expected NODE_master_2_IP to be 10.78.0.23, got 10.78.0.13',
    ],
    certificateUnusable: [
      '{"level":"fatal","msg":"discovery failed","error":"tls: private key does not match public key"}',
      'open /etc/kubernetes/static-pod-certs/secrets/etcd-all-certs/etcd-peer-master-1.crt: no such file or directory',
    ],
    certificateRejected: ['x509: certificate is valid for 10.78.0.13, 127.0.0.1, not 10.78.0.23'],
    removed: ['the member has been permanently removed from the cluster'],
    diskFull: ['write /var/lib/etcd/member/wal/0.tmp: no space left on device'],
  })) {
    it(`detects the pattern: ${pattern}`, async (t) => {
      const { log } = await hostAfter(t, (on) => writeLog(on, lines));
      const others = Object.entries(log).filter(([name, count]) => name !== pattern && count > 0);
      // A line counts at most once, so the total shows that every line matched.
      assert.deepEqual([log[pattern as keyof typeof log], others], [lines.length, []]);
    });
  }

  it('detects a panic that CRI-O stored in hundreds of pieces', async (t) => {
    const frames = Array.from({ length: 60 }, () => ['P main.open', 'P (', 'P 0xc0001', 'F )']).flat();
    const records = ['P panic: ', 'P page 23 already freed', 'F ', ...frames];
    const { log } = await hostAfter(t, (on) =>
      on.write('fake/logs/etcd-0', records.map((record) => `2026 stderr ${record}\n`).join('')),
    );
    assert.equal(log.dataCorrupt, 1);
  });

  it('ignores an error that is far from the end of the log', async (t) => {
    const later = Array<string>(100).fill('{"level":"info","msg":"compacted"}');
    const { log } = await hostAfter(t, (on) => writeLog(on, ['wal: crc mismatch', ...later]));
    assert.equal(log.dataCorrupt, 0);
  });

  it('blames the database only for errors in its own pages', async (t) => {
    const lines = [
      '{"level":"panic","msg":"failed to recover v3 backend from snapshot","error":"failed to find database snapshot file (snap: snapshot file doesn\'t exist)"}',
      'panic: failed to recover v3 backend from snapshot',
      'panic: failed to recover from snapshot',
      '{"level":"fatal","msg":"discovery failed","error":"walpb: crc mismatch"}',
      '{"level":"fatal","msg":"discovery failed","error":"wal: max entry size limit exceeded"}',
    ];
    const intact = await hostAfter(t, (on) => writeLog(on, lines));
    assert.deepEqual([intact.log.dataCorrupt, intact.databaseDamaged], [lines.length, undefined]);
    const torn = await hostAfter(t, (on) => writeLog(on, [...lines, 'panic: page 23 already freed']));
    assert.equal(torn.databaseDamaged, true);
  });

  it('does not report corrupt data for lock errors, permission errors or harmless messages', async (t) => {
    const { log } = await hostAfter(t, (on) => writeLog(on, notCorruption));
    assert.equal(log.dataCorrupt, 0);
  });

  for (const [masters, peers, corrupt] of [
    [3, 2, 1],
    [3, 1, 0],
    [5, 3, 1],
    [5, 2, 0],
  ] as const) {
    it(`${corrupt ? 'blames' : 'does not blame'} a member whose data differs from ${peers} of its ${masters - 1} peers`, async (t) => {
      const { log } = await hostAfter(t, (on) => {
        const env = Array.from({ length: masters }, (_, index) => `NODE_master_${index}_ETCD_NAME`);
        on.write('etc/kubernetes/manifests/etcd-pod.yaml', `${manifestOf('2')}# ${env.join(' ')}\n`);
        on.write('fake/logs/etcd-0', differing(peers));
      });
      assert.equal(log.dataCorrupt, corrupt);
    });
  }

  it('reads the log of the next container if the listed one has been removed', async (t) => {
    const { log, logUnreadable } = await hostAfter(t, (on) => {
      containersOf(on, { etcd: 'EXITED' });
      on.write('fake/next-containers.json', on.read('fake/containers.json').replace('"etcd-0"', '"etcd-1"'));
      on.remove('fake/logs/etcd-0');
      on.write('fake/logs/etcd-1', 'panic: page 23 already freed\n');
    });
    assert.deepEqual([log.dataCorrupt, logUnreadable], [1, undefined]);
  });

  it('reports a log that stays unreadable', async (t) => {
    const { logUnreadable } = await hostAfter(t, (on) => {
      containersOf(on, { etcd: 'EXITED' });
      on.remove('fake/logs/etcd-0');
    });
    assert.equal(logUnreadable, true);
  });

  it('reads the logs of the last two etcd containers, and of no other pod', async (t) => {
    const line = 'wal: crc mismatch\n';
    const countIn = async (id: string) =>
      (
        await hostAfter(t, (on) => {
          containersOf(on, { etcd: 'RUNNING', before: 2 });
          on.write(`fake/logs/${id}`, line);
        })
      ).log.dataCorrupt;
    assert.deepEqual(
      [await countIn('etcd-2'), await countIn('etcd-1'), await countIn('etcd-0'), await countIn('stranger')],
      [1, 1, 0, 0],
    );
  });
});
