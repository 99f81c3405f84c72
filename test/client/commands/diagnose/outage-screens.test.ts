import assert from 'node:assert/strict';
import { it } from 'node:test';
import { errorsOf } from '../../../../client/commands/diagnose/render-errors.ts';
import { renderHealth } from '../../../../client/commands/diagnose/render.ts';
import { plain } from '../../../../client/render/text.ts';
import { diagnose } from '../../../../domain/diagnosis/diagnose.ts';
import { resultOf } from '../../../../domain/diagnosis/result.ts';
import { abridge } from '../../../../domain/text.ts';
import { readRecordings } from '../../../domain/diagnosis/recorded/recordings.ts';
import { incident } from '../../support/states.ts';

const recordings = readRecordings();

function screenOf(name: string, wide = false): string {
  const { observation, open, etcd } = recordings.get(name)!.diagnosis;
  const result = resultOf(observation, diagnose(observation, open, etcd), etcd);
  return renderHealth(result, { now: Date.parse(result.at), wide, style: plain });
}

const labelsOf = (name: string) => screenOf(name).match(/^[A-Z][a-z]+(?: out)?(?= {2})/gm);

it('a fault that a runbook repairs is shown without unrelated changes, notes and checks', () => {
  assert.deepEqual(labelsOf('kubeadm-1/kubelet-stopped'), ['Cause', 'Ruled out', 'Fix', 'Evidence']);
  assert.match(screenOf('kubeadm-1/kubelet-stopped', true), /^Changed .*^Note .*^Checks /ms);
});

it('a fault that needs a person is shown with the checks', () => {
  assert.equal(labelsOf('no-operators/etcd-port-taken')?.at(-1), 'Checks');
});

it('the lack of a backup is mentioned only while the cluster is healthy, but a rollout always', () => {
  for (const name of recordings.keys()) {
    const screen = screenOf(name);
    assert.equal(screen.includes('NoRecentSnapshot'), /^\w+: healthy/.test(screen), name);
  }
  assert.match(screenOf('openshift/etcd-bad-manifest'), /EtcdRollOut/);
});

it('a failing webhook is not also reported as a failing connection to the API', () => {
  assert.doesNotMatch(screenOf('no-operators/global-webhook-down'), /ConnectionFailing/);
});

it('effects leave out logged errors if there is something worse', () => {
  assert.doesNotMatch(screenOf('kubeadm-3/etcd-data-lost').replaceAll(/\s+/g, ' '), /logging errors/);
});

const logging = (...facts: string[]) => ({
  ...incident(),
  errors: facts.map((fact) => ({ fact, source: '' })),
});
const retry =
  'Will retry updating lease: Put "https://api:6443/lease?timeout=10s": connect: connection refused';
const denial =
  'Will retry updating lease: Put "https://api:6443/lease?timeout=10s": admission control is denying all';

it('a retry is quoted only if it gives a reason, or is all that the cause has logged', () => {
  assert.deepEqual(errorsOf(logging(retry, 'unknown flag')), ['unknown flag']);
  assert.deepEqual(errorsOf(logging(retry)), [retry]);
  const webhook = 'Failed to update lock: failed calling webhook "policy": connection refused';
  assert.deepEqual(errorsOf(logging(retry, webhook)), [webhook]);
  assert.deepEqual(errorsOf(incident(), [logging(retry)]), []);
  assert.deepEqual(errorsOf(incident(), [logging(denial)]), [denial]);
  assert.deepEqual(errorsOf(logging('event NodeNotReady for Pod etcd-master-1: Node is not ready')), []);
});

it('a shortened URL keeps its host and port', () => {
  const path = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases';
  for (const host of ['10.72.0.11:6443', '[fd00:10:72::11]:6443', `api.${'long.'.repeat(14)}example:6443`]) {
    const shown = abridge(`Get "https://${host}${path}": EOF`, 330);
    assert.ok(shown.startsWith(`Get "https://${host}/…`) && shown.endsWith(' EOF'), shown);
  }
  assert.equal(
    abridge(`https://10.72.0.11:6443${path}`, 330),
    'https://10.72.0.11:6443/…/v1/namespaces/kube-system/leases',
  );
});
