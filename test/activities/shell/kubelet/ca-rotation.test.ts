import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, it, type TestContext } from 'node:test';
import { parse, stringify } from 'yaml';
import { backUpKubelet } from '../../../../activities/cluster/kubelet/back-up.ts';
import {
  installBootstrapCredential,
  installDurableBootstrap,
} from '../../../../activities/kubelet-auth-recovery/install-bootstrap.ts';
import { scriptHashes } from '../../../../activities/shell/scripts.ts';
import type { NodeScriptName } from '../../../../domain/run/node-scripts.ts';
import { certificate, token } from '../../support/certificates.ts';
import { fails } from '../../support/failures.ts';
import { fakeCluster } from '../../support/fakes/cluster.ts';
import { bootstrapFile, fakeNode, type FakeNode, nodeServer } from '../../support/fakes/node.ts';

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

/** Rewrites a kubeconfig as the machine-config operator does: new CAs, same credential, different formatting. */
function setCaBundle(on: FakeNode, path: string, ...bundle: string[]): void {
  const file = parse(on.read(path)) as Kubeconfig;
  const text = bundle.join('');
  file.clusters[0]!.cluster['certificate-authority-data'] = Buffer.from(text).toString('base64');
  on.write(path, stringify({ ...file, preferences: {} }, { lineWidth: 0, indentSeq: false }));
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

function run(on: FakeNode, script: NodeScriptName, args: string[] = [], input = '') {
  return on.transport.run({ node, script, runId, args: [node, ...args], input, timeoutMs: 30_000 });
}

/** A node backed up with the old CA. `expected` is the hash of the file that was approved for replacement. */
async function backedUp(t: TestContext): Promise<{ on: FakeNode; expected: string }> {
  const on = fakeNode(t);
  for (const path of [bootstrap, own]) setCaBundle(on, path, oldCa);
  await run(on, 'back-up-kubelet.sh');
  on.acceptTokens(temporary);
  return { on, expected: hashOf(on.read(bootstrap)) };
}

describe('when the machine-config operator updates the API CA bundle on a node', { concurrency: 4 }, () => {
  it('the approved bootstrap kubeconfig is still replaced, and an abort restores the updated one', async (t) => {
    const { on, expected } = await backedUp(t);
    setCaBundle(on, bootstrap, oldCa, newCa);
    const newer = on.read(bootstrap);
    await run(on, 'install-bootstrap.sh', [expected], bootstrapFile(temporary));
    assert.match(on.read(bootstrap), new RegExp(temporary));
    assert.equal((await run(on, 'restore-kubelet.sh'))['changed'], 'yes');
    assert.equal(on.read(bootstrap), newer);
    assert.equal((await run(on, 'restore-kubelet.sh'))['changed'], 'no');
  });

  it('a file with a different credential is still refused', async (t) => {
    const { on, expected } = await backedUp(t);
    on.write(bootstrap, bootstrapFile('another token'));
    const install = run(on, 'install-bootstrap.sh', [expected], bootstrapFile(temporary));
    await assert.rejects(install, fails('PreconditionFailed'));
    await assert.rejects(run(on, 'restore-kubelet.sh'), fails('PreconditionFailed'));
  });

  it('an abort keeps the original file with its updated bundle', async (t) => {
    const { on } = await backedUp(t);
    setCaBundle(on, bootstrap, oldCa, newCa);
    const newer = on.read(bootstrap);
    const { changed, why } = await run(on, 'restore-kubelet.sh');
    assert.deepEqual([changed, on.read(bootstrap)], ['no', newer]);
    assert.match(why ?? '', /updated CA/);
  });

  it('the temporary credential is still recognized: it blocks completion and is rolled back', async (t) => {
    const { on, expected } = await backedUp(t);
    await run(on, 'install-bootstrap.sh', [expected], bootstrapFile(temporary));
    setCaBundle(on, bootstrap, oldCa, newCa);
    await assert.rejects(
      run(on, 'conclude-run.sh', ['healed']),
      /this run's temporary credential is still in/,
    );
    const { changed, why } = await run(on, 'restore-kubelet.sh');
    assert.deepEqual([changed, hashOf(on.read(bootstrap))], ['yes', expected]);
    assert.match(why ?? '', /lacks the API CA/);
  });

  it('the durable file gets the new bundle, unless the bundle lacks the approved CA', async (t) => {
    const { on, expected } = await backedUp(t);
    const cluster = await fakeCluster(t);
    const access = {
      cluster: cluster.connection,
      transport: on.transport,
      signal: new AbortController().signal,
    };
    const parameters = {
      cluster: 'fake',
      node,
      runId,
      scripts: scriptHashes(),
      server: nodeServer,
      caSha256: hashOf(oldCa),
    };
    assert.equal((await backUpKubelet(access, parameters)).changed, false);
    cluster.interfere = ({ path }) => {
      if (path.endsWith('/token')) queueMicrotask(() => on.acceptTokens(...cluster.minted));
      return undefined;
    };
    for (const path of [bootstrap, own]) setCaBundle(on, path, oldCa, newCa);
    await installBootstrapCredential(access, { ...parameters, expectedBootstrapSha256: expected });
    on.acceptTokens(cluster.durableToken);
    setCaBundle(on, bootstrap, newCa, oldCa);
    assert.equal((await installDurableBootstrap(access, parameters)).changed, true);
    const written = parse(on.read(bootstrap)) as Kubeconfig;
    const bundle = written.clusters[0]?.cluster['certificate-authority-data'] ?? '';
    assert.equal(Buffer.from(bundle, 'base64').toString(), oldCa + newCa);
    setCaBundle(on, own, newCa);
    await assert.rejects(installDurableBootstrap(access, parameters), /is not the approved CA/);
  });
});
