import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { leaseObserver, parseRenewed } from '../../../activities/control-plane-certificates/verify.ts';
import { verifyRenewal } from '../../../domain/runbooks/control-plane-certificates/postconditions.ts';
import { certificate } from '../support/certificates.ts';

const notAfter = new Date('2100-01-01T00:00:00Z');
const [{ pem }, { pem: old }] = [
  await certificate('CN=new', { notAfter }),
  await certificate('CN=old', { notAfter }),
];
const healthy = {
  'api.served': pem,
  'api.file': pem,
  'etcd.served': pem,
  'etcd.file': pem,
  faults: '',
  nodeTime: '1.0',
};
const lease = 'kube-system/kube-scheduler';

function missing(change: object, leases = [{ name: lease, ageMs: 0 }], hasControllerActed = true): string {
  const masters = [parseRenewed({ ...healthy, ...change }, 'master-0')];
  return verifyRenewal({ masters, leases, hasControllerActed }).missing.join('\n');
}

describe('the verification of a renewal', () => {
  it('passes if the files are served, the Leases are renewed and a controller acts', () => {
    assert.equal(missing({}), '');
  });

  it('fails while a port presents an old certificate, an expired one, or none', () => {
    assert.match(missing({ 'etcd.served': old }), /client port .*another certificate/);
    assert.match(missing({ nodeTime: `${notAfter.getTime() / 1000}.5` }), /the API server has expired/);
    assert.match(missing({ 'api.served': '', 'api.file': '' }), /the API server presents no certificate/);
  });

  it('fails while a component has not restarted, a Lease is not renewed, or no controller acts', () => {
    assert.match(missing({ faults: 'etcd has not restarted\n' }), /etcd has not restarted/);
    assert.match(missing({}, [{ name: lease, ageMs: 21_000 }]), /kube-scheduler is being renewed/);
    assert.match(missing({}, undefined, false), /a controller acts/);
  });

  it('counts a Lease only once it has seen a renewal, and ages it from then', () => {
    const observe = leaseObserver();
    const ages = ['A', 'A', 'B', 'B'].map(
      (time, index) => observe(`${lease} ${time}\n`, index * 1000)[0]?.ageMs,
    );
    assert.deepEqual(ages, [undefined, undefined, 0, 1000]);
    const { missing: unmet } = verifyRenewal({
      masters: [],
      leases: [{ name: lease }],
      hasControllerActed: true,
    });
    assert.equal(unmet.length, 1);
  });
});
