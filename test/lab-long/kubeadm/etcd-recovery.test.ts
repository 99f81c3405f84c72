import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { isCause } from '../../../domain/diagnosis/causes.ts';
import { faultNamed } from '../../../lab/faults/index.ts';
import { silentProgress } from '../../../lab/host/progress.ts';
import { cpr } from '../../lab/support/cpr.ts';
import { makeSshShim } from '../../lab/support/interrupt/ssh-shim.ts';
import { recoverEtcd } from '../support/etcd-recoveries.ts';
import { replaceMember, untilDiagnosed, untilHealthy } from '../support/kubeadm-members.ts';
import { ownFixture } from '../support/kubelet-lab.ts';

const policy = { reobserveEvery: '5s', soak: '1s', damping: '0s', etcd: { seenFor: '5s' } };
const fixture = await ownFixture('kubeadm', (cluster) => (cluster.policy = policy), 3);
const { lab } = fixture;
const shim = makeSshShim();
after(() => shim.remove());
const startWorker = () => fixture.startWorker({ path: shim.directory });
let worker = await startWorker();
const apply = (fault: string, node: string) =>
  faultNamed(fault).break(lab, node, { progress: silentProgress() });

test('lost data on the init node is repaired, although the worker is killed after the removal', async (t) => {
  await apply('etcd-data-lost', 'master-0');
  const findings = await untilDiagnosed(fixture, 'EtcdMemberDataLost', 'master-0');
  t.diagnostic(await cpr(fixture, ['diagnose', lab.name], 3));
  assert.equal(findings.filter((one) => isCause(one) && one.severity === 'critical').length, 1);
  shim.killAt({ script: 'change-member', when: 'ended' });
  await replaceMember(t, fixture, 'master-0', async () => {
    await worker.ended;
    assert.equal((await lab.sh('master-0', ['crictl', 'ps', '-aq', '--name', '^etcd$'])).stdout, '');
    worker = await startWorker();
  });
  await untilHealthy(fixture);
});

test('lost data on a joined node is repaired, although the worker is killed while the learner starts', async (t) => {
  await apply('etcd-data-lost', 'master-1');
  await untilDiagnosed(fixture, 'EtcdMemberDataLost', 'master-1');
  shim.killAt({ script: 'join-etcd', when: 'begun' });
  await replaceMember(t, fixture, 'master-1', async () => {
    await worker.ended;
    worker = await startWorker();
  });
  await untilHealthy(fixture);
});

test('a new run completes one that was terminated after it added the learner', async (t) => {
  await apply('etcd-data-corrupt', 'master-2');
  await untilDiagnosed(fixture, 'EtcdMemberDataCorrupt', 'master-2');
  shim.killAt({ script: 'add-learner', when: 'ended' });
  const terminated = replaceMember(t, fixture, 'master-2', async () => {
    await worker.ended;
    await fixture.endRecovery();
  });
  await assert.rejects(terminated, /terminated/);
  worker = await startWorker();
  await untilDiagnosed(fixture, 'EtcdMemberNotRejoined', 'master-2');
  await replaceMember(t, fixture, 'master-2');
  await untilHealthy(fixture);
});

test('a member that formed its own cluster is diagnosed, and replaced once it is stopped as advised', async (t) => {
  await apply('etcd-split', 'master-0');
  const [split] = await untilDiagnosed(fixture, 'EtcdSplit', 'master-0');
  t.diagnostic(await cpr(fixture, ['diagnose', lab.name], 3));
  const { outcome } = await (await recoverEtcd(fixture)).result();
  assert.match(outcome.sentence, /surviving members disagree/);

  await lab.sh('master-0', ['sh', '-ec', split!.commands!.join('\n')]);
  await untilDiagnosed(fixture, 'EtcdMemberNotRejoined', 'master-0');
  await replaceMember(t, fixture, 'master-0');
  await untilHealthy(fixture);
});
