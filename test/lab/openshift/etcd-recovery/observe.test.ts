import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { awaitEtcd } from '../../../../activities/cluster/etcd/observe/await-etcd.ts';
import { observeEtcd } from '../../../../activities/cluster/etcd/observe/observe-etcd.ts';
import { createSshTransport } from '../../../../activities/connections/node/ssh-transport.ts';
import { readQuorumGuard } from '../../../../activities/etcd-recovery/redeploy.ts';
import { scriptHashes } from '../../../../activities/shell/scripts.ts';
import { sightingOf } from '../../../../domain/cluster/etcd/assessment/assess.ts';
import { clusterViewOf } from '../../../../domain/cluster/etcd/assessment/cluster-view.ts';
import type { FaultKind } from '../../../../domain/cluster/etcd/assessment/fault.ts';
import type { EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import type { Sighting } from '../../../../domain/cluster/etcd/sighting.ts';
import { decideRunbook } from '../../../../domain/run/decide.ts';
import { defaultEtcdPolicy } from '../../../../domain/run/policy/policy.ts';
import type { Verdict } from '../../../../domain/run/verdict.ts';
import type { EtcdParameters, EtcdPlan } from '../../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { etcdRecovery } from '../../../../domain/runbooks/etcd-recovery/runbook.ts';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { SHORT_ROLLOUTS } from '../../../../lab/platform/delays.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { loadInventory, realClusters } from '../../../../worker/config/inventory.ts';
import { untilMembersRolledOut, untilSettled, untilThreeVoters } from '../../support/etcd/operator.ts';
import { useLab } from '../../support/use-lab.ts';

const lab = await useLab({ platform: 'main', delays: SHORT_ROLLOUTS });
const progress = silentProgress();

const NODE = 'master-2';
const { signal } = new AbortController();
const clusters = realClusters(await loadInventory(lab.inventory));
const cluster = clusters[lab.name] ?? assert.fail('the lab is not in its inventory');
const transport = createSshTransport(cluster);
/** Do not wait for the operator to repair the fault. */
const policy = { ...defaultEtcdPolicy, operatorGraceMs: 0 };

function decide(observation: EtcdObservation): Verdict<EtcdPlan> {
  const request = { cluster: lab.name, runbook: 'EtcdRecovery', reason: 'test', requestedBy: 'test' };
  return decideRunbook(
    etcdRecovery,
    {
      observation,
      request: request as never,
      policy,
      runId: 'run-1',
      scripts: scriptHashes(),
      now: new Date().toISOString(),
    },
    () => 'digest',
  );
}

function describeVerdict(verdict: Verdict<EtcdPlan>): string {
  return [verdict.kind, verdict.kind === 'proceed' ? '' : verdict.reason, verdict.because].join(' ');
}

/** Observes every 15 seconds, like a run, until there is a plan. */
async function untilPlanned(t: TestContext): Promise<{ verdict: Verdict<EtcdPlan>; sighting: Sighting }> {
  const deadline = Date.now() + 12 * 60_000;
  let before: Sighting | undefined;
  let lastVerdict = '';
  for (;;) {
    const observation = await observeEtcd({ cluster, transport, signal }, { before });
    const verdict = decide(observation);
    before = sightingOf(observation);
    if (describeVerdict(verdict) !== lastVerdict)
      t.diagnostic(`${observation.at} (${observation.cost.milliseconds} ms): ${describeVerdict(verdict)}`);
    lastVerdict = describeVerdict(verdict);
    if (verdict.kind === 'proceed' && before) return { verdict, sighting: before };
    assert.ok(Date.now() < deadline, `no plan within 12 minutes; last: ${lastVerdict}`);
    await sleep(15_000);
  }
}

test('a healthy cluster is fully observed and needs no recovery', async (t) => {
  await untilSettled(lab, 2);
  const observation = await observeEtcd({ cluster, transport, signal });
  t.diagnostic(`three masters in ${observation.cost.milliseconds} ms, ${observation.cost.apiCalls} calls`);
  const verdict = decide(observation);
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'EtcdHealthy', describeVerdict(verdict));
  assert.equal((await readQuorumGuard({ cluster, transport, signal })).gate, 'open');
});

test('a healthy cluster passes verification, with identical data on all members at one revision', async () => {
  const { clusterId, survivors, members } = clusterViewOf(await observeEtcd({ cluster, transport, signal }));
  const all = survivors.map(({ master, memberId }) => ({
    node: master.name,
    memberId,
    peerUrls: members.find(({ id }) => id === memberId)?.peerUrls ?? [],
  }));
  const [executor] = all;
  assert.ok(executor);
  const params: EtcdParameters = {
    runId: 'run-1',
    scripts: {},
    clusterId,
    cause: 'data-lost',
    strategy: 'replace',
    operator: 'revision-gated',
    target: { node: NODE, nodeUid: '', addresses: [lab.address(NODE)] },
    executor,
    survivors: all,
    certificates: { cure: 'none', secrets: [] },
    overrides: 'absent',
    remediators: [],
    recipient: '',
  };
  const input = { cluster: lab.name, pins: params, soakMs: 5_000, timeoutMs: 5 * 60_000 };
  for (const goal of ['rolled-out', 'voter', 'recovered'] as const)
    await awaitEtcd({ cluster, transport, signal }, { ...input, goal });
});

const cases: [fault: string, cause: FaultKind][] = [
  ['etcd-data-lost', 'data-lost'],
  ['etcd-data-corrupt', 'data-corrupt'],
  ['etcd-bad-certificate', 'certificate'],
  ['etcd-address-change', 'address-changed'],
];

for (const [name, cause] of cases) {
  test(`${name} is detected, and a plan is made only after two minutes`, async (t) => {
    const fault = faultNamed(name) ?? assert.fail(name);
    await fault.break(lab, NODE, { progress });
    const { verdict, sighting } = await untilPlanned(t);
    const plan = verdict.kind === 'proceed' ? verdict.plan : undefined;
    assert.deepEqual([plan?.pins.cause, plan?.pins.target.node], [cause, NODE]);
    assert.ok(Date.parse(sighting.last) - Date.parse(sighting.since) >= policy.seenForMs);
    t.diagnostic(`steps: ${plan?.steps.map(({ id }) => id).join(' ')}`);
    if (name === 'etcd-address-change') return;
    await fault.healByForce(lab, NODE, { progress });
    await untilThreeVoters(lab, 'master-0');
    await untilMembersRolledOut(lab, 'master-0');
  });
}
