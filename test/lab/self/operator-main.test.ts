import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { MANIFESTS } from '../../../lab/cluster/node-files/paths.ts';
import { faultNamed } from '../../../lab/faults/index.ts';
import { changeDelays, SHORT_ROLLOUTS } from '../../../lab/platform/delays.ts';
import { silentProgress } from '../../../lib/progress.ts';
import {
  etcdResource,
  hostnamesOfSecret,
  memberLines,
  NAMESPACE,
  override,
  patchSpec,
  revisionOf,
  secretOf,
  until,
  untilCondition,
  untilSettled,
  untilThreeVoters,
} from '../support/etcd/operator.ts';
import { useLab } from '../support/use-lab.ts';

/** Needs a dedicated lab because the tests change two nodes' addresses. */
const lab = await useLab({ platform: 'main' });
const progress = silentProgress();

const MANIFEST = `${MANIFESTS}/etcd-pod.yaml`;
const NODE = 'master-2';

test('a healthy cluster has the same status and objects as a real one', async () => {
  await untilSettled(lab, 2);
  assert.equal(
    (await untilCondition(lab, 'EtcdMembersAvailable', 'True')).message,
    '3 members are available',
  );
  const progressing = await untilCondition(lab, 'NodeInstallerProgressing', 'False');
  assert.equal(progressing.reason, 'AllNodesAtLatestRevision');
  assert.equal(Object.keys((await secretOf(lab, 'etcd-all-certs')).data).length, 18);
  const { data } = await lab.api.get<{ data: Record<string, string> }>(
    `${NAMESPACE}/configmaps/etcd-endpoints`,
  );
  assert.deepEqual(
    Object.values(data).toSorted(),
    lab.masters.map((node) => lab.address(node)),
  );
});

test('an unhealthy member closes the quorum guard once the cache is refreshed, which blocks a forced redeployment', async () => {
  const before = await revisionOf(lab);
  await lab.sh(NODE, ['mv', MANIFEST, '/var/tmp/etcd-pod.yaml']);
  assert.match(
    (await untilCondition(lab, 'GuardControllerDegraded', 'True')).message ?? '',
    /Missing operand on node master-2/,
  );
  const degraded = await untilCondition(lab, 'RevisionControllerDegraded', 'True');
  assert.deepEqual(degraded, {
    reason: 'SyncError',
    message:
      'CheckSafeToScaleCluster found 2 healthy member(s) out of the 3 required by the HAScalingStrategy',
  });
  assert.equal(
    (await untilCondition(lab, 'EtcdMembersDegraded', 'True')).message,
    '2 of 3 members are available, master-2 is unhealthy',
  );
  await patchSpec(lab, { forceRedeploymentReason: 'test-1' });
  await sleep(20_000);
  assert.equal(await revisionOf(lab), before);
});

test('a secret that is deleted while all nodes share a revision is recreated with a new key', async () => {
  const before = await secretOf(lab, 'etcd-peer-master-2');
  await lab.api.send('DELETE', `${NAMESPACE}/secrets/etcd-peer-master-2`);
  await until(
    'the secret is recreated',
    2,
    async () => (await secretOf(lab, 'etcd-peer-master-2')).data !== undefined || 'not yet',
  );
  const now = await secretOf(lab, 'etcd-peer-master-2');
  assert.notEqual(now.metadata.uid, before.metadata.uid);
  const key = now.data['tls.key'];
  assert.notEqual(key, before.data['tls.key']);
  // Otherwise the key changes during the next rollout and causes another one.
  await until('etcd-all-certs has the new key', 2, async () => {
    const { data } = await secretOf(lab, 'etcd-all-certs');
    return data['etcd-peer-master-2.key'] === key || 'not yet';
  });
});

test('the override is needed only until the revision is created, and the installer restores the manifest', async () => {
  const before = await revisionOf(lab);
  await override(lab, 'on');
  await until('a new revision', 2, async () => (await revisionOf(lab)) > before || 'not yet');
  await override(lab, 'off');
  assert.equal(
    (await untilCondition(lab, 'UnsupportedConfigOverridesUpgradeable', 'True')).reason,
    'NoUnsupportedConfigOverrides',
  );
  // The node with the missing pod is installed first.
  const { nodeStatuses = [] } = (await etcdResource(lab)).status ?? {};
  assert.deepEqual(
    nodeStatuses.filter(({ targetRevision = 0 }) => targetRevision > 0).map(({ nodeName }) => nodeName),
    [NODE],
  );
  await untilSettled(lab, before + 1);
  assert.equal((await lab.sh(NODE, ['test', '-e', MANIFEST])).code, 0);
  await untilThreeVoters(lab, 'master-0');
});

test('after an address change, the operator removes the stale member and is then blocked by its quorum guard', async () => {
  await untilSettled(lab, 2);
  const before = await revisionOf(lab);
  await faultNamed('etcd-address-change').break(lab, NODE, { progress });
  await until('the certificates include the new address', 3, async () => {
    const [first = ''] = await hostnamesOfSecret(lab, 'etcd-peer-master-2');
    return first === lab.address(NODE) || first;
  });
  await until('the stale member removed', 5, async () => {
    const members = await memberLines(lab, 'master-0');
    return members.length === 2 || members.join('\n');
  });
  assert.equal(await revisionOf(lab), before, 'no revision without the override');
  await untilCondition(lab, 'RevisionControllerDegraded', 'True');
});

test('after a brief override, the operator adds the node as a learner and promotes it', async () => {
  const before = await revisionOf(lab);
  await override(lab, 'on');
  await until('a new revision', 2, async () => (await revisionOf(lab)) > before || 'not yet');
  await override(lab, 'off');
  await untilThreeVoters(lab, 'master-0', 15);
  await untilSettled(lab, before + 1, 15);
  await untilCondition(lab, 'EtcdMembersAvailable', 'True', /^3 members are available$/);
});

test('after an address change during a rollout, certificates stay stale until a key is removed from etcd-all-certs', async () => {
  // The rollout starts on master-0. If another node moved, it would restart a second member and lose quorum.
  const [node, survivor] = ['master-0', 'master-1'];
  const old = lab.address(node);
  const before = await revisionOf(lab);
  await faultNamed('etcd-address-change-mid-roll-out').break(lab, node, { progress });
  changeDelays(lab.settings, SHORT_ROLLOUTS);
  const stale = (await memberLines(lab, survivor)).find((line) => line.includes(`https://${old}:2380`));
  assert.ok(stale, 'the stale member is not removed during a rollout');
  await lab.etcdctl(survivor, ['member', 'remove', stale.split(',')[0] ?? '']);
  await until('the node is added as a learner', 5, async () => {
    const lines = await memberLines(lab, survivor);
    return lines.some((line) => line.includes(`https://${lab.address(node)}:2380`)) || lines.join('\n');
  });
  await sleep(60_000);
  assert.equal((await hostnamesOfSecret(lab, `etcd-peer-${node}`))[0], old, 'certificates stay stale');
  const lines = await memberLines(lab, survivor);
  assert.ok(
    lines.some((line) => line.includes(', unstarted, ')),
    'the peers reject the old certificate',
  );
  await lab.api.send('PATCH', `${NAMESPACE}/secrets/etcd-all-certs`, {
    data: { [`etcd-serving-${node}.key`]: null },
  });
  await until('the certificates include the new address', 3, async () => {
    const [first = ''] = await hostnamesOfSecret(lab, `etcd-peer-${node}`);
    return first === lab.address(node) || first;
  });
  await untilThreeVoters(lab, survivor, 15);
  await untilSettled(lab, before + 1, 15);
});
