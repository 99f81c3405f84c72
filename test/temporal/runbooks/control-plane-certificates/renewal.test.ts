import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { nodeIn } from '../../../activities/simulator/state.ts';
import { abort, approve, retry, skip } from '../../support/approvals/commands.ts';
import { checkHealth, codesOf, latestRun } from '../../support/approvals/health-checks.ts';
import { incidents } from '../../support/incidents.ts';
import { untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const restartsIn = (effects: string[]) => effects.flatMap((one) => /^restart .* (\S+)$/.exec(one)?.[1] ?? []);

describe('ControlPlaneCertificates', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(['expiring', 'expired', 'fails', 'aborted', 'dies']);
  const host = (name: string, incident = 'before expiry') =>
    recoveries.host(incidents['ControlPlaneCertificates']![incident]!.cluster(name));

  async function approved(name: string) {
    const { recovery, notProposed } = await checkHealth(recoveries, name);
    assert.match(recovery?.sentence ?? '', /^Started ControlPlaneCertificates/, notProposed);
    await approve(latestRun(recoveries, name));
    return latestRun(recoveries, name);
  }

  it('is proposed before expiry, renews everywhere before it restarts, and leaves no finding', async () => {
    const { cluster } = host('expiring');
    const { outcome } = await untilFinished(await approved('expiring'));
    assert.equal(outcome.status, 'healed', outcome.sentence);
    const masters = ['master-0', 'master-1', 'master-2'];
    const actions = ['back up certificates', 'renew certificates', 'restart control plane'];
    assert.deepEqual(
      cluster.effects,
      actions.flatMap((action) => masters.map((node) => `${action} ${node}`)),
    );
    assert.deepEqual(codesOf(await checkHealth(recoveries, 'expiring')), []);
  });

  it('is proposed after expiry, and needs no API', async () => {
    const { cluster } = host('expired', 'after a long shutdown');
    const { outcome } = await untilFinished(await approved('expired'));
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.ok(cluster.effects.includes('renew kubelet master-2'));
  });

  it('restarts no master while another is unhealthy, and continues on a retry', async () => {
    const simulator = host('fails');
    const master = nodeIn(simulator.cluster, 'master-0');
    simulator.before('restartControlPlane', 2, () => (master.etcdHealthy = false));
    const run = await approved('fails');
    assert.equal((await untilBlocked(run)).blocked.stepId, 'restart-master-1');
    assert.deepEqual(restartsIn(simulator.cluster.effects), ['master-0']);
    master.etcdHealthy = true;
    await retry(run, 'restart-master-1');
    assert.equal((await untilFinished(run)).outcome.status, 'healed');
  });

  it('says after an abort that the new certificates are kept', async () => {
    host('aborted').fail('restartControlPlane', 'NotYetHealthy');
    const run = await approved('aborted');
    await untilBlocked(run);
    await abort(run);
    const { outcome } = await untilFinished(run);
    assert.equal(outcome.status, 'aborted');
    assert.match(outcome.sentence, /not rolled back: backup, renew/);
  });

  it('verifies the other masters if one dies after expiry and its restart is skipped', async () => {
    const simulator = host('dies', 'after a long shutdown');
    simulator.before(
      'restartControlPlane',
      1,
      (cluster) => (nodeIn(cluster, 'master-1').etcdHealthy = false),
    );
    const run = await approved('dies');
    const { stepId } = (await untilBlocked(run)).blocked;
    await skip(run, stepId);
    const { outcome } = await untilFinished(run);
    assert.match(outcome.sentence, /skipped steps: restart-master-1/);
    assert.deepEqual(restartsIn(simulator.cluster.effects), ['master-0', 'master-2']);
    assert.equal(outcome.evidence.length, 2);
  });
});
