import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { ClientCsr } from '../../../../domain/cluster/observation.ts';
import {
  chooseClientCsr,
  chooseServingCsr,
  type CsrChoice,
} from '../../../../domain/runbooks/node-certificates/choice.ts';
import { kubeletCsr } from '../../../support/observations.ts';

const started = 100;

function request(uid: string, second: number, change: Partial<ClientCsr> = {}): ClientCsr {
  return kubeletCsr('master-1', { uid, createdAt: new Date(second * 1000).toISOString(), ...change });
}

const own = { requester: 'system:node:master-1', requesterGroups: ['system:nodes'] };
const isSinceStart = ({ createdAt }: ClientCsr) => Date.parse(createdAt) >= started * 1000;
const choiceOf = (found: CsrChoice) => (found.choice === 'one' ? found.request.uid : found.choice);

const cases: [string, string, ClientCsr[]][] = [
  ['no CSRs', 'none', []],
  ['the only CSR since the start', 'new', [request('old', 10), request('new', 101)]],
  ['only CSRs from before the start', 'none', [request('a', 10), request('b', 99)]],
  ['a competing CSR, however recent', 'several', [request('new', 101), request('rival', 5000)]],
  [
    'a competing CSR that was approved',
    'several',
    [request('new', 101), request('rival', 102, { state: 'Approved' })],
  ],
  [
    'a competing CSR that was denied',
    'new',
    [request('new', 101), request('rival', 102, { state: 'Denied' })],
  ],
  ['the node’s own CSR and a competing CSR', 'own', [request('own', 101, own), request('rival', 200)]],
  ['several of the node’s own CSRs', 'b', [request('a', 101, own), request('b', 102, own)]],
  ['the node’s own CSR from before the start', 'new', [request('own', 10, own), request('new', 101)]],
];

for (const [name, expected, requests] of cases) {
  test(`for a client certificate, ${name}: ${expected}`, () => {
    assert.equal(choiceOf(chooseClientCsr(requests, isSinceStart)), expected);
    assert.equal(choiceOf(chooseClientCsr(requests.toReversed(), isSinceStart)), expected, 'in any order');
  });
}

test('a competing CSR from the bootstrap credential is never chosen while the kubelet has its own', async () => {
  const competing = fc.array(
    fc.record({ second: fc.nat(2 * started), state: fc.constantFrom('Pending', 'Denied') }),
    { maxLength: 6 },
  );
  await fc.assert(
    fc.property(competing, fc.nat(900), fc.nat(6), (rivals, delay, position) => {
      const requests = rivals
        .map(({ second, state }, index) => request(`rival-${index}`, second, { state }))
        .toSpliced(position, 0, request('kubelet', started + delay));
      assert.match(choiceOf(chooseClientCsr(requests, isSinceStart)), /^(kubelet|several)$/);
    }),
    { seed: 7, numRuns: 5_000 },
  );
});

test('for a serving certificate the newest CSR is chosen, even if it is already approved', () => {
  const [first, second, third] = [request('a', 1, own), request('b', 2, own), request('c', 3, own)];
  assert.equal(choiceOf(chooseServingCsr([first, third, second])), 'c');
  assert.equal(choiceOf(chooseServingCsr([first, { ...third, state: 'Failed' }, second])), 'b');
  const found = chooseServingCsr([first, { ...third, state: 'Approved' }]);
  assert.equal(found.choice === 'one' && found.request.state, 'Approved');
  assert.equal(choiceOf(chooseServingCsr([])), 'none');
});
