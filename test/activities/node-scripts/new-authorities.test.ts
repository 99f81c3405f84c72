import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, it, type TestContext } from 'node:test';
import { parse, stringify } from 'yaml';
import { backUpKubelet } from '../../../activities/kubelet/back-up.ts';
import {
  installBootstrapCredential,
  installDurableBootstrap,
} from '../../../activities/kubelet/install-bootstrap.ts';
import type { NodeScriptName } from '../../../activities/node-scripts/scripts.ts';
import { certificate, token } from '../support/certificates.ts';
import { fails } from '../support/failures.ts';
import { fakeCluster } from '../support/fakes/cluster.ts';
import { bootstrapFile, fakeNode, type FakeNode, nodeServer } from '../support/fakes/node.ts';

const node = 'master-1';
const runId = 'run-1';
const bootstrap = 'etc/kubernetes/kubeconfig';
const own = 'var/lib/kubelet/kubeconfig';
const sub = 'system:serviceaccount:openshift-machine-config-operator:node-bootstrapper';
const temporary = token({ sub, exp: 4e9 });
const [oldCa, newCa] = (await Promise.all(['CN=old-ca', 'CN=new-ca'].map((name) => certificate(name)))).map(
  ({ pem }) => pem,
) as [string, string];

interface Kubeconfig {
  clusters: { cluster: Record<string, string> }[];
}

/** What the machine-config operator does to a kubeconfig: other authorities, the same credential, and its own way of writing. */
function giveAuthorities(on: FakeNode, path: string, ...authorities: string[]): void {
  const file = parse(on.read(path)) as Kubeconfig;
  const text = authorities.join('');
  file.clusters[0]!.cluster['certificate-authority-data'] = Buffer.from(text).toString('base64');
  on.write(path, stringify({ ...file, preferences: {} }, { lineWidth: 0, indentSeq: false }));
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

function run(on: FakeNode, script: NodeScriptName, args: string[] = [], input = '') {
  return on.transport.run({ node, script, runId, args: [node, ...args], input, timeoutMs: 30_000 });
}

/** Backed up with the old authority; `expected` is what people have approved to be replaced. */
async function backedUp(t: TestContext): Promise<{ on: FakeNode; expected: string }> {
  const on = fakeNode(t);
  for (const path of [bootstrap, own]) giveAuthorities(on, path, oldCa);
  await run(on, 'back-up-kubelet.sh');
  on.acceptTokens(temporary);
  return { on, expected: hashOf(on.read(bootstrap)) };
}

describe(
  'when the machine-config operator gives a node new authorities of the API',
  { concurrency: 4 },
  () => {
    it('the bootstrap file that was approved is replaced all the same, and an abort puts back the newer one', async (t) => {
      const { on, expected } = await backedUp(t);
      giveAuthorities(on, bootstrap, oldCa, newCa);
      const newer = on.read(bootstrap);
      await run(on, 'install-bootstrap.sh', [expected], bootstrapFile(temporary));
      assert.match(on.read(bootstrap), new RegExp(temporary));
      assert.equal((await run(on, 'restore-kubelet.sh'))['changed'], 'yes');
      assert.equal(on.read(bootstrap), newer);
      assert.equal((await run(on, 'restore-kubelet.sh'))['changed'], 'no');
    });

    it('a file with another credential is still refused', async (t) => {
      const { on, expected } = await backedUp(t);
      on.write(bootstrap, bootstrapFile('somebody else’s'));
      const install = run(on, 'install-bootstrap.sh', [expected], bootstrapFile(temporary));
      await assert.rejects(install, fails('PreconditionFailed'));
      await assert.rejects(run(on, 'restore-kubelet.sh'), fails('PreconditionFailed'));
    });

    it('an abort leaves the file that was found as it is by then', async (t) => {
      const { on } = await backedUp(t);
      giveAuthorities(on, bootstrap, oldCa, newCa);
      const newer = on.read(bootstrap);
      const { changed, why } = await run(on, 'restore-kubelet.sh');
      assert.deepEqual([changed, on.read(bootstrap)], ['no', newer]);
      assert.match(why ?? '', /with newer authorities of the API/);
    });

    it('the credential of the run is still known for its own: it is put back, and the run is not called over with it', async (t) => {
      const { on, expected } = await backedUp(t);
      await run(on, 'install-bootstrap.sh', [expected], bootstrapFile(temporary));
      giveAuthorities(on, bootstrap, oldCa, newCa);
      await assert.rejects(
        run(on, 'conclude-run.sh', ['healed']),
        /temporary credential of this run is still in/,
      );
      const { changed, why } = await run(on, 'restore-kubelet.sh');
      assert.deepEqual([changed, hashOf(on.read(bootstrap))], ['yes', expected]);
      assert.match(why ?? '', /new authorities since, which it does not name/);
    });

    it('the run goes on to the durable file, with the new authorities; but not with none of the old ones', async (t) => {
      const { on, expected } = await backedUp(t);
      const cluster = await fakeCluster(t);
      const reach = {
        cluster: cluster.connection,
        transport: on.transport,
        signal: new AbortController().signal,
      };
      const pins = { cluster: 'fake', node, runId, server: nodeServer, caSha256: hashOf(oldCa) };
      assert.equal((await backUpKubelet(reach, pins)).changed, false);
      cluster.interfere = ({ path }) => {
        if (path.endsWith('/token')) queueMicrotask(() => on.acceptTokens(...cluster.minted));
        return undefined;
      };
      for (const path of [bootstrap, own]) giveAuthorities(on, path, oldCa, newCa);
      await installBootstrapCredential(reach, { ...pins, expectedBootstrapSha256: expected });
      on.acceptTokens(cluster.durableToken);
      giveAuthorities(on, bootstrap, newCa, oldCa);
      assert.equal((await installDurableBootstrap(reach, pins)).changed, true);
      const written = parse(on.read(bootstrap)) as Kubeconfig;
      const authorities = written.clusters[0]?.cluster['certificate-authority-data'] ?? '';
      assert.equal(Buffer.from(authorities, 'base64').toString(), oldCa + newCa);
      giveAuthorities(on, own, newCa);
      await assert.rejects(installDurableBootstrap(reach, pins), /not the one that was approved/);
    });
  },
);
