import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { altered, type Break, causeOf } from '../../support/faults/blame.ts';
import { difference } from '../../support/faults/differences.ts';

const moved: Break = (on) => {
  on.config.addresses = ['10.0.0.21'];
  on.config.interfaces = [{ name: 'eth0', address: '10.0.0.21', prefixLength: 24 }];
  on.exit('etcd', 'listen tcp 10.78.0.11:2380: bind: cannot assign requested address');
};

it('a master that has moved is not blamed for the settings that still name its old address', () => {
  const nodeIp = difference('node-ip', {
    readBy: ['kubelet'],
    reference: 'defaults',
    found: ['--node-ip=10.78.0.11'],
  });
  const { remedy, blamed } = causeOf(moved, nodeIp);
  assert.deepEqual([remedy, blamed], [{ runbook: 'AddressChange', target: 'master-0' }, undefined]);
});

it('a move that was begun by hand is not reverted to the address that the master no longer has', () => {
  const edit = altered('advertise-address', {
    history: 'new',
    found: ['- --advertise-address=10.0.0.21'],
    expected: ['- --advertise-address=10.78.0.11'],
  });
  assert.equal(causeOf(moved, edit).blamed, undefined);
});

describe("an address in etcd's manifest that the master does not have", () => {
  const inEtcd = altered('listen-peer-urls', {
    readBy: ['etcd'],
    reference: 'another master',
    found: ['- --listen-peer-urls=https://10.78.0.11:2380'],
    expected: ['- --listen-peer-urls=https://10.0.0.21:2380'],
    defect: 'names an address that the machine does not have',
  });

  it('is a typing error if no other file has it', () => {
    assert.equal(causeOf(moved, inEtcd).blamed, inEtcd.id);
  });

  it("is the former address if the API server's manifest has it too", () => {
    const inApiServer = altered('advertise-address', {
      reference: 'another master',
      found: ['- --advertise-address=10.78.0.11'],
      expected: ['- --advertise-address=10.0.0.21'],
    });
    const { remedy, blamed } = causeOf(moved, inEtcd, inApiServer);
    assert.deepEqual([remedy, blamed], [{ runbook: 'AddressChange', target: 'master-0' }, undefined]);
  });
});
