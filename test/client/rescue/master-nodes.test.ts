import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { PassThrough } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { addressOfNode, listMasterNodes } from '../../../client/rescue/discovery/master-nodes.ts';
import { servingCertificate } from '../../activities/support/certificates.ts';
import { fakeApi } from '../../activities/support/fakes/api.ts';
import { addressOf, fakeNetwork, membersOf } from './support/network.ts';

const nodes = membersOf(0, 1, 2).map(([name, address]) => ({ name, address }));
const items = nodes.map(({ name, address }) => ({
  metadata: { name },
  status: { addresses: [{ type: 'InternalIP', address }] },
}));

/** Lists the Nodes through a master whose own API server responds, while the endpoint refuses connections. */
async function listWithoutEndpoint(t: TestContext, { endpoint = 'api.test', readyStatus = 200 } = {}) {
  const serving = servingCertificate('kubernetes.default.svc');
  const api = await fakeApi(
    t,
    ({ path, query }) => {
      if (path === '/readyz') return { status: readyStatus, body: '' };
      return { body: { items: query.get('labelSelector')?.endsWith('/control-plane') ? items : [] } };
    },
    { serving, acceptsAnyone: true },
  );
  const network = fakeNetwork(t);
  network.master(0, { members: membersOf(0) });
  const { first } = await network.discover(0);
  assert.ok(first.credential);
  first.credential.server.hostname = endpoint;
  first.credential.tls.ca = Buffer.from((await serving).pem);
  first.login.dial = (host, port) =>
    host === '127.0.0.1' && port === first.apiPort
      ? connect(Number(new URL(api.server).port), host)
      : new PassThrough().destroy(new Error('Connection refused'));
  const listed = await listMasterNodes([first], t.signal);
  return { listed: listed.flatMap(addressOfNode), paths: api.calls.map(({ path }) => path) };
}

describe('the Nodes of the masters, if the API endpoint is down', () => {
  it("come from a master's own API server", async (t) => {
    assert.deepEqual((await listWithoutEndpoint(t)).listed, nodes);
  });

  it('do not come from an API server that is not ready, because its cache may be outdated', async (t) => {
    assert.deepEqual(await listWithoutEndpoint(t, { readyStatus: 500 }), { listed: [], paths: ['/readyz'] });
  });

  it('are not requested again from a master that is the endpoint', async (t) => {
    assert.deepEqual(await listWithoutEndpoint(t, { endpoint: addressOf(0) }), { listed: [], paths: [] });
  });
});
