import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { known } from '../../../../domain/cluster/reading.ts';
import { type RestartFixture, restartPlanIn, restartVerdict } from '../../../support/kubelet/stalls.ts';
import { masterOf, observedAt, secondsAfter } from '../../../support/observations.ts';
import { assertRollbackMatchesPlan } from '../../../support/procedures.ts';

const hangs = { hangs: 'kubelet' } as const;

const planFor = async (...args: Parameters<typeof restartVerdict>) =>
  restartPlanIn(await restartVerdict(...args));

async function stepsOf(...args: Parameters<typeof restartVerdict>): Promise<string[]> {
  const plan = await planFor(...args);
  assertRollbackMatchesPlan(plan);
  assert.ok(
    plan.steps.every(({ script }) => script !== undefined),
    'each step is bound to its script',
  );
  return plan.steps.map(({ id }) => id);
}

const targetOf = async (...args: Parameters<typeof restartVerdict>) => (await planFor(...args)).target;

async function outcomeOf(...args: Parameters<typeof restartVerdict>): Promise<string> {
  const verdict = await restartVerdict(...args);
  return verdict.kind === 'refuse' ? verdict.reason : verdict.kind;
}

const runtimeHangsToo = ({ on }: RestartFixture) => (on('worker-1').runtime.state = 'silent');
const isMasked = ({ on }: RestartFixture) => (on('master-0').unit.loadState = 'masked');
const isCordoned = ({ node }: RestartFixture) => (node('worker-1').cordoned = true);
const isFrozen = ({ node }: RestartFixture) => (node('master-1').ready = 'Unknown');

function aMinuteLater({ on }: RestartFixture): void {
  const seen = on('master-1');
  seen.nodeTime = secondsAfter(seen.nodeTime, 60);
  seen.process!.threads += 5;
  seen.disk.freeBytes -= 1_000_000;
  seen.traces = ['another line'];
}

describe('the KubeletRestart plan', () => {
  it('saves diagnostics of a hung kubelet, restarts it and verifies that it is serving', async () => {
    assert.deepEqual(await stepsOf({ 'master-1': hangs }), ['keep-traces', 'restart', 'verify']);
  });

  it('restarts only the runtime if only the runtime is hung', async () => {
    assert.deepEqual(await stepsOf({ 'master-1': { hangs: 'runtime' } }), [
      'keep-traces',
      'restart-runtime',
      'verify',
    ]);
  });

  it('restarts the runtime before the kubelet if both are hung', async () => {
    assert.deepEqual(await stepsOf({ 'worker-1': hangs }, runtimeHangsToo), [
      'keep-traces',
      'restart-runtime',
      'restart',
      'verify',
    ]);
  });

  it('starts a stopped kubelet without calling it hung', async () => {
    const verdict = await restartVerdict({ 'worker-1': { kubeletActive: false } });
    const plan = restartPlanIn(verdict);
    assert.equal(plan.because, 'The kubelet on worker-1 is not running.');
    assert.match(plan.steps.find(({ id }) => id === 'restart')?.sentence ?? '', /^Start the kubelet/);
  });

  it('keeps its digest across observations, with the differences in the evidence', async () => {
    const [first, second] = [
      await restartVerdict({ 'master-1': hangs }),
      await restartVerdict({ 'master-1': hangs }, aMinuteLater),
    ];
    assert.ok(first.kind === 'proceed' && second.kind === 'proceed');
    assert.equal(first.digest, second.digest);
    assert.ok(second.evidence.some(({ fact }) => fact === 'another line'));
  });
});

describe('of several nodes, KubeletRestart chooses', () => {
  it('a master before a worker node', async () => {
    assert.equal(await targetOf({ 'worker-1': hangs, 'master-2': hangs }), 'master-2');
  });

  it('the first that can be recovered', async () => {
    assert.equal(await targetOf({ 'master-0': hangs, 'master-2': hangs }, isMasked), 'master-2');
  });

  it('the named node, even if it is cordoned', async () => {
    assert.equal(
      await targetOf({ 'worker-1': hangs, 'master-2': hangs }, isCordoned, 'worker-1'),
      'worker-1',
    );
  });
});

it('KubeletRestart waits for an API server that has just started on another master', async () => {
  const verdict = await restartVerdict({ 'master-1': hangs }, ({ observation }) => {
    const other = masterOf(observation, 'master-2');
    other.apiServer = known({ healthy: false, detail: '500' }, 'ssh');
    assert.ok(other.mirrorPods.known);
    for (const pod of other.mirrorPods.value) pod.statusTime = observedAt;
  });
  assert.deepEqual([verdict.kind, verdict.kind === 'wait' && verdict.reason], ['wait', 'ApiServerStarting']);
});

describe('KubeletRestart refuses faults that only resemble a hung kubelet', () => {
  it('a frozen connection: the Node is Unknown but the kubelet responds', async () => {
    assert.equal(await outcomeOf({}, isFrozen), 'NodeHealthy');
    assert.equal(await outcomeOf({}, isFrozen, 'master-1'), 'NodeHealthy');
  });

  it('a kubelet whose health port is intentionally closed', async () => {
    assert.equal(await outcomeOf({}, ({ on }) => (on('master-1').healthz = 'refused')), 'NodeHealthy');
  });
});
