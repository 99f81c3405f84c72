import assert from 'node:assert/strict';
import { it } from 'node:test';
import { rootCertificates } from 'node:tls';
import { keepsEveryKey } from '../../../../../activities/cluster/host/changes/encryption-keys.ts';
import type { NodeFile } from '../../../../../activities/cluster/host/changes/report.ts';
import {
  type NodeState,
  type Rollback,
  rollbackBlocker,
} from '../../../../../activities/cluster/host/changes/rollback-blocker.ts';
import type { Component } from '../../../../../domain/cluster/host/programs.ts';
import { manifestOf } from '../../../support/fakes/recorded-master.ts';

const versions = {
  etcd: 'registry.k8s.io/etcd:v1.33.1',
  'kube-apiserver': 'registry.k8s.io/kube-apiserver:v1.33.1',
};
const facts = { versions, addresses: ['10.0.0.1'] };
const file = (content: Partial<NodeFile>): NodeFile => ({
  path: '/file',
  sha256: '',
  changedMs: 0,
  isSymbolicLink: false,
  ...content,
});
const masked = (secrets: string[], resources = 'word1') =>
  `resources: [{resources: [${resources}], providers: [{aescbc: {keys: [${secrets.map((one) => `{name: word2, secret: ${one}}`).join()}]}}]}]`;
const node: NodeState = {
  nowMs: 0,
  facts,
  images: Object.values(versions),
  etcdData: ['/var/lib/etcd'],
  isEtcdStopped: false,
  isUnencrypted: false,
  signingKeys: [],
  files: new Map([
    ['/one', file({ masked: masked(['key1']) })],
    ['/two', file({ masked: masked(['key2', 'key1']) })],
    ['/typo', file({ masked: '', sha256: 'missing' })],
  ]),
};

function manifest(component: Component, now: string, before: string): Rollback {
  return {
    role: 'manifest',
    readBy: [component],
    current: file({ text: now }),
    restored: file({ text: before }),
    before: facts,
    predatesUpgrade: false,
  };
}
const etcdPod = (flags: string[] = [], tag?: string) =>
  manifestOf('etcd', ['--data-dir=/var/lib/etcd', '--name=a', ...flags], tag);
const etcd = (now: string, before = etcdPod()) => manifest('etcd', now, before);
const api = (now: string, before = '--v=1') =>
  manifest('kube-apiserver', manifestOf('kube-apiserver', [now]), manifestOf('kube-apiserver', [before]));
const credential = (now = '', before = ''): Rollback => ({
  ...api(''),
  role: 'credential',
  current: file({ publicParts: now }),
  restored: file({ publicParts: before }),
});
const encrypt = '--encryption-provider-config=';
const [ca, otherCa] = rootCertificates;
const allowed = /^$/;

const cases: Record<string, [Rollback, RegExp, Partial<NodeState>?]> = {
  'a wrong flag': [etcd(etcdPod(['--bad'])), allowed],
  'broken YAML': [etcd(`${etcdPod()}\t{`), allowed],
  'a removed manifest': [etcd(''), allowed],
  'a mistyped tag': [etcd(etcdPod([], 'v9')), allowed],
  'an image that is on the node': [
    etcd(etcdPod([], 'new')),
    /downgrade etcd/,
    { images: ['registry.k8s.io/etcd:new'] },
  ],
  'a mistyped tag after an upgrade': [
    etcd(etcdPod([], 'v9')),
    /downgrade etcd/,
    { images: ['mirror/etcd:v1.33.10'] },
  ],
  'an image while the runtime is down': [
    etcd(etcdPod([], 'v9')),
    /could not be listed/,
    { images: undefined },
  ],
  'new members': [etcd(etcdPod(['--initial-cluster=b'])), /membership/],
  'new members in broken YAML': [etcd(`${etcdPod(['--initial-cluster=b'])}\t{`), /membership/],
  'to a forced new cluster': [etcd('', etcdPod(['--force-new-cluster'])), /force-new-cluster/],
  'an unused data directory': [etcd(etcdPod(['--data-dir=/var/lib/new'])), allowed],
  'a used data directory': [
    etcd(etcdPod(['--data-dir=/var/lib/new'])),
    /may be newer/,
    { etcdData: ['/var/lib/etcd', '/var/lib/new'] },
  ],
  'a moved WAL': [etcd(etcdPod(['--wal-dir=/var/lib/wal'])), /WAL/],
  'etcd without data': [etcd(''), /empty cluster/, { etcdData: [] }],
  'a quarantine': [etcd(''), /a recovery/, { isEtcdStopped: true }],
  'enabled encryption': [api(`${encrypt}/typo`), /may already be encrypted/],
  'unused encryption': [api(`${encrypt}/one`), allowed, { isUnencrypted: true }],
  'to a file with fewer keys': [api(`${encrypt}/two`, `${encrypt}/one`), /encryption key/],
  'to a file with more keys': [api(`${encrypt}/one`, `${encrypt}/two`), allowed],
  'a mistyped encryption file': [api(`${encrypt}/typo`, `${encrypt}/one`), allowed],
  'another signing key': [api('--service-account-key-file=/one'), /signing key/],
  'a mistyped signing key': [api('--service-account-key-file=/typo'), allowed],
  'to a lost address': [api('--v=1', '--advertise-address=fd00::9'), /address fd00::9/],
  'to a lost address in a kubeconfig': [
    credential('', 'server: https://10.0.0.1:6443'),
    /address 10.0.0.1/,
    { facts: { versions, addresses: [] } },
  ],
  "to another machine's address": [api('--v=1', '--etcd-servers=https://10.0.0.9:2379'), allowed],
  'a destroyed CA': [credential('', ca), allowed],
  'a rotated CA': [credential(otherCa, ca), /rotation of a CA/],
  'to an expired certificate': [credential('', ca), /expired on/, { nowMs: Infinity }],
  'an unknown kubelet': [{ ...credential(), readBy: ['kubelet'] }, /unknown/],
  'an unread file': [{ ...credential(), current: file({}) }, /could not be checked/],
  'a link': [{ ...credential(), current: file({ isSymbolicLink: true }) }, /symbolic link/],
};

for (const [name, [rollback, expected, state]] of Object.entries(cases))
  it(`${expected === allowed ? 'allows' : 'forbids'} rolling back ${name}`, () => {
    assert.match(rollbackBlocker(rollback, { ...node, ...state }) ?? '', expected);
  });

it('counts a new resource and a key in a broken file, but not a key of the wrong length', () => {
  const edits = [masked(['key1'], 'word1, word3'), `${masked(['key2'])}{`, masked(['word9', 'key1'])];
  assert.deepEqual(
    edits.map((edit) => keepsEveryKey(edit, masked(['key1']))),
    [false, false, true],
  );
});
