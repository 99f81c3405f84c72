import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { servingCsr } from '../../../../activities/simulator/kubelet/pending-csrs.ts';
import {
  createCsrMatcher,
  type KnownNode,
  type KubeletCsr,
} from '../../../../domain/runbooks/node-certificates/predicate.ts';
import { kubeletCsr } from '../../../support/observations.ts';

const nodes: KnownNode[] = [
  node('master-0', '10.0.0.10'),
  node('master-1', '10.0.0.11', { ready: 'Unknown' }),
  node('worker-0', '10.0.0.20', { isMaster: false }),
  node('worker-6', 'fd00::6', { isMaster: false }),
];

function node(name: string, ip: string, change: Partial<KnownNode> = {}): KnownNode {
  const addresses = [
    { type: 'Hostname', address: name },
    { type: 'InternalDNS', address: `${name}.example.org` },
    { type: 'InternalIP', address: ip },
  ];
  return { name, isMaster: true, ready: 'True', addresses, ...change };
}

const noNames = { dnsNames: [], addresses: [], others: 0 };
const client: KubeletCsr = { ...kubeletCsr('master-1'), names: noNames };
const serving: KubeletCsr = {
  ...servingCsr('worker-0', new Date(0)),
  names: { dnsNames: ['worker-0'], addresses: ['10.0.0.20'], others: 0 },
};
const named = (names: Partial<KubeletCsr['names']>) => ({ names: { ...serving.names, ...names } });

const matching: [string, KubeletCsr][] = [
  ['from an unresponsive kubelet, with the bootstrap credential', client],
  ['with key encipherment', { ...client, usages: [...client.usages, 'key encipherment'] }],
  ['a node’s own renewal', renewalOf('master-0')],
  ['for a serving certificate', serving],
  [
    'for a serving certificate, with key encipherment',
    { ...serving, usages: [...serving.usages, 'key encipherment'] },
  ],
  [
    'with both its short and its full name',
    { ...serving, ...named({ dnsNames: ['worker-0', 'worker-0.example.org'] }) },
  ],
  ['with only its name', { ...serving, ...named({ addresses: [] }) }],
  [
    'with an IPv6 address in its long form',
    { ...servingCsr('worker-6', new Date(0)), names: { ...noNames, addresses: ['FD00:0:0:0:0:0:0:6'] } },
  ],
];

function renewalOf(name: string): KubeletCsr {
  const requester = `system:node:${name}`;
  return { ...client, ...kubeletCsr(name, { requester, requesterGroups: ['system:nodes'] }) };
}

for (const [name, request] of matching) {
  test(`a CSR matches: ${name}`, () => {
    const result = createCsrMatcher(nodes)(request);
    assert.ok(result.fits, result.fits ? '' : result.because);
    assert.equal(`system:node:${result.node}`, request.commonName);
    assert.equal(result.kind, request.usages.includes('server auth') ? 'serving' : 'client');
  });
}

const unexpectedAttributes = 'with attributes that no kubelet requests';
const notOwn = 'with names or addresses that do not belong to the node';

