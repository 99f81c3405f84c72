import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { readKubeconfig } from '../../../../activities/connections/api/kubeconfig.ts';
import { servingCertificate } from '../../support/certificates.ts';

const kubeconfig = `apiVersion: v1
kind: Config
current-context: cpr
contexts: [{ name: cpr, context: { cluster: prod, user: cpr } }]
clusters: [{ name: prod, cluster: { server: 'https://api.prod.test:6443', certificate-authority: ca.crt } }]
users: [{ name: cpr, user: { token: abc } }]
`;

/** Returns a path for a kubeconfig, next to its CA file. */
function kubeconfigPath(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-kubeconfig-'));
  t.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'ca.crt'), 'the CA');
  return join(directory, 'kubeconfig');
}

it('reads a UTF-16 kubeconfig saved by PowerShell, and resolves paths relative to it', async (t) => {
  const file = kubeconfigPath(t);
  for (const saved of [kubeconfig, Buffer.from(`\uFEFF${kubeconfig}`, 'utf16le')]) {
    writeFileSync(file, saved);
    const { server, tls } = await readKubeconfig(file);
    assert.equal(server, 'https://api.prod.test:6443');
    assert.equal(String(tls.ca), 'the CA');
  }
});

it('reuses connections while only the token in the kubeconfig changes', async (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  const file = kubeconfigPath(t);
  writeFileSync(join(file, '../client.crt'), (await servingCertificate('client')).pem);
  const agentFor = async (text: string) => {
    writeFileSync(file, text);
    return (await readKubeconfig(file, { keep: true })).agent;
  };
  const first = await agentFor(kubeconfig);
  assert.equal(await agentFor(kubeconfig.replace('abc', 'def')), first);
  const changes = {
    'another server': kubeconfig.replace('api.prod', 'api.next'),
    'a proxy': kubeconfig.replace('server:', "proxy-url: 'http://proxy.test:3128', server:"),
    'another proxy': kubeconfig.replace('server:', "proxy-url: 'http://other.test:3128', server:"),
    'a certificate': kubeconfig.replace('token: abc', 'client-certificate: client.crt'),
  };
  let last = first;
  for (const [change, text] of Object.entries(changes)) {
    const agent = await agentFor(text);
    assert.notEqual(agent, last, change);
    last = agent;
  }
});

it('opens new connections every 30 seconds, so that they reach an API server that has restarted', async (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  const file = kubeconfigPath(t);
  writeFileSync(file, kubeconfig);
  const agentAfter = async (ms: number) => {
    t.mock.timers.tick(ms);
    return (await readKubeconfig(file, { keep: true })).agent;
  };
  const first = await agentAfter(0);
  assert.equal(await agentAfter(29_000), first);
  const second = await agentAfter(1000);
  assert.notEqual(second, first);
  assert.equal(await agentAfter(1000), second);
});
