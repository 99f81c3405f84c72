import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'yaml';
import { kubeconfigText } from '../../../client/rescue/discovery/credential.ts';

const tls = { ca: Buffer.from('ca'), cert: Buffer.from('cert'), key: Buffer.from('key') };

for (const [host, saved, serverName] of [
  ['api-int.prod.test', 'api.prod.test', 'api-int.prod.test'],
  ['api.prod.test', 'api.prod.test', undefined],
  ['127.0.0.1', '192.0.2.10', undefined],
] as const)
  test(`the saved kubeconfig for ${host} connects to ${saved}, and verifies ${serverName ?? 'that name'}`, () => {
    const credential = { clusterName: '', server: new URL(`https://${host}:6443`), tls, expiresAt: 0 };
    const { cluster } = parse(kubeconfigText('prod', credential, '192.0.2.10')).clusters[0];
    assert.deepEqual([cluster.server, cluster['tls-server-name']], [`https://${saved}:6443`, serverName]);
  });
