import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseHost } from '../../../../activities/cluster/etcd/parse/host.ts';
import { countSignatures } from '../../../../client/must-gather/read/logs/etcd-log.ts';
import { diagnose } from '../../../../domain/diagnosis/diagnose.ts';
import { etcdNode } from '../../../activities/support/etcd/node.ts';
import { dataCorrupt } from '../../../support/etcd/faults.ts';
import { healthyGathering, inDirectory, readGathered, standardFiles } from '../support/archives.ts';

/** One line for each signature, plus near misses. */
const lines = [
  'wal: crc mismatch',
  '{"level":"fatal","msg":"failed to open WAL","error":"wal: file not found"}',
  '{"level":"fatal","msg":"failed to open WAL","error":"open: permission denied"}',
  '{"level":"panic","msg":"failed to open database","error":"invalid database"}',
  '{"level":"panic","msg":"failed to open database","error":"timeout"}',
  'panic: tocommit(9) is out of range [lastIndex(3)]. Was the raft log corrupted, truncated, or lost?',
  'panic: freepages: failed to get all reachable pages (page 7: multiple references)',
  'member "https://10.78.0.13:2380" dataDir has been destroyed and must be removed from the cluster',
  'Expected node IP to be 10.78.0.23 got 10.78.0.13',
  '{"level":"fatal","msg":"discovery failed","error":"tls: private key does not match public key"}',
  'x509: certificate is valid for 10.78.0.13, 127.0.0.1, not 10.78.0.23',
  'the member has been permanently removed from the cluster',
  'write /var/lib/etcd/member/wal/0.tmp: no space left on device',
  '{"level":"warn","msg":"found different hash values from remote peer"}',
  '{"level":"error","msg":"checkInitialHashKV failed","error":"8e found data inconsistency with peers"}',
  '{"level":"info","msg":"ready to serve client requests"}',
];

describe('the tail of an etcd log in a must-gather', () => {
  it('yields the same signatures as a live node observation', async (t) => {
    const node = await etcdNode(t);
    node.write('fake/logs/etcd-0', `${lines.join('\n')}\n`);
    const seen = parseHost(
      await node.transport.run({
        node: 'master-1',
        script: 'observe-etcd.sh',
        runId: 'observe',
        args: ['master-1'],
        timeoutMs: 60_000,
      }),
    );
    assert.deepEqual(countSignatures([lines], 3), seen.log);
  });

  it('identifies the member that cannot read its data', async (t) => {
    const seen = { ...healthyGathering(), etcd: dataCorrupt('master-2') };
    const log = 'namespaces/openshift-etcd/pods/etcd-master-2/etcd/etcd/logs/previous.log';
    const { observation, open, etcd } = await readGathered(
      inDirectory(t, [...standardFiles(seen), [log, `2026-11-22T12:00:00Z ${lines[1]}\n`]]),
    );
    const [first] = diagnose(observation, open, etcd);
    assert.deepEqual([first?.code, first?.node], ['EtcdMemberDataCorrupt', 'master-2']);
  });
});
