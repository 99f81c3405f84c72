import assert from 'node:assert/strict';
import { test } from 'node:test';
import { approvePending } from '../../../lab/cluster/api/signing-requests.ts';
import { BOOTSTRAPPER_USER } from '../../../lab/cluster/certificates/cluster-pki.ts';
import { clientRequest } from '../../../lab/faults/kubelet/foreign-csrs.ts';

async function pendingCsr(name: string, creationTimestamp: string): Promise<object> {
  const { spec } = (await clientRequest('master-1')) as { spec: object };
  return { metadata: { name, creationTimestamp }, spec: { ...spec, username: BOOTSTRAPPER_USER } };
}

test('all CSRs from the newest second are approved, because the kubelet may be waiting for any of them', async () => {
  const items = [
    await pendingCsr('csr-older', '2026-11-22T12:00:00Z'),
    await pendingCsr('csr-a', '2026-11-22T12:00:05Z'),
    await pendingCsr('csr-b', '2026-11-22T12:00:05Z'),
  ];
  const answer = async () => ({ items }) as never;
  const approved = await approvePending({ get: answer, send: answer }, { clientsOf: ['master-1'] });
  assert.deepEqual(approved.toSorted(), ['csr-a', 'csr-b']);
});
