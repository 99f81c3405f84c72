import assert from 'node:assert/strict';
import { it } from 'node:test';
import { compareWith, healthyCredentials } from './recorded-master.ts';

const pki = '/etc/kubernetes/pki';
const entryOf = (name: string) => new RegExp(`(?<= ${pki}/${name}\\n)(?:(?!==> ).*\\n)*`);
const contentOf = (name: string) => entryOf(name).exec(healthyCredentials)![0];

/** The differences after these files have been given another content. */
async function after(contents: Record<string, string>) {
  const credentials = Object.entries(contents).reduce(
    (text, [name, content]) => text.replace(entryOf(name), content),
    healthyCredentials,
  );
  const { items, reverted } = await compareWith({}, undefined, { credentials });
  return { items: items.filter(({ reference }) => reference === 'certificates'), reverted };
}

for (const name of ['apiserver.crt', 'etcd/peer.crt', 'front-proxy-client.crt'])
  it(`a damaged ${name} is issued again, without a choice`, async () => {
    const { items } = await after({ [name]: '' });
    assert.deepEqual(
      items.map(({ path, correction, consequence }) => [path, correction !== undefined, consequence]),
      [[`${pki}/${name}`, true, undefined]],
    );
  });

it("a damaged CA's certificate is restored from a kubeconfig", async () => {
  const { items, reverted } = await after({ 'ca.crt': '' });
  assert.equal(reverted(...items), contentOf('ca.crt'));
});

it('a CA without a copy is never created again', async () => {
  for (const name of ['etcd/ca.crt', 'ca.key']) {
    const { items } = await after({ [name]: '' });
    assert.deepEqual(
      items.map(({ path, correction }) => [path, correction]),
      [[`${pki}/${name}`, undefined]],
    );
  }
});

it('a CA that has signed none of the certificates signs new ones only by choice', async () => {
  const { items } = await after({ 'etcd/ca.crt': contentOf('ca.crt'), 'etcd/ca.key': contentOf('ca.key') });
  assert.deepEqual(
    items.map(({ consequence }) => consequence !== undefined),
    [true, true, true],
  );
});

/** For each difference of the kubelet's serving pair, whether reverting it needs a choice. */
async function choicesFor(sha256: string, certificate: string, key: string) {
  const entries = Object.entries({ crt: certificate, key }).map(
    ([extension, content]) => `==> ${sha256} 1 /var/lib/kubelet/pki/kubelet.${extension}\n${content}\n`,
  );
  const { items } = await compareWith({}, undefined, { credentials: healthyCredentials + entries.join('') });
  return items
    .filter(({ reference, readBy }) => reference === 'certificates' && readBy.includes('kubelet'))
    .map(({ consequence }) => consequence !== undefined);
}

it("the kubelet's serving certificate is replaced if it is damaged, and by choice if a CA has signed it", async () => {
  assert.deepEqual(await choicesFor('missing', '', ''), []);
  assert.deepEqual(await choicesFor('abc', contentOf('apiserver.crt'), contentOf('apiserver.key')), []);
  assert.deepEqual(await choicesFor('abc', '', ''), [false]);
  assert.deepEqual(await choicesFor('abc', contentOf('apiserver.crt'), ''), [true]);
});
