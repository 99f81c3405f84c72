import assert from 'node:assert/strict';
import { generateKeyPairSync, hash } from 'node:crypto';
import { describe, it } from 'node:test';
import { stringify } from 'yaml';
import { observeHost } from '../../../../activities/cluster/host/observe-host.ts';
import { fakeNode } from '../../support/fakes/node.ts';

function makeKey() {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return {
    public: publicKey.export({ type: 'spki', format: 'pem' }),
    private: privateKey.export({ type: 'pkcs8', format: 'pem' }),
    sum: hash('sha256', publicKey.export({ type: 'spki', format: 'der' })).slice(0, 12),
  };
}

const [old, next] = [makeKey(), makeKey()];
const both = [old.sum, next.sum].toSorted();

/** The content of each file that a flag names, and the fingerprints. */
const cases: Record<string, [(string | undefined)[], string[] | undefined]> = {
  'one key': [[old.public], [old.sum]],
  'two keys in one file': [[old.public + next.public], both],
  'a repeated flag': [[old.public.trim(), next.public], both],
  'a missing file': [[old.public, undefined], undefined],
  'a damaged key': [[old.public, next.public.replace(/\n.{20}/, '\n')], undefined],
  'a private key': [[old.public, next.public + next.private], undefined],
};

describe('the service account keys of a master', { concurrency: 3 }, () => {
  for (const [name, [files, expected]] of Object.entries(cases))
    it(`are ${expected ? 'known' : 'unknown'} with ${name}`, async (t) => {
      const node = fakeNode(t, 'master-1', { platformName: 'kubeadm' });
      const flags = files.map((_, index) => `--service-account-key-file=/pki/${index}.pub`);
      const container = {
        name: 'kube-apiserver',
        image: 'kube-apiserver',
        command: ['kube-apiserver', ...flags],
        volumeMounts: [{ name: 'pki', mountPath: '/pki' }],
      };
      const spec = { containers: [container], volumes: [{ name: 'pki', hostPath: { path: '/srv/keys' } }] };
      node.write(
        'etc/kubernetes/manifests/kube-apiserver.yaml',
        stringify({ apiVersion: 'v1', kind: 'Pod', spec }),
      );
      for (const [index, text] of files.entries()) if (text) node.write(`srv/keys/${index}.pub`, text);

      const run = t.mock.method(node.transport, 'run');
      const { host } = await observeHost(node.transport, 'master-1', { signal: t.signal, timeoutMs: 60_000 });
      assert.deepEqual(host.serviceAccountKeys, expected);
      assert.doesNotMatch(JSON.stringify(await run.mock.calls[0]!.result), /PRIVATE KEY/);
    });
});
