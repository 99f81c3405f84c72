import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { deleteSecret, renewCertificates } from '../../../activities/etcd-recovery/certificates.ts';
import { forceRedeployment } from '../../../activities/etcd-recovery/redeploy.ts';
import { certificateSecrets } from '../../../domain/cluster/etcd/names.ts';
import type { CertificateRenewal } from '../../../domain/run/etcd/parameters.ts';
import { SubjectAlternativeNameExtension } from '../../../lib/x509.ts';
import { certificate } from '../support/certificates.ts';
import { fails } from '../support/failures.ts';
import { etcdParameters as paramsWith } from '../support/fakes/masters.ts';
import { fakeObjects } from '../support/fakes/objects.ts';
import { noTransport } from '../support/stub-transport.ts';

const node = 'master-2';
const [peer = '', serving = '', metrics = ''] = certificateSecrets(node);
const root = '/api/v1/namespaces/openshift-etcd/secrets';
const all = `${root}/etcd-all-certs`;
const key = 'etcd-serving-master-2.key';
const addresses = { stale: '10.0.0.12', fresh: '10.0.0.22' };
const pems = { stale: await pemFor(addresses.stale), fresh: await pemFor(addresses.fresh) };

type Age = keyof typeof addresses;

async function pemFor(address: string): Promise<string> {
  const extensions = [new SubjectAlternativeNameExtension([{ type: 'ip', value: address }])];
  const { pem } = await certificate('CN=etcd', { extensions });
  return Buffer.from(pem).toString('base64');
}

function parametersFor(cure: CertificateRenewal['cure'], secrets = certificateSecrets(node)) {
  return paramsWith({ certificates: { cure, secrets } });
}

async function setUp(t: TestContext, ages: { secrets?: Age[]; inAll?: Age } = {}) {
  const api = await fakeObjects(t);
  const { secrets = ['stale', 'stale', 'stale'], inAll = 'stale' } = ages;
  for (const [at, name] of certificateSecrets(node).entries())
    api.put(`${root}/${name}`, { data: { 'tls.crt': pems[secrets[at] ?? 'stale'], 'tls.key': 'a2V5' } });
  const entries = certificateSecrets(node).flatMap((name) => [
    [`${name}.crt`, pems[inAll]],
    [`${name}.key`, 'a2V5'],
  ]);
  api.put(all, { data: { ...Object.fromEntries(entries), 'etcd-peer-master-0.key': 'b3RoZXI=' } });
  return {
    api,
    access: { cluster: api.connection, transport: noTransport(), signal: new AbortController().signal },
  };
}

describe('removing one key from etcd-all-certs', { concurrency: 4 }, () => {
  it('removes only that key, once', async (t) => {
    const { api, access } = await setUp(t);
    const before = api.objects.get(all)?.['data'] as Record<string, string>;
    assert.equal((await renewCertificates(access, parametersFor('drop-from-all-certs'))).changed, true);
    const { [key]: gone, ...rest } = before;
    assert.equal(gone, 'a2V5');
    assert.deepEqual(api.objects.get(all)?.['data'], rest);
    assert.equal((await renewCertificates(access, parametersFor('drop-from-all-certs'))).changed, false);
    assert.equal(api.writes().length, 1);
  });

  it('keeps certificates that have become valid', async (t) => {
    const { api, access } = await setUp(t, { secrets: ['fresh', 'fresh', 'fresh'], inAll: 'fresh' });
    assert.equal((await renewCertificates(access, parametersFor('drop-from-all-certs'))).changed, false);
    assert.deepEqual(api.writes(), []);
  });

  it('rechecks when the operator wrote in the meantime', async (t) => {
    const { api, access } = await setUp(t);
    api.interfere = ({ method }) => {
      if (method !== 'PATCH') return undefined;
      for (const name of certificateSecrets(node))
        api.put(`${root}/${name}`, { data: { 'tls.crt': pems.fresh, 'tls.key': 'a2V5' } });
      const data = certificateSecrets(node).flatMap((name) => [
        [`${name}.crt`, pems.fresh],
        [`${name}.key`, 'bmV3'],
      ]);
      api.put(all, { data: Object.fromEntries(data) });
      return undefined;
    };
    assert.equal((await renewCertificates(access, parametersFor('drop-from-all-certs'))).changed, false);
    assert.equal((api.objects.get(all)?.['data'] as Record<string, string> | undefined)?.[key], 'bmV3');
  });

  it('is not repeated when the response was lost', async (t) => {
    const { api, access } = await setUp(t);
    api.interfere = ({ method }) => (method === 'PATCH' ? 'after' : undefined);
    assert.equal((await renewCertificates(access, parametersFor('drop-from-all-certs'))).changed, true);
    assert.equal(api.writes().length, 1);
  });
});

