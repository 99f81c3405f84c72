import assert from 'node:assert/strict';
import { test } from 'node:test';
import { on } from '../../lab/faults/shared/node-health.ts';
import { assertHealthyAndClean } from '../lab/support/checks/end-state.ts';
import { journalEntries, nodeNow } from '../lab/support/checks/times.ts';
import { recoveryOf } from '../lab/support/cpr.ts';
import { reached } from '../lab/support/interrupt/reached.ts';
import { waitForResult } from '../lab/support/lab-fixture.ts';
import { followTutorial } from '../lab/support/tutorial.ts';
import { labs } from '../lab/support/use-lab.ts';
import { until } from '../temporal/support/processes.ts';
import { recordHistory } from '../temporal/support/record-history.ts';

const { setup, fixture, shim, cpr, startWorker, startAndApprove, abort } = await followTutorial(
  labs['kubeadm-1'],
);
const { lab } = fixture;
const node = 'master-0';

const sh = (script: string) => on(lab, node, 'bash', '-ec', script);
const manifests = () => sh('cd /etc/kubernetes/manifests; ls -A | xargs sha256sum');
const containerOf = (name: string) => sh(`crictl ps --quiet --name '^${name}$'`);
const scriptsSince = async (time: number) =>
  (await journalEntries(lab, node, time)).map(({ message }) => message.split('/').at(-1));

test('the examples type-check and pass their tests', () => {
  assert.equal(setup.code, 0, setup.stdout + setup.stderr);
  assert.match(setup.stdout, /pass 8\n.*fail 0/);
});

test('with a signed approval, each script runs once although the worker is killed during one', async (t) => {
  const worker = await startWorker();
  const [files, apiServer, etcd] = [
    await manifests(),
    await containerOf('kube-apiserver'),
    await containerOf('etcd'),
  ];
  const began = nodeNow();
  await startAndApprove('--runbook=RollingRestart');
  await until(async () => (await scriptsSince(began)).length > 0);
  await worker.kill();
  await startWorker();
  const { outcome } = await waitForResult(recoveryOf(fixture));
  assert.equal(outcome.status, 'healed', outcome.sentence);
  assert.deepEqual(await scriptsSince(began), ['stop.sh', 'start.sh']);
  assert.notEqual(await containerOf('kube-apiserver'), apiServer);
  assert.deepEqual([await manifests(), await containerOf('etcd')], [files, etcd]);
  const report = await cpr('report', []);
  t.diagnostic(report);
  assert.match(report, /grace, signed/);
  await recordHistory(recoveryOf(fixture), 'custom-healed');
});

test('an abort while the API server is stopped rolls the step back', async () => {
  const files = await manifests();
  shim.holdAt({ script: 'run-step', address: lab.address(node), when: 'ended' });
  await startAndApprove('--runbook=RollingRestart');
  await reached(shim, recoveryOf(fixture));
  assert.equal((await containerOf('kube-apiserver')).trim(), '');
  await abort();
  shim.release();
  const { outcome, state } = await waitForResult(recoveryOf(fixture));
  assert.deepEqual(
    [outcome.status, ...state.steps.map((step) => step.state)],
    ['aborted', 'undone', 'pending', 'pending'],
  );
  assert.equal(await manifests(), files);
  await assertHealthyAndClean(fixture);
  await recordHistory(recoveryOf(fixture), 'custom-aborted');
});

test("the tutorial's own runbook runs with its parameter and its script condition", async () => {
  await startAndApprove('--runbook=FreeDisk', '--param=days=3');
  const { outcome, report } = await waitForResult(recoveryOf(fixture));
  assert.equal(outcome.status, 'healed', outcome.sentence);
  assert.match(report, /older than 3 days/);
});
