import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  parseEtcdPod,
  parseKubeletLease,
  parseMachine,
  parseNode,
} from '../../../../../activities/cluster/etcd/parse/master.ts';
import { machineObject, nodeObject, podObject } from '../../../support/etcd/platform.ts';

describe('parsing the objects of a master', () => {
  it('returns only internal addresses', () => {
    const node = nodeObject('master-1', '10.78.0.12');
    node.status?.addresses?.push(
      { type: 'InternalIP', address: 'fd00::12' },
      { type: 'ExternalIP', address: '1.2.3.4' },
    );
    assert.deepEqual(parseNode(node).internalIps, ['10.78.0.12', 'fd00::12']);
    assert.equal(parseNode({}).ready, 'Unknown');
  });

  it('finds the Machine by nodeRef or the Node annotation, never by name', () => {
    const [own, other] = [machineObject('master-1', '10.78.0.12'), machineObject('master-10', '10.78.0.20')];
    const found = parseMachine([other, own], { name: 'master-1' });
    assert.deepEqual(found, {
      state: 'present',
      name: 'lab-x1-master-1',
      phase: 'Running',
      addresses: ['10.78.0.12'],
      deleting: false,
      quorumHook: true,
    });
    delete own.status?.nodeRef;
    const annotations = { 'machine.openshift.io/machine': 'openshift-machine-api/lab-x1-master-1' };
    assert.deepEqual(parseMachine([other, own], { name: 'master-1', annotations }), found);
    assert.deepEqual(parseMachine([other, own], { name: 'master-1' }), { state: 'none' });
    assert.throws(
      () => parseMachine([other, machineObject('master-10', '10.78.0.21')], { name: 'master-10' }),
      /2 Machines claim/,
    );
  });

  it('distinguishes the etcd operator hook from other hooks', () => {
    const machine = machineObject('master-1', '10.78.0.12');
    machine.spec = { lifecycleHooks: { preDrain: [{ name: 'EtcdQuorumOperator', owner: 'somebody' }] } };
    const found = parseMachine([machine], { name: 'master-1' });
    assert.equal(found.state === 'present' && found.quorumHook, false);
  });

  it('finds the pod by its full name', () => {
    const pods = [podObject('master-10', ['10.78.0.20']), podObject('master-1', ['10.78.0.12'])];
    const pod = parseEtcdPod(pods, 'master-1');
    assert.equal(pod.state === 'present' && pod.uid, 'uid-pod-master-1');
    assert.deepEqual(parseEtcdPod(pods, 'master'), { state: 'absent' });
  });

  it('takes only addresses from the pod environment', () => {
    const pod = parseEtcdPod([podObject('a.b-c', ['10.78.0.12'])], 'a.b-c');
    assert.deepEqual(pod.state === 'present' && pod.env, {
      ALL_ETCD_ENDPOINTS: 'https://10.78.0.12:2379',
      NODE_a_b_c_IP: '10.78.0.12',
      NODE_a_b_c_ETCD_URL_HOST: '10.78.0.12',
    });
  });

  it('reports exit reasons and restart counts, including for init containers', () => {
    const object = podObject('master-1', ['10.78.0.12']);
    const ended = {
      exitCode: 1,
      reason: 'Error',
      message: 'expected NODE_master_1_IP to be 10.78.0.22, got 10.78.0.12\n',
    };
    object.status = {
      initContainerStatuses: [
        {
          name: 'etcd-ensure-env-vars',
          ready: false,
          restartCount: 4,
          state: { waiting: { reason: 'CrashLoopBackOff' } },
          lastState: { terminated: ended },
        },
      ],
      containerStatuses: [
        { name: 'etcd', restartCount: 0, state: { waiting: { reason: 'PodInitializing' } } },
      ],
    };
    const pod = parseEtcdPod([object], 'master-1');
    const [init, etcd] = pod.state === 'present' ? pod.containers : [];
    assert.deepEqual(init, {
      name: 'etcd-ensure-env-vars',
      ready: false,
      state: 'waiting',
      reason: 'CrashLoopBackOff',
      restarts: 4,
      lastTermination: { ...ended, message: ended.message.trim() },
    });
    assert.deepEqual([etcd?.state, etcd?.lastTermination], ['waiting', undefined]);
  });

  it('counts a kubelet as authenticated while its Lease is valid by the API server clock', () => {
    const lease = { spec: { renewTime: '2026-11-22T12:00:00.123456Z', leaseDurationSeconds: 40 } };
    const after = (seconds: number) =>
      parseKubeletLease(lease, Date.parse('2026-11-22T12:00:00Z') + seconds * 1000);
    assert.deepEqual(
      [after(40).authenticates, after(42).authenticates, after(-3).authenticates],
      [true, false, true],
    );
    assert.equal(parseKubeletLease(undefined, 0).authenticates, false);
  });
});
