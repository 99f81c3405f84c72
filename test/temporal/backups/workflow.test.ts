import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { failure } from '../../../activities/common/failure.ts';
import type { NodeStreamCall, NodeTransport } from '../../../activities/connections/node/transport.ts';
import { createClusterActivities } from '../../../activities/index.ts';
import { runCommandLine } from '../../../client/command-line.ts';
import { exitCodes } from '../../../client/exit-codes.ts';
import { poll } from '../../../lib/wait.ts';
import { createActivities } from '../../../worker/activities.ts';
import { loadInventory, realClusters } from '../../../worker/config/inventory.ts';
import { createGauges } from '../../../worker/metrics/gauges.ts';
import {
  type HealthCheckResult,
  healthCheckScheduleId,
  recoveryWorkflowId,
} from '../../../workflows/messages.ts';
import { certificate } from '../../activities/support/certificates.ts';
import { fakeConsole } from '../../client/support/console.ts';
import { archiveOf, recipient, snapshotOf } from '../../support/backups/backups.ts';
import { until } from '../support/processes.ts';
import { recordLast } from '../support/record-history.ts';
import { startTestTemporal } from '../support/temporal.ts';
import { withWorker } from '../support/workers.ts';

const temporal = await startTestTemporal();
after(() => temporal.close());
const { pem } = await certificate('CN=etcd-ca');
const masterNames = (length: number) => Array.from({ length }, (_, index) => `master-${index}`);

/** May return the result of the restore test. `check` runs when a master is inspected. */
type Send = ((call: NodeStreamCall) => Promise<{ untested: string } | void>) & {
  check?: (node: string) => void;
};
const sendArchive = async ({ body }: NodeStreamCall, snapshot = snapshotOf()) => {
  const archive = await archiveOf(snapshot);
  await body(archive, archive.length);
};

/** Healthy masters, of which master-0 leads. test/lab/kubeadm-1/backups.test.ts runs the real scripts. */
function mastersThat(send: Send, nodes: string[]): NodeTransport {
  const members = nodes.map((name, index) => ({ ID: index + 1, name, clientURLs: [`https://${name}:2379`] }));
  return {
    async run({ node, script }) {
      send.check?.(node);
      if (script !== 'check-backup-source.sh') throw failure('NodeUnreachable', 'not part of this test');
      const header = { cluster_id: 7, member_id: nodes.indexOf(node) + 1, revision: 4711 };
      const status = [{ Status: { header, version: '3.6.5', leader: 1, dbSize: 200_000 } }];
      return {
        status: JSON.stringify(status),
        members: JSON.stringify({ header, members }),
        spare: '9000000000',
        apiServer: 'yes',
      };
    },
    async stream(call) {
      const tested = (await send(call)) ?? {
        untested: '',
        hash: '123',
        testMs: '2000',
        compared: call.args![4]!,
      };
      return { ...tested, revision: '4711', encryptionKeys: 'aescbc:1', authorities: pem };
    },
  };
}

interface Site {
  cluster: string;
  cpr: (line: string) => Promise<{ code: number; text: string }>;
  files: () => string[];
}

/** Runs `work` with a worker for an OpenShift cluster of its own. */
async function withSite(
  t: TestContext,
  send: Send,
  work: (site: Site) => Promise<void>,
  { backups = '{ keep: 1 }', nodes = masterNames(3) } = {},
) {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-backups-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const cluster = `c${crypto.randomUUID().slice(0, 8)}`;
  const masters = nodes.map((node, index) => `${node}: { address: 192.0.2.${index + 1} }`).join();
  const entry = `api: { kubeconfig: k }, masters: { ${masters} }, approvals: open, snapshots: { directory: ., recipient: ${recipient} }, backups: ${backups}`;
  const config = join(directory, 'clusters.yaml');
  writeFileSync(config, `clusters: { ${cluster}: { ${entry} } }`);
  const inventory = await loadInventory(config);
  const onCluster = createClusterActivities(
    (name) => realClusters(inventory)[name],
    () => mastersThat(send, nodes),
  );
  const cpr = async (line: string) => {
    const terminal = fakeConsole({ env: { CPR_CONFIG: config, TEMPORAL_ADDRESS: temporal.server.address } });
    const code = await runCommandLine([...line.split(' '), cluster], terminal.io);
    return { code, text: terminal.out() + terminal.err().replaceAll(/\s+/g, ' ') };
  };
  const files = () => readdirSync(directory).filter((name) => name !== 'clusters.yaml');
  await withWorker(
    temporal,
    { inventory, activities: { ...createActivities(inventory), ...onCluster } },
    () => work({ cluster, cpr, files }),
  );
}

