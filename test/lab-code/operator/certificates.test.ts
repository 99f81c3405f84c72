import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeSigner } from '../../../lab/cluster/certificates/issue.ts';
import type { Operator } from '../../../lab/operator/context.ts';
import { syncCertificates } from '../../../lab/operator/controllers/certificates.ts';
import type { DataObject } from '../../../lab/operator/objects.ts';
import { openStatus } from '../../../lab/operator/own-status.ts';
import { allCertsKeysOf, hostnamesOf, NODE_CERTIFICATES } from '../../../lab/operator/rules/certificates.ts';
import { PROFILES } from '../../../lab/operator/rules/profiles.ts';
import type { View } from '../../../lab/operator/view.ts';
import { DEFAULT_DELAYS } from '../../../lab/platform/delays.ts';
import { master, status, three } from './support.ts';

const signer = await makeSigner('etcd-signer', 'RSA');

function unexpectedCall(): Promise<never> {
  return Promise.reject(new Error('unexpected call'));
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}

/** A rollout is in progress, and one key was removed from etcd-all-certs. */
function createFixture(addressOf: (index: number) => string) {
  const masters = three((index) => ({ ...master(index), address: addressOf(index) }));
  const secrets = new Map<string, DataObject>();
  for (const index of [0, 1, 2]) {
    const annotations = {
      'auth.openshift.io/certificate-hostnames': hostnamesOf(master(index).address).join(','),
      'auth.openshift.io/certificate-not-after': new Date(Date.now() + 365 * 86_400_000).toISOString(),
    };
    for (const kind of NODE_CERTIFICATES) {
      const name = `${kind}-master-${index}`;
      secrets.set(name, { metadata: { name, annotations }, data: { 'tls.crt': 'old', 'tls.key': 'old' } });
    }
  }
  const pair = { 'tls.crt': base64(signer.cert), 'tls.key': base64(signer.key) };
  for (const name of ['etcd-signer', 'etcd-metric-signer'])
    secrets.set(name, { metadata: { name }, data: pair });
  const keys = masters.flatMap(({ name }) => allCertsKeysOf(name)).slice(1);
  const all = Object.fromEntries(keys.map((key) => [key, 'old']));
  secrets.set('etcd-all-certs', { metadata: { name: 'etcd-all-certs' }, data: all });
  const bundles: DataObject = { metadata: { name: 'etcd-all-bundles' }, data: {} };
  const written: string[] = [];
  const resource = {
    status: { latestAvailableRevision: 3, nodeStatuses: three((index) => status(index, index + 1)) },
  };
  const operator: Operator = {
    api: {
      get: unexpectedCall,
      send: async <T>(_method: string, path: string) => {
        written.push(path.split('/').at(-1) ?? '');
        return {} as T;
      },
    },
    profile: PROFILES.main,
    images: { etcdImage: '', hyperkubeImage: '' },
    delays: () => DEFAULT_DELAYS,
    ownStatus: openStatus(resource, PROFILES.main),
    record: () => {},
    log: () => {},
    etcd: {
      members: unexpectedCall,
      health: unexpectedCall,
      addLearner: unexpectedCall,
      promote: unexpectedCall,
      remove: unexpectedCall,
    },
    cache: { now: () => undefined, run: unexpectedCall },
    liveMembers: () => undefined,
    due: (_what, need) => need !== undefined,
  };
  const view: View = {
    etcd: {},
    masters,
    machines: undefined,
    pods: [],
    operands: [],
    object: (kind, name) =>
      kind === 'secret' ? secrets.get(name) : name === 'etcd-all-bundles' ? bundles : undefined,
    names: () => [],
    events: '',
  };
  return { operator, view, written };
}

test('when a key is missing in etcd-all-certs, stale certificates are renewed before they are copied', async () => {
  const { operator, view, written } = createFixture((index) =>
    index === 2 ? '10.0.0.23' : master(index).address,
  );
  await syncCertificates(view, operator);
  assert.ok(written.includes('etcd-peer-master-2'));
  assert.ok(!written.includes('etcd-all-certs'));
});

test('if all certificates are current, the missing key is restored', async () => {
  const { operator, view, written } = createFixture((index) => master(index).address);
  await syncCertificates(view, operator);
  assert.ok(!written.includes('etcd-peer-master-2'));
  assert.ok(written.includes('etcd-all-certs'));
});

test('nothing is signed if the existing signer is missing', async () => {
  const { operator, view, written } = createFixture((index) => master(index).address);
  const without = { ...view, object: () => undefined };
  await assert.rejects(async () => syncCertificates(without, operator), /secrets "etcd-signer" not found/);
  assert.deepEqual(written, []);
});
