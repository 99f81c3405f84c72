import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  parsePendingCsrs,
  parseWorkers,
} from '../../../../activities/cluster/control-plane/parse/objects.ts';
import type { CsrObject } from '../../../../activities/connections/objects/objects.ts';
import { bootstrapRequester, clientSigner, servingSigner } from '../../../../domain/cluster/kubelet/names.ts';
import { certificateRequest } from '../../support/certificates.ts';

const serving: CsrObject = {
  metadata: { name: 'csr-mk586', creationTimestamp: '2026-11-22T20:00:00Z' },
  spec: { signerName: servingSigner, username: 'system:node:master-1' },
  status: {},
};

describe('parsePendingCsrs', () => {
  it('includes the serving CSR of a master, which `oc logs` and `oc exec` depend on', () => {
    assert.deepEqual(parsePendingCsrs([serving]), [
      {
        name: 'csr-mk586',
        kind: 'serving',
        requester: 'system:node:master-1',
        node: 'master-1',
        createdAt: '2026-11-22T20:00:00Z',
      },
    ]);
  });

  it('takes the node of a client CSR only from its subject', async () => {
    const request = await certificateRequest('O=system:nodes, CN=system:node:worker-7');
    const spec = { signerName: clientSigner, username: bootstrapRequester, request };
    const [seen] = parsePendingCsrs([{ metadata: { name: 'csr-1' }, spec }]);
    assert.deepEqual([seen?.kind, seen?.node], ['client', 'worker-7']);
    const [unread] = parsePendingCsrs([{ metadata: { name: 'csr-1' }, spec: { ...spec, request: '' } }]);
    assert.equal(unread && 'node' in unread, false, 'no node is guessed');
  });

  it('excludes approved CSRs, other signers and empty objects', () => {
    const approved = { ...serving, status: { conditions: [{ type: 'Approved' }] } };
    const other = { ...serving, spec: { signerName: 'example.com/own' } };
    assert.deepEqual(parsePendingCsrs([approved, other, {}]), []);
  });
});

it('parseWorkers returns all Nodes that are not masters in the inventory', () => {
  const conditions = [{ type: 'Ready', status: 'True' }];
  const nodes = ['master-0', 'worker-0'].map((name) => ({ metadata: { name }, status: { conditions } }));
  assert.deepEqual(parseWorkers([...nodes, { metadata: { name: 'worker-1' } }], ['master-0']), [
    { name: 'worker-0', ready: 'True', cordoned: false },
    { name: 'worker-1', ready: 'Unknown', cordoned: false },
  ]);
});