async function untilFindings(cpr: Site['cpr'], ...expected: string[]) {
  const read = async () =>
    (JSON.parse((await cpr('diagnose -o json')).text) as HealthCheckResult).findings
      .map(({ code }) => code)
      .filter((code) => code.startsWith('Backup'));
  // Temporal's visibility store may lag.
  const isExpected = (codes: string[]) => codes.join() === expected.join();
  assert.deepEqual(await poll(read, { until: isExpected, maxTries: 20, everyMs: 200 }), expected);
}

test('a backup comes from a follower, and replaces the expired one', (t) =>
  withSite(t, sendArchive, async ({ cpr, files }) => {
    const first = await cpr('snapshots create');
    assert.match(first.text, /stored and tested.*from master-1.*live member on\s+master-2/s);
    const { record, deleted } = JSON.parse((await cpr('snapshots create -o json')).text);
    assert.deepEqual(
      [deleted, files().length, files().every((name) => name.includes(record.run))],
      [1, 2, true],
    );
    await recordLast(temporal.client, 'EtcdBackup', 'backup-stored');
  }));

for (const { title, size, down, source, witness } of [
  {
    title: 'a single master is compared with itself',
    size: 1,
    down: [],
    source: 'master-0',
    witness: 'master-0',
  },
  {
    title: 'five masters avoids the leader and two that are down',
    size: 5,
    down: ['master-1', 'master-2'],
    source: 'master-3',
    witness: 'master-4',
  },
]) {
  const check = (node: string) => {
    if (down.includes(node)) throw failure('NodeUnreachable', 'No route to host');
  };
  const send = Object.assign((call: NodeStreamCall) => sendArchive(call), { check });
  const work = async ({ cpr, files }: Site) => {
    const { node, backup } = JSON.parse((await cpr('snapshots create -o json')).text).record;
    assert.deepEqual([node, backup.test.comparedWith], [source, witness]);
    assert.deepEqual([backup.platform, backup.test.result, files().length], ['openshift', 'passed', 2]);
  };
  test(`the backup of ${title}`, (t) => withSite(t, send, work, { nodes: masterNames(size) }));
}

const breakOffOnMaster1: Send = async (call) => {
  if (call.node !== 'master-1') return sendArchive(call);
  await call.body((await archiveOf(snapshotOf(2e6))).subarray(0, 1e6), 2e6);
  throw failure('NodeUnreachable', 'connection lost');
};

test('after a lost connection, the retry uses another master and leaves one backup', (t) => {
  return withSite(t, breakOffOnMaster1, async ({ cpr, files }) => {
    assert.match((await cpr('snapshots create')).text, /from master-2/);
    assert.equal(files().length, 2);
  });
});

test('a failed backup deletes nothing, and is a finding until one succeeds', (t) => {
  let isBroken = false;
  const send: Send = (call) => sendArchive(call, isBroken ? snapshotOf().fill(0, 0, 100) : snapshotOf());
  const work = async ({ cpr, files }: Site) => {
    await untilFindings(cpr, 'BackupOverdue');
    await cpr('snapshots create');
    const stored = files();
    isBroken = true;
    const { code, text } = await cpr('snapshots create');
    assert.deepEqual([code, /integrity trailer/.test(text), files()], [exitCodes.error, true, stored]);
    await untilFindings(cpr, 'BackupFailed');
    await recordLast(temporal.client, 'EtcdBackup', 'backup-failed');
    await cpr('pause --reason=maintenance');
    assert.equal((await cpr('snapshots create')).code, exitCodes.refused);
    await cpr('resume --reason=done');
    await untilFindings(cpr, 'BackupFailed');
    isBroken = false;
    await cpr('snapshots create');
    await untilFindings(cpr);
  };
  return withSite(t, send, work, { backups: '{ every: 6h, keep: 1 }' });
});

