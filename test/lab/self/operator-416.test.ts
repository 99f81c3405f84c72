import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { faultNamed } from '../../../lab/faults/index.ts';
import { silentProgress } from '../../../lib/progress.ts';
import {
  conditionOf,
  hostnamesOfSecret,
  memberLines,
  override,
  revisionOf,
  until,
  untilCondition,
  untilSettled,
  untilThreeVoters,
} from '../support/etcd/operator.ts';
import { useLab } from '../support/use-lab.ts';

/** Needs a dedicated lab because it uses the older operator and a node's address changes. */
const lab = await useLab({ platform: '4.16' });
const progress = silentProgress();

const NODE = 'master-2';

test('an address change blocks everything in the older operator except member removal, and the endpoints controller reports it', async () => {
  await untilSettled(lab, 2);
  const before = await revisionOf(lab);
  const old = lab.address(NODE);
  await faultNamed('etcd-address-change').break(lab, NODE, { progress });
  const degraded = await untilCondition(lab, 'EtcdEndpointsDegraded', 'True');
  assert.equal(degraded.reason, 'ErrorUpdatingEtcdEndpoints');
  assert.match(
    degraded.message ?? '',
    /^EtcdEndpointsController can't evaluate whether quorum is safe: etcd cluster has quorum of 2 /,
  );
  await until('the stale member removed', 5, async () => {
    const members = await memberLines(lab, 'master-0');
    return members.length === 2 || members.join('\n');
  });
  await sleep(30_000);
  assert.equal(await revisionOf(lab), before);
  assert.equal((await hostnamesOfSecret(lab, 'etcd-peer-master-2'))[0], old, 'certificates are frozen');
  assert.equal(
    (await conditionOf(lab, 'RevisionControllerDegraded'))?.status,
    'False',
    'the revision controller has no quorum guard',
  );
});

test('a brief override updates the endpoints, pod and certificates, and the node rejoins', async () => {
  const before = await revisionOf(lab);
  await override(lab, 'on');
  await until('a new revision', 2, async () => (await revisionOf(lab)) > before || 'not yet');
  await override(lab, 'off');
  await until('the certificates include the new address', 2, async () => {
    const [first = ''] = await hostnamesOfSecret(lab, 'etcd-peer-master-2');
    return first === lab.address(NODE) || first;
  });
  await untilThreeVoters(lab, 'master-0', 15);
  await untilSettled(lab, before + 1, 15);
  await untilCondition(lab, 'EtcdEndpointsDegraded', 'False');
});
