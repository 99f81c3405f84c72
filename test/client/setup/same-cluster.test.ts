import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { isSameCluster } from '../../../client/setup/cluster/same-cluster.ts';
import { certificate } from '../../activities/support/certificates.ts';

const masters = { 'master-0': { address: '10.0.0.1' }, 'master-1': { address: '10.0.0.2' } };
const found = { 'master-0': ['10.0.0.1', 'fd00::1'], 'master-1': ['10.0.0.2'] };
const moved = { 'master-0': ['10.0.0.1'], 'master-1': ['10.0.0.7'] };
const server = 'https://api.one.example:6443';

describe('an inventory entry is matched to a cluster', () => {
  let one: string;
  let other: string;
  before(async () => {
    one = (await certificate('CN=one')).pem;
    other = (await certificate('CN=other')).pem;
  });

  it('by the UID that setup recorded, whatever else has changed', () => {
    const madeFor = { cluster: 'prod', uid: 'u1' };
    const now = { endpoint: { server: 'https://new', authorities: other }, masters: moved };
    assert.ok(isSameCluster({ masters, server, authorities: one, madeFor }, { uid: 'u1', ...now }));
    const same = { endpoint: { server, authorities: one }, masters: found };
    assert.ok(!isSameCluster({ masters, server, authorities: one, madeFor }, { uid: 'u2', ...same }));
  });

  it('by CA and server, if it was written manually', () => {
    const entry = { masters, server, authorities: one };
    const is = (endpoint: { server: string; authorities: string }, seen: Record<string, string[]>) =>
      isSameCluster(entry, { uid: 'u', endpoint, masters: seen });
    assert.ok(is({ server, authorities: one + other }, moved), 'a master has moved');
    assert.ok(is({ server: 'https://api-int', authorities: one }, found), 'another name for the endpoint');
    assert.ok(!is({ server, authorities: other }, found), 'reinstalled at the same addresses');
    assert.ok(!is({ server: 'https://api.two.example', authorities: one }, moved), 'two clusters share a CA');
  });

  it('by its masters alone, if its kubeconfig cannot be read', () => {
    const endpoint = { server, authorities: one };
    assert.ok(isSameCluster({ masters }, { uid: 'u', endpoint, masters: found }));
    assert.ok(!isSameCluster({ masters }, { uid: 'u', endpoint, masters: moved }));
  });
});
