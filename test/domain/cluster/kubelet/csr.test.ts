import assert from 'node:assert/strict';
import { test } from 'node:test';
import { matchCsr, mismatchesOf } from '../../../../domain/cluster/kubelet/csr.ts';
import { csrPredicate } from '../../../../domain/cluster/kubelet/names.ts';
import type { ClientCsr } from '../../../../domain/cluster/observation.ts';
import { kubeletCsr } from '../../../support/observations.ts';

const predicate = { ...csrPredicate('master-1'), before: ['uid-old'] };

function matchOf(csrs: ClientCsr[]): string {
  const found = matchCsr(csrs, predicate);
  return found.match === 'one' ? found.csr.uid : found.match;
}

const cases: [string, string, ClientCsr[]][] = [
  ['no CSRs', 'none', []],
  ['the kubelet’s new CSR', 'new', [request('new')]],
  ['only the CSR from before the restart', 'none', [request('uid-old')]],
  ['the old CSR and the new CSR', 'new', [request('uid-old'), request('new')]],
  ['two new CSRs', 'several', [request('new'), request('rival')]],
  [
    'the new CSR, already approved by a call whose response was lost',
    'new',
    [request('new', { state: 'Approved' })],
  ],
  ['the new CSR, already approved and issued', 'new', [request('new', { state: 'Approved', issued: true })]],
  ['one approved and one pending', 'several', [request('new', { state: 'Approved' }), request('rival')]],
  ['a new CSR that was denied', 'none', [request('new', { state: 'Denied' })]],
  ['one denied and one pending', 'new', [request('denied', { state: 'Denied' }), request('new')]],
  ['a new CSR for another node', 'none', [request('new', { commonName: 'system:node:master-2' })]],
];

for (const [name, expected, csrs] of cases) {
  test(`${name}: ${expected}`, () => {
    assert.equal(matchOf(csrs), expected);
    assert.equal(matchOf(csrs.toReversed()), expected, 'in any order');
  });
}

test('a denied CSR is returned so that the wait can be explained', () => {
  const found = matchCsr([request('new', { state: 'Denied' })], predicate);
  assert.deepEqual(found.match === 'none' && found.closed.map(({ uid }) => uid), ['new']);
});

const forgeries: [string, Partial<ClientCsr>][] = [
  ['for another signer', { signerName: 'kubernetes.io/kube-apiserver-client' }],
  ['by an admin', { requester: 'system:admin' }],
  ['by a requester whose name only has the same prefix', { requester: `${predicate.requester}x` }],
  ['for a name that only has the same prefix', { commonName: 'system:node:master-10' }],
  ['for the node’s name in uppercase', { commonName: 'system:node:MASTER-1' }],
  ['without an organization', { organizations: [] }],
  ['that also has system:masters', { organizations: ['system:nodes', 'system:masters'] }],
  ['that only has system:masters', { organizations: ['system:masters'] }],
  ['with its organization twice', { organizations: ['system:nodes', 'system:nodes'] }],
  ['with alternative names', { hasSubjectAlternativeNames: true }],
  ['that also has server auth', { usages: ['digital signature', 'client auth', 'server auth'] }],
  ['without client auth', { usages: ['digital signature'] }],
  ['without any usage', { usages: [] }],
];

for (const [name, forgery] of forgeries) {
  test(`a CSR ${name} is not the kubelet’s and does not make the match ambiguous`, () => {
    assert.equal(matchOf([request('new', forgery)]), 'none');
    assert.equal(matchOf([request('new'), request('forged', forgery)]), 'new');
    assert.equal(mismatchesOf(request('new', forgery), predicate).length, 1);
  });
}

test('key encipherment is optional', () => {
  assert.equal(
    matchOf([request('new', { usages: ['key encipherment', 'client auth', 'digital signature'] })]),
    'new',
  );
});

function request(uid: string, change: Partial<ClientCsr> = {}): ClientCsr {
  return kubeletCsr('master-1', { uid, name: `csr-${uid}`, ...change });
}