test('a permanent refusal is not retried', (t) => {
  const check = t.mock.fn(() => {
    throw failure('PreconditionFailed', 'etcd is external');
  });
  return withSite(
    t,
    Object.assign(async () => {}, { check }),
    async ({ cpr }) => {
      assert.match((await cpr('snapshots create')).text, /etcd is external.*not temporary/);
      // One attempt, and the cleanup.
      assert.equal(check.mock.callCount(), 2 * 3);
    },
  );
});

const withoutEtcdutl: Send = (call) => sendArchive(call).then(() => ({ untested: 'there is no etcdutl' }));

test('a backup that cannot be tested is stored with the reason', (t) =>
  withSite(t, withoutEtcdutl, async ({ cpr, files }) => {
    const { code, text } = await cpr('snapshots create');
    assert.match(text, /stored, but untested.*Skipped: there is no etcdutl/s);
    assert.deepEqual([code, files().length], [exitCodes.findings, 2]);
  }));

test('a lost backup and a failed deletion are findings', (t) =>
  withSite(
    t,
    sendArchive,
    async ({ cpr }) => {
      const { path } = JSON.parse((await cpr('snapshots create -o json')).text);
      rmSync(path);
      await untilFindings(cpr, 'BackupOverdue', 'BackupUnusable');
      // Not even root can delete this as a file.
      mkdirSync(path);
      assert.equal((await cpr('snapshots create')).code, exitCodes.done);
      await untilFindings(cpr, 'BackupRetentionFailed');
    },
    { backups: '{ every: 6h, keep: 1 }' },
  ));

test('a recovery stops a running backup, and a pause keeps one from starting', (t) => {
  const started = Promise.withResolvers<void>();
  const hang: Send = ({ signal }) =>
    new Promise((_resolve, reject) => {
      signal!.addEventListener('abort', () => reject(new Error('aborted')));
      started.resolve();
    });
  return withSite(t, hang, async ({ cluster, cpr, files }) => {
    const running = cpr('snapshots create');
    await started.promise;
    const recovery = await temporal.client.workflow.start('EtcdRecovery', {
      workflowId: recoveryWorkflowId(cluster),
      taskQueue: 'unserved',
    });
    const { code, text } = await running;
    assert.deepEqual([code, /EtcdRecovery is running/.test(text), files()], [exitCodes.refused, true, []]);
    await recordLast(temporal.client, 'EtcdBackup', 'backup-stopped');
    await recovery.terminate();
    await cpr('pause --reason=maintenance');
    assert.match((await cpr('snapshots create')).text, /No backup was taken.*maintenance/s);
  });
});

test('the schedule follows the inventory, and its backups appear in the metrics', (t) =>
  withSite(
    t,
    sendArchive,
    async ({ cluster, cpr, files }) => {
      assert.match((await cpr('snapshots schedule')).text, /created \(every 30 d\)/);
      assert.match((await cpr('snapshots schedule')).text, /unchanged/);
      await temporal.client.schedule.getHandle(`backup/${cluster}`).trigger();
      await until(async () => files().some((name) => name.endsWith('.json')));

      await cpr('schedule set --every=30d');
      await temporal.client.schedule.getHandle(healthCheckScheduleId(cluster)).trigger();
      const [{ time }] = JSON.parse((await cpr('snapshots list -o json')).text);
      const worker = {
        connection: temporal.client.connection,
        namespace: 'default',
        version: 'test',
        clusters: [cluster],
      };
      const scrape = createGauges();
      const samples = ['backup', 'backup_tested'].map(
        (name) => `cpr_${name}_timestamp_seconds{cluster="${cluster}"} ${Date.parse(time) / 1000}\n`,
      );
      await until(() =>
        scrape(worker as never, true).then((text) => samples.every((one) => text.includes(one))),
      );
    },
    { backups: '{ every: 30d }' },
  ));
