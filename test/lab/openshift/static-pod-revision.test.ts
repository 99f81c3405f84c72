import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { CPR_USER } from '../../../lab/cluster/install.ts';
import { MANIFESTS } from '../../../lab/cluster/node-files/paths.ts';
import { revisionsOf } from '../../../lab/faults/platform/installer.ts';
import { on } from '../../../lab/faults/shared/node-health.ts';
import { revisionDirectory } from '../../../lab/platform/installer.ts';
import { startRecovery } from '../../temporal/support/recoveries.ts';
import { requireHealthy, withFault } from '../faults/broken.ts';
import { healthCheckWorkflow, isFault } from '../support/health-check.ts';
import { approve, openLabFixture, waitForResult } from '../support/lab-fixture.ts';
import { assertRepeated, repeating } from '../support/repeat.ts';
import { labs, useLab } from '../support/use-lab.ts';

const lab = await useLab(labs.openshift);
const fixture = await openLabFixture();
const worker = await fixture.startWorker(repeating);
after(() => fixture[Symbol.asyncDispose]());

const faultsFound = async () => (await healthCheckWorkflow(fixture)).findings.filter(isFault);

async function timesForcedOn(master: string): Promise<number> {
  const { stdout } = await lab.sh(master, ['journalctl', '-q', '-t', 'control-plane-recovery']);
  return stdout.split('\n').filter((line) => line.includes('forced a new revision')).length;
}

test("cpr's own account cannot patch the operators", async () => {
  for (const kind of ['kubeapiserver', 'kubecontrollermanager', 'kubescheduler'])
    await assert.rejects(
      lab.kubectl([
        'patch',
        kind,
        'cluster',
        `--as=${CPR_USER}`,
        '--dry-run=server',
        '--type=merge',
        '-p',
        '{}',
      ]),
      /cannot patch resource/,
    );
});

test('a stuck installer is diagnosed, and one forced revision reaches every master', async () => {
  await requireHealthy(lab);
  // The fault is on the first master of the rollout, so that no API server restarts before the repair.
  const [node = '', executor = ''] = lab.masters;
  await withFault(lab, 'installer-stuck', node, async () => {
    const stuck = (await revisionsOf(lab)).latestAvailableRevision;
    const found = await faultsFound();
    assert.deepEqual(
      found.map(({ code, remedy }) => [code, remedy]),
      [['RevisionStuck', { runbook: 'StaticPodRevision', target: node }]],
    );
    assert.ok(found[0]?.errors?.[0]?.fact.includes(revisionDirectory('kube-apiserver', stuck)));

    const before = await timesForcedOn(executor);
    const recovery = await startRecovery(fixture.temporal, { cluster: lab.name }, 'StaticPodRevision');
    await approve(recovery);
    const { outcome } = await waitForResult(recovery, 15 * 60_000);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(await timesForcedOn(executor), before + 1);

    const { latestAvailableRevision, nodeStatuses } = await revisionsOf(lab);
    assert.deepEqual(
      [latestAvailableRevision, ...nodeStatuses.map(({ currentRevision }) => currentRevision)],
      [stuck + 1, ...lab.masters.map(() => stuck + 1)],
    );
    const copies = [MANIFESTS, revisionDirectory('kube-apiserver', stuck + 1)];
    for (const master of lab.masters)
      await on(lab, master, 'cmp', ...copies.map((directory) => `${directory}/kube-apiserver-pod.yaml`));
  });
  assertRepeated([worker], ['forceNewRevision']);
  assert.deepEqual(await faultsFound(), []);
});