describe('deleting stale certificates', { concurrency: 4 }, () => {
  it('deletes only the stale Secrets in the plan, by UID and resource version', async (t) => {
    const { api, access } = await setUp(t, { secrets: ['stale', 'fresh', 'stale'] });
    const { sentence } = await renewCertificates(access, parametersFor('delete-secrets', [peer, serving]));
    assert.match(sentence, new RegExp(`^deleted ${peer}:`));
    assert.deepEqual(
      [...api.objects.keys()].sort(),
      [all, `${root}/${metrics}`, `${root}/${serving}`].sort(),
    );
    const [{ body } = { body: {} }] = api.writes();
    assert.deepEqual(Object.keys((body as { preconditions: object }).preconditions), [
      'uid',
      'resourceVersion',
    ]);
  });

  it('accepts a Secret that is already deleted', async (t) => {
    const { api, access } = await setUp(t);
    api.objects.delete(`${root}/${peer}`);
    assert.equal((await renewCertificates(access, parametersFor('delete-secrets', [peer]))).changed, false);
  });

  it('never deletes a Secret that the operator recreated in the meantime', async (t) => {
    const { api, access } = await setUp(t);
    api.interfere = ({ method, path }) => {
      if (method === 'DELETE') api.put(path, { data: { 'tls.crt': pems.fresh, 'tls.key': 'bmV3' } });
      return undefined;
    };
    assert.equal((await renewCertificates(access, parametersFor('delete-secrets', [peer]))).changed, false);
    assert.ok(api.objects.has(`${root}/${peer}`));
  });

  it('does not delete a Secret whose UID is unknown', async () => {
    const secret = { metadata: { resourceVersion: '1' } };
    await assert.rejects(deleteSecret({} as never, peer, secret), {
      type: 'PreconditionFailed',
      message: /UID/,
    });
  });

  it('deletes nothing that belongs to another master', async (t) => {
    const { api, access } = await setUp(t);
    const foreign = parametersFor('delete-secrets', ['etcd-peer-master-1']);
    await assert.rejects(renewCertificates(access, foreign), fails('PreconditionFailed'));
    assert.deepEqual(api.writes(), []);
  });
});

describe('forcing a redeployment', { concurrency: 4 }, () => {
  const etcd = '/apis/operator.openshift.io/v1/etcds/cluster';

  it('sets a reason that names the run, once, and nothing else', async (t) => {
    const { api, access } = await setUp(t);
    api.put(etcd, { spec: { managementState: 'Managed', unsupportedConfigOverrides: { theirs: 1 } } });
    assert.equal((await forceRedeployment(access, paramsWith())).changed, true);
    assert.equal((await forceRedeployment(access, paramsWith())).changed, false);
    assert.deepEqual(api.objects.get(etcd)?.['spec'], {
      managementState: 'Managed',
      unsupportedConfigOverrides: { theirs: 1 },
      forceRedeploymentReason: `control-plane-recovery run ${paramsWith().runId}`,
    });
  });
});
