import assert from 'node:assert/strict';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { issue, makeSigner } from '../../../lab/cluster/certificates/issue.ts';
import { type EtcdClient, EtcdError, memberCache, openEtcd } from '../../../lab/operator/etcd-client.ts';
import { healthy, member, three } from './support.ts';

const signer = await makeSigner('etcd-signer');
const serving = await issue(signer, { commonName: 'etcd', use: ['server'], addresses: ['127.0.0.1'] });
const client = await issue(signer, { commonName: 'client', use: ['client'] });
const servers: Server[] = [];
after(() => servers.forEach((server) => server.close()));

/** Starts a member that returns this response to every request. Resolves to its client URL. */
async function startFakeMember(status: number, body: object): Promise<string> {
  const tls = { cert: serving.cert, key: serving.key, ca: signer.cert, requestCert: true };
  const server = createServer(tls, (_request, response) => {
    response.writeHead(status).end(JSON.stringify(body));
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function etcdAt(...endpoints: string[]): EtcdClient {
  return openEtcd({ ca: signer.cert, cert: client.cert, key: client.key }, () => endpoints, 0);
}

const LIST = {
  members: [
    { ID: '2955203424586857209', name: 'master-2', peerURLs: ['https://10.0.0.13:2380'] },
    { ID: '9', peerURLs: ['https://10.0.0.23:2380'], isLearner: true },
  ],
};

test('a member list keeps every digit of an ID, and omitted fields default to empty', async () => {
  const [first, second] = await etcdAt(await startFakeMember(200, LIST)).members();
  assert.deepEqual([first?.id, first?.learner], ['2955203424586857209', false]);
  assert.deepEqual([second?.name, second?.clientUrls, second?.learner], ['', [], true]);
});

test('an unavailable member is skipped, but a rejection is final', async () => {
  const busy = await startFakeMember(503, { message: 'etcdserver: no leader' });
  const refusing = await startFakeMember(400, {
    message: 'can only promote a learner member which is in sync with leader',
  });
  const available = await startFakeMember(200, LIST);
  assert.equal((await etcdAt(busy, available).members()).length, 2);
  await assert.rejects(etcdAt(busy).members(), /no leader/);
  await assert.rejects(etcdAt(refusing, available).promote('9'), (error) => {
    return error instanceof EtcdError && /in sync with leader/.test(error.message);
  });
});

test("a learner is skipped, as by etcd's own client", async () => {
  const learner = await startFakeMember(400, { message: 'etcdserver: rpc not supported for learner' });
  assert.equal((await etcdAt(learner, await startFakeMember(200, LIST)).members()).length, 2);
});

test('a member that responds is healthy, and an unstarted member is not probed', async () => {
  const url = await startFakeMember(200, {});
  const results = await etcdAt(url).health([
    { ...member(0), clientUrls: [url] },
    { ...member(2), name: '', clientUrls: [] },
  ]);
  assert.deepEqual(
    results.map((each) => each.healthy),
    [true, false],
  );
});

test('the member cache is empty during a refresh, and keeps the error of a failed list', async () => {
  const failing = etcdAt();
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const cache = memberCache({
    ...failing,
    members: async () => three(member),
    health: async () => released.then(() => three(healthy)),
  });
  const stop = new AbortController();
  const running = cache.run(stop.signal, () => true);
  await sleep(5);
  assert.equal(cache.now(), undefined);
  release();
  await sleep(5);
  assert.equal(cache.now()?.length, 3);
  stop.abort();
  await running;
  const broken = memberCache(failing);
  const again = new AbortController();
  const refreshing = broken.run(again.signal, () => true);
  await sleep(5);
  assert.equal(broken.now(), 'no etcd endpoint is known');
  again.abort();
  await refreshing;
});
