import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, before, describe, it, type TestContext } from 'node:test';
import { CreateMultipartUploadCommand, ListMultipartUploadsCommand } from '@aws-sdk/client-s3';
import pLimit from 'p-limit';
import { checkBucket } from '../../../activities/access/snapshot-storage.ts';
import { eachCopy, listCopies, newestCopy } from '../../../activities/connections/storage/copies.ts';
import { type Bucket, writeText } from '../../../activities/connections/storage/object-store.ts';
import { s3Store } from '../../../activities/connections/storage/s3.ts';
import { defaultBackupPolicy } from '../../../domain/backups/backup.ts';
import { copyName } from '../../../domain/backups/record.ts';
import { freePorts } from '../../../worker/local-server/ports.ts';
import { checkCopy } from '../../../worker/storage/copies.ts';
import { clusterWith } from '../../activities/support/fakes/node.ts';
import { backupDetails, snapshotOf, storeSample } from '../../support/backups/backups.ts';
import { type S3Server, startS3Server, withoutS3 } from '../../support/backups/s3-server.ts';
import { testStore } from '../../support/backups/store-contract.ts';

process.env['AWS_EC2_METADATA_DISABLED'] = 'true';

type Rejection = [status: number, code: string];
const denied: Rejection = [403, 'AccessDenied'];
const key = { run: 'eb-1', time: '2026-11-28T06:00:00.000Z' };
const backup = backupDetails();

