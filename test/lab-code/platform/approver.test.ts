import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import type { Csr } from '../../../lab/cluster/api/signing-requests.ts';
import { reasonNotToApprove } from '../../../lab/platform/approver.ts';
import type { MachineObject } from '../../../lab/platform/machines.ts';
import { Pkcs10CertificateRequestGenerator, SubjectAlternativeNameExtension } from '../../../lib/x509.ts';

const ADDRESS = '10.78.0.23';

const machine = {
  metadata: { name: 'lab-x-master-2' },
  status: {
    nodeRef: { name: 'master-2' },
    addresses: [
      { type: 'InternalIP', address: ADDRESS },
      { type: 'Hostname', address: 'master-2' },
    ],
  },
} satisfies MachineObject;

let request: string;

before(async () => {
  request = await requestFor(ADDRESS, 'master-2');
});

async function requestFor(address: string, ...dns: string[]): Promise<string> {
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256' };
  const keys = await crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const names = [
    { type: 'ip' as const, value: address },
    ...dns.map((value) => ({ type: 'dns' as const, value })),
  ];
  const made = await Pkcs10CertificateRequestGenerator.create({
    name: 'O=system:nodes, CN=system:node:master-2',
    keys,
    signingAlgorithm: { ...algorithm, hash: 'SHA-256' },
    extensions: [new SubjectAlternativeNameExtension(names)],
  });
  return Buffer.from(made.toString('pem')).toString('base64');
}

function csr(changed: Partial<Csr> = {}, encodedRequest = request): Csr {
  const name = 'csr-1';
  return {
    name,
    uid: 'u1',
    createdAt: '2026-11-22T20:00:00Z',
    signerName: 'kubernetes.io/kubelet-serving',
    requester: 'system:node:master-2',
    node: 'master-2',
    pending: true,
    issued: false,
    object: {
      metadata: { name, uid: 'u1', creationTimestamp: '2026-11-22T20:00:00Z' },
      spec: { signerName: '', username: '', request: encodedRequest },
    },
    ...changed,
  };
}

test('a serving CSR is approved if the Machine has every requested name', () => {
  assert.equal(reasonNotToApprove(csr(), [machine]), undefined);
});

test('a CSR for an address that the Machine does not have stays pending', () => {
  const old = { ...machine.status, addresses: [{ type: 'InternalIP', address: '10.78.0.13' }] };
  assert.match(
    reasonNotToApprove(csr(), [{ ...machine, status: old }]) ?? '',
    /does not have 10\.78\.0\.23, master-2/,
  );
});

test('a CSR for a name that does not belong to the node stays pending', async () => {
  const encodedRequest = await requestFor(ADDRESS, 'master-2', 'api-int.lab.test');
  assert.match(reasonNotToApprove(csr({}, encodedRequest), [machine]) ?? '', /does not have api-int/);
});

test('a CSR for another node is not approved', () => {
  assert.match(
    reasonNotToApprove(csr({ requester: 'system:node:master-1' }), [machine]) ?? '',
    /system:node:master-1 requested a certificate for master-2/,
  );
});

test('a CSR is not approved if the Machine is missing or being deleted', () => {
  assert.match(reasonNotToApprove(csr(), []) ?? '', /no Machine/);
  const metadata = { ...machine.metadata, deletionTimestamp: '2026-11-22T20:00:00Z' };
  assert.match(reasonNotToApprove(csr(), [{ ...machine, metadata }]) ?? '', /being deleted/);
});
