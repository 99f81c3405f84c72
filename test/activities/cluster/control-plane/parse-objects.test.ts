import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  parseBootstrapSecret,
  parseCsr,
  parseMirrorPods,
  parseNode,
} from '../../../../activities/cluster/control-plane/parse/objects.ts';
import { certificateRequest } from '../../support/certificates.ts';

const kubelet = { manager: 'kubelet', subresource: 'status', time: '2026-11-22T20:00:00Z' };
const controller = {
  manager: 'kube-controller-manager',
  subresource: 'status',
  time: '2026-11-22T21:00:00Z',
};
const mirror = (change: object = {}) => ({
  metadata: {
    name: 'etcd-master-1',
    namespace: 'openshift-etcd',
    annotations: { 'kubernetes.io/config.mirror': 'abc' },
    managedFields: [kubelet, controller],
    ...change,
  },
  status: {
    phase: 'Running',
    startTime: '2026-11-22T22:00:00Z',
    conditions: [{ type: 'Ready', status: 'True' }],
  },
});

describe('mirror pods', () => {
  it('take their status time from the kubelet, not from the node controller', () => {
    assert.equal(parseMirrorPods([mirror()])[0]?.statusTime, '2026-11-22T20:00:00.000Z');
  });
  it('have no status time until the kubelet writes one', () => {
    assert.equal(parseMirrorPods([mirror({ managedFields: [controller] })])[0]?.statusTime, undefined);
  });
  it('are identified by the mirror annotation', () => {
    assert.deepEqual(parseMirrorPods([mirror({ annotations: {} }), {}]), []);
  });
  it('are marked as terminating while being deleted', () => {
    assert.equal(
      parseMirrorPods([mirror({ deletionTimestamp: '2026-11-22T20:00:00Z' })])[0]?.terminating,
      true,
    );
  });
});

describe('an empty object', () => {
  it('parses as a Node that is not a master', () => {
    assert.deepEqual(parseNode({}), {
      uid: '',
      isMaster: false,
      ready: 'Unknown',
      readyReason: '',
      readyMessage: '',
    });
  });
  it('parses as a CSR that matches nothing', () => {
    const { commonName, hasSubjectAlternativeNames, state, issued } = parseCsr({});
    assert.deepEqual([commonName, hasSubjectAlternativeNames, state, issued], ['', true, 'Pending', false]);
  });
  it('parses as a Secret without a token', () => {
    assert.equal(parseBootstrapSecret({}).hasToken, false);
  });
});

describe('CSRs', () => {
  it('contain every organization and every common name', async () => {
    const csr = parseCsr({ spec: { request: await certificateRequest('O=a, O=b, CN=x, CN=y') } });
    assert.deepEqual([csr.organizations, csr.commonName], [['a', 'b'], 'x+y']);
  });
  it('count as denied even if they were also approved', () => {
    const conditions = [{ type: 'Approved' }, { type: 'Denied' }];
    assert.equal(parseCsr({ status: { conditions, certificate: 'x' } }).state, 'Denied');
  });
});

it('parseBootstrapSecret reports when Kubernetes invalidated the token', () => {
  const labels = { 'kubernetes.io/legacy-token-invalid-since': '2026-01-01' };
  assert.equal(
    parseBootstrapSecret({ metadata: { labels }, data: { token: 'x' } }).invalidSince,
    '2026-01-01',
  );
});