const mismatching: [string, RegExp | string, KubeletCsr][] = [
  ['for an unknown Node', /not in this cluster/, { ...client, commonName: 'system:node:master-9' }],
  ['for an uppercase name', /not in this cluster/, { ...client, commonName: 'system:node:MASTER-1' }],
  [
    'for a name with an invisible character',
    /not in this cluster/,
    { ...client, commonName: 'system:node:master-1\u200B' },
  ],
  ['for a name with homoglyphs', /not in this cluster/, { ...client, commonName: 'system:node:mаster-1' }],
  ['for a built-in property name', /not in this cluster/, { ...client, commonName: 'system:node:__proto__' }],
  [
    'that could not be parsed',
    /not in this cluster/,
    { ...client, commonName: '', names: { ...noNames, others: 1 } },
  ],
  ['for another signer', /signer/, { ...client, signerName: 'kubernetes.io/kube-apiserver-client' }],
  ['by an admin', 'submitted by "system:admin"', { ...client, requester: 'system:admin' }],
  [
    'by another node',
    /submitted by "system:node:worker-0"/,
    { ...client, requester: 'system:node:worker-0' },
  ],
  [
    'by a user who only has the node’s name',
    /submitted by/,
    { ...renewalOf('master-0'), requesterGroups: ['system:authenticated'] },
  ],
  [
    'with the bootstrap credential, for a node that is already authenticated',
    /does not need/,
    { ...client, ...kubeletCsr('master-0') },
  ],
  ['for cluster-admin', unexpectedAttributes, { ...client, organizations: ['system:masters'] }],
  [
    'for a client certificate with alternative names',
    unexpectedAttributes,
    { ...client, names: { ...noNames, dnsNames: ['master-1'] } },
  ],
  [
    'for both server and client auth',
    unexpectedAttributes,
    { ...serving, usages: [...serving.usages, 'client auth'] },
  ],
  ['for serving, without server auth', unexpectedAttributes, { ...serving, usages: ['digital signature'] }],
  [
    'for serving, with system:masters',
    unexpectedAttributes,
    { ...serving, organizations: ['system:nodes', 'system:masters'] },
  ],
  ['for serving, without a name', unexpectedAttributes, { ...serving, names: noNames }],
  ['for serving, with an email address', unexpectedAttributes, { ...serving, ...named({ others: 1 }) }],
  ['for serving another node’s name', notOwn, { ...serving, ...named({ dnsNames: ['master-0'] }) }],
  ['for serving another node’s address', notOwn, { ...serving, ...named({ addresses: ['10.0.0.10'] }) }],
  ['for serving a wildcard name', notOwn, { ...serving, ...named({ dnsNames: ['*'] }) }],
  ['for serving its address as a DNS name', notOwn, { ...serving, ...named({ dnsNames: ['10.0.0.20'] }) }],
  [
    'for serving, submitted with the bootstrap credential',
    /submitted by/,
    { ...serving, requester: client.requester, requesterGroups: client.requesterGroups },
  ],
];

for (const [name, because, request] of mismatching) {
  test(`a CSR does not match: ${name}`, () => {
    const result = createCsrMatcher(nodes)(request);
    assert.ok(!result.fits);
    assert.match(result.because, typeof because === 'string' ? new RegExp(`^${because}$`) : because);
  });
}

test('two Nodes that claim one address get no certificate for it, but each still gets one for its name', () => {
  const thief = node('worker-9', '10.0.0.20', { isMaster: false });
  const match = createCsrMatcher([...nodes, thief]);
  const stolen = { ...servingCsr('worker-9', new Date(0)), names: { ...serving.names, dnsNames: [] } };
  for (const request of [serving, stolen]) {
    const result = match(request);
    assert.equal(result.fits ? '' : result.because, 'with a name or address that several Nodes claim');
    const name = request.commonName.replace('system:node:', '');
    assert.ok(match({ ...request, names: { ...noNames, dnsNames: [name] } }).fits);
  }
});

const examples = [...matching.map(([, request]) => request), ...mismatching.map(([, , request]) => request)];
const anyExample = fc.constantFrom(...examples);
const anyField = fc.constantFrom(...(Object.keys({ ...client, ...serving }) as (keyof KubeletCsr)[]));

/** An example from above in which up to two fields come from other examples. */
const mixedCsr = fc
  .tuple(anyExample, fc.array(fc.tuple(anyField, anyExample), { minLength: 1, maxLength: 2 }))
  .map(([base, swaps]): KubeletCsr =>
    Object.assign({}, base, Object.fromEntries(swaps.map(([field, donor]) => [field, donor[field]]))),
  );

test('a CSR with mixed fields matches only if its subject, requester and names belong to the same Node', async () => {
  const match = createCsrMatcher(nodes);
  let matches = 0;
  await fc.assert(
    fc.property(mixedCsr, (request) => {
      const result = match(request);
      if (!result.fits) return;
      matches += 1;
      const own = nodes.find(({ name }) => name === result.node)!;
      assert.equal(request.commonName, `system:node:${own.name}`);
      assert.deepEqual(request.organizations, ['system:nodes']);
      assert.ok([request.commonName, client.requester].includes(request.requester));
      const claims = [...request.names.dnsNames, ...request.names.addresses.map((one) => one.toLowerCase())];
      const addresses = [...own.addresses.map(({ address }) => address), 'fd00:0:0:0:0:0:0:6'];
      assert.ok(claims.every((claim) => addresses.includes(claim)));
      assert.equal(claims.length > 0, result.kind === 'serving');
    }),
    { seed: 14, numRuns: 20_000 },
  );
  assert.ok(matches > 100, `only ${matches} CSRs matched`);
});