describe('a bucket', { skip: withoutS3 }, () => {
  let server: S3Server;
  before(async () => (server = await startS3Server()));
  after(() => server[Symbol.asyncDispose]());

  function open(t: TestContext, change: Partial<Bucket> = {}) {
    const store = s3Store({ ...server.bucket(`${randomUUID()}/etcd/`), ...change });
    t.after(() => store[Symbol.dispose]());
    return store;
  }
  const unfinishedUploads = async () =>
    (await server.client.send(new ListMultipartUploadsCommand({ Bucket: 'backups' }))).Uploads ?? [];

  /** A proxy that adds a rule of another provider, or of a bucket policy. */
  async function rejecting(
    t: TestContext,
    [status, code]: Rejection,
    matches: (incoming: IncomingMessage) => boolean,
  ) {
    const proxy = createServer((incoming, response) => {
      const { method, url = '', headers } = incoming;
      if (!matches(incoming))
        return void incoming.pipe(
          request(server.bucket().endpoint + url, { method, headers }, (answer) =>
            answer.pipe(response.writeHead(answer.statusCode!, answer.headers)),
          ),
        );
      const error = `<Error><Code>${code}</Code><Message>Rejected</Message></Error>`;
      incoming.resume().on('end', () => response.writeHead(status).end(error));
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    t.after(() => proxy.close());
    return { endpoint: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
  }

  testStore(open);

  it('takes retries and later backups although it forbids deletion', async (t) => {
    const store = open(t, await rejecting(t, denied, ({ method }) => method === 'DELETE'));
    const failed = { ...key, cluster: 'lab', kind: 'backup', time: '2026-11-28T05:59:00.000Z' } as const;
    await writeText(store, `${copyName(failed)}.unfinished`, JSON.stringify(failed));
    await writeText(store, copyName(failed), 'partial');
    await storeSample(store, key, { backup });
    await storeSample(store, { run: 'eb-2', time: '2026-11-30T06:00:00.000Z' }, { backup });
    assert.deepEqual(await Array.fromAsync(eachCopy(store, 'lab'), (copy) => copy.fault ?? copy.key.run), [
      'eb-2',
      'eb-1',
    ]);
    await assert.rejects(store.remove('one'), /etcd\/one: cannot delete: access denied/);
  });

  it('may respond with 404 when a missing object is deleted', async (t) => {
    await open(t, await rejecting(t, [404, 'NoSuchKey'], () => true)).remove('absent');
    await assert.rejects(open(t, await rejecting(t, [404, 'NoSuchBucket'], () => true)).remove('absent'));
  });

  it('gets the checksum that Object Lock requires with every object and part', async (t) => {
    const store = open(
      t,
      await rejecting(
        t,
        [400, 'InvalidRequest'],
        ({ method, headers }) => method === 'PUT' && !headers['content-md5'],
      ),
    );
    await storeSample(store, key, { backup, snapshot: snapshotOf(6 * 1024 ** 2) });
    assert.equal((await listCopies(store, 'lab')).length, 1);
  });

  it('shows a backup that may be listed but not read as unreadable', async (t) => {
    const allowed = open(t, { prefix: 'denied/' });
    await storeSample(allowed, key, { backup });
    const store = open(t, {
      prefix: 'denied/',
      ...(await rejecting(t, denied, ({ url }) => url!.includes('GetObject'))),
    });
    assert.deepEqual(await Array.fromAsync(eachCopy(store, 'lab'), ({ fault }) => fault?.status), [
      'unreadable',
    ]);
    const { faults } = await checkCopy({ ...(await newestCopy(allowed, 'lab'))!, store }, [], () => {});
    assert.match(faults.join(), /cannot read: access denied/);
  });

  it('keeps no object of a `cpr doctor` that was canceled or killed', async (t) => {
    const store = open(t, { prefix: 'canceled/' });
    const cluster = clusterWith('master-0');
    const prefix = `doctor_${cluster.name}_`;
    const kept = [`${prefix}${randomUUID()}_${Number.MAX_SAFE_INTEGER}`, `${prefix}notes`];
    for (const name of [...kept, `${prefix}${randomUUID()}_1`]) await writeText(store, name, 'x');
    const cancel = new AbortController();
    const proxy = await rejecting(t, denied, ({ method }) => {
      if (method === 'GET') cancel.abort();
      return false;
    });
    const backups = { ...defaultBackupPolicy, s3: { ...server.bucket('canceled/'), ...proxy } };
    await checkBucket({ cluster: { ...cluster, backups }, signal: cancel.signal });
    assert.deepEqual([...(await store.list('')).keys()], kept);
  });

  it('finds the newest backup behind more than 1,000 objects', async (t) => {
    const store = open(t);
    const names = Array.from({ length: 1010 }, (_, index) => `backup_lab_2020_${index}`);
    await pLimit(16).map(names, (name) => writeText(store, name, 'x'));
    await storeSample(store, key, { backup });
    assert.equal((await newestCopy(store, 'lab'))?.record.run, key.run);
  });

  it('aborts the parts of a killed upload', async (t) => {
    await server.client.send(new CreateMultipartUploadCommand({ Bucket: 'backups', Key: 'killed/one' }));
    assert.equal((await unfinishedUploads()).length, 1);
    await open(t, { prefix: 'killed/' }).removeUnfinished('one');
    assert.deepEqual(await unfinishedUploads(), []);
  });

  it('keeps the stored backups, and no parts, if it fills up during an upload', async (t) => {
    // SeaweedFS enforces quotas only from its shell, so a proxy sends the response of a full MinIO.
    const store = open(
      t,
      await rejecting(t, [507, 'XMinioStorageFull'], ({ url }) => /partNumber=[3-9]/.test(url!)),
    );
    await storeSample(store, key, { backup });
    const large = { backup, snapshot: snapshotOf(40 * 1024 ** 2) };
    await assert.rejects(
      storeSample(store, { ...key, run: 'eb-2' }, large),
      /eb-2.tar.age: cannot write: HTTP 507, XMinioStorageFull: Rejected/,
    );
    assert.deepEqual([(await store.list('')).size, await unfinishedUploads()], [2, []]);
  });

  it('names wrong credentials, a missing file, a missing bucket and a refused connection', async (t) => {
    const [port] = await freePorts(1);
    for (const [change, kind, message] of [
      [{ credentials: server.credentials.wrong }, 'denied', /access denied with the credentials in .*wrong/],
      [{ credentials: '/nowhere' }, 'denied', /no S3 credentials were found in \/nowhere/],
      [{ bucket: 'absent' }, 'denied', /the bucket does not exist/],
      [{ endpoint: `http://127.0.0.1:${port}` }, 'other', /connection to http.* failed: .*ECONNREFUSED/],
    ] as const)
      await assert.rejects(listCopies(open(t, change), 'lab'), { kind, message });
  });

  it('is checked by `cpr doctor`, which leaves nothing in it', async (t) => {
    const check = async (change: Partial<Bucket>) => {
      const backups = { ...defaultBackupPolicy, s3: { ...server.bucket('doctor/'), ...change } };
      return (await checkBucket({ cluster: { ...clusterWith('master-0'), backups }, signal: t.signal }))[0]
        ?.state;
    };
    assert.deepEqual(
      [await check({}), await check({ credentials: server.credentials.readOnly })],
      ['good', 'wrong'],
    );
    assert.equal((await open(t, { prefix: 'doctor/' }).list('')).size, 0);
  });
});
