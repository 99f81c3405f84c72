import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import {
  installBootstrapCredential,
  installDurableBootstrap,
} from '../../../activities/kubelet-auth-recovery/install-bootstrap.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { bootstrapRequester } from '../../../domain/cluster/kubelet/names.ts';
import { token } from '../support/certificates.ts';
import { fakeCluster } from '../support/fakes/cluster.ts';
import { nodeServer as server } from '../support/fakes/node.ts';
import { stubTransport } from '../support/stub-transport.ts';

const input = {
  cluster: 'fake',
  node: 'master-1',
  runId: 'r1',
  scripts: scriptHashes(),
  server,
  caSha256: 'ca',
  expectedBootstrapSha256: 'file',
};
const usable = {
  server,
  caSha256: 'ca',
  ca: 'Y2E=',
  proved: 'yes',
  sha256: 'file',
  ours: 'yes',
  accepted: 'yes',
  durable: 'yes',
  subject: bootstrapRequester,
  bootstrapServer: server,
  bootstrapCaSha256: 'ca',
  now: '0',
  expires: '3600',
};

async function nodeWith(t: TestContext, change: Record<string, string>) {
  const cluster = await fakeCluster(t);
  const scripts: string[] = [];
  const transport = stubTransport(async ({ script }) => {
    scripts.push(script);
    return { ...usable, ...change };
  });
  const access = { cluster: cluster.connection, transport, signal: t.signal };
  return { cluster, access, wasReplaced: () => scripts.includes('install-bootstrap.sh') };
}

describe('a bootstrap credential', () => {
  for (const [install, fields] of [
    [installBootstrapCredential, ['ours', 'expires']],
    [installDurableBootstrap, ['durable', 'subject']],
  ] as const)
    for (const field of ['nothing', 'accepted', 'bootstrapServer', 'bootstrapCaSha256', ...fields])
      it(`${install.name}, if ${field} is unknown`, async (t) => {
        const { access, wasReplaced } = await nodeWith(t, { [field]: '' });
        await install(access, input);
        assert.equal(wasReplaced(), field !== 'nothing');
      });

  for (const [what, claims] of Object.entries({
    'never expires': { sub: bootstrapRequester },
    'is for another account': { sub: 'other', exp: 4e9 },
  }))
    it(`is not installed if the new token ${what}`, async (t) => {
      const { cluster, access, wasReplaced } = await nodeWith(t, { ours: 'no' });
      cluster.interfere = ({ path }) =>
        path.endsWith('/token') ? { body: { status: { token: token(claims) } } } : undefined;
      await assert.rejects(installBootstrapCredential(access, input), /short-lived token/);
      assert.equal(wasReplaced(), false);
    });
});
