import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { RunState } from '../../../domain/run/run.ts';
import { brokenCluster, healthyCluster } from '../../activities/simulator/state.ts';
import type { CommandResult } from '../../client/support/console.ts';
import { typeCommand } from '../support/approvals/command-line.ts';
import { until } from '../support/processes.ts';
import { serveClusters } from '../support/served-clusters.ts';

const names = [
  'cli-healthy',
  'cli-manual',
  'cli-broken',
  'cli-rejected',
  'cli-blocked',
  'cli-dry',
  'cli-late',
];

describe('cpr with a real Temporal server', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(names);

  function cpr(line: string, env: NodeJS.ProcessEnv = {}): Promise<CommandResult> {
    return typeCommand(line, { TEMPORAL_ADDRESS: recoveries.temporal.server.address, ...env });
  }

  it('diagnoses a healthy cluster and refuses to recover it', async () => {
    recoveries.host(healthyCluster('cli-healthy'));
    const diagnosed = await cpr('diagnose cli-healthy');
    assert.equal(diagnosed.code, 0, diagnosed.err);
    assert.match(diagnosed.out, /cli-healthy: healthy/);
    const refused = await cpr('recover cli-healthy --node master-1');
    assert.equal(refused.code, 5, refused.err);
    assert.match(refused.out, /^Refused: the kubelet on master-1 is healthy\.$/m);
  });

  it('records a refusal with the diagnosis if no runbook applies', async () => {
    recoveries.host({ ...healthyCluster('cli-manual'), signerAlive: false });
    const { code, out } = await cpr('recover cli-manual -o json');
    assert.equal(code, 5, out);
    assert.partialDeepStrictEqual(JSON.parse(out), {
      workflowId: 'recovery/cli-manual',
      started: true,
      state: { phase: 'closed', outcome: { status: 'refused', reason: 'NoRunbookApplies' } },
    });
    assert.match(JSON.parse(out).state.outcome.handOver, /cpr explain SignerDown/);
  });

  it('finds a fault, waits for approval, approves exactly that plan, and follows the run to its report', async () => {
    const { cluster } = recoveries.host(brokenCluster('cli-broken'));
    const diagnosed = await cpr('diagnose cli-broken');
    assert.equal(diagnosed.code, 3, diagnosed.err);
    assert.match(diagnosed.out, /^cli-broken: master-1's kubelet cannot authenticate/);

    const started = await cpr('recover cli-broken -o json');
    assert.equal(started.code, 6, started.err);
    const { digest = '' } = (JSON.parse(started.out) as { state: RunState }).state;

    const joined = await cpr('recover cli-broken');
    assert.equal(joined.code, 6);
    assert.match(joined.err, /Joined the open recovery of cli-broken\./);
    assert.equal((await cpr('recover cli-broken --node master-2')).code, 5);
    assert.equal((await cpr('status cli-broken')).code, 6);
    // Temporal's list of runs may lag by a second.
    await until(async () => /cli-broken: .*\n +Needs approval/.test((await cpr('status')).out));
    assert.equal((await cpr('approve cli-broken --digest 000000000000')).code, 5);
    assert.deepEqual(cluster.effects, []);

    const approved = await cpr(`approve cli-broken --digest ${digest.slice(0, 12)} --wait`);
    assert.equal(approved.code, 0, approved.err);
    assert.match(approved.out, /cli-broken: recovered/);
    const report = await cpr('report cli-broken');
    assert.match(
      report.out,
      /^# cli-broken: master-1's kubelet had no valid certificate of its own\n\nRecovered on /,
    );
    assert.match(report.out, /anna@bastion/);
  });

  it('rejects a plan, and later reports how the run ended', async () => {
    recoveries.host(brokenCluster('cli-rejected'));
    await cpr('recover cli-rejected');
    const rejected = await cpr("reject cli-rejected --reason 'replaced today'");
    assert.equal(rejected.code, 0, rejected.err);
    assert.equal((await cpr('watch cli-rejected')).code, 2);
    const late = await cpr("reject cli-rejected --reason 'again'");
    assert.equal(late.code, 1);
    assert.match(late.err, /No recovery of cli-rejected is open; the last one finished/);

    await cpr('recover cli-rejected --dry-run');
    const before = /^Earlier run: rejected, .*--run ([\w-]+)`$/m;
    await until(async () => before.test((await cpr('report cli-rejected')).err));
    const [, id] = before.exec((await cpr('report cli-rejected')).err) ?? [];
    const earlier = await cpr(`report cli-rejected --run ${id}`);
    assert.match(earlier.out, /replaced today/, earlier.err);
  });

  it('shows a blocked step and the possible decisions, and retries it', async () => {
    const simulator = recoveries.host(brokenCluster('cli-blocked'));
    simulator.fail('backUpKubelet', 'NodeScriptFailed');
    const started = await cpr('recover cli-blocked -o json');
    const { digest = '' } = (JSON.parse(started.out) as { state: RunState }).state;
    await cpr(`approve cli-blocked --digest ${digest}`);
    let status = await cpr('status cli-blocked');
    while (!status.out.includes('Stopped at step 1')) status = await cpr('status cli-blocked');
    assert.equal(status.code, 6);
    assert.match(status.out, /NodeScriptFailed/);
    assert.match(status.out, /cpr resolve cli-blocked retry/);
    const resolved = await cpr("resolve cli-blocked retry --reason 'made room'");
    assert.equal(resolved.code, 0, resolved.err);
    const watched = await cpr('watch cli-blocked');
    assert.equal(watched.code, 0, `${watched.out}\n${watched.err}`);
  });

  it('only shows the plan on a dry run', async () => {
    const { cluster } = recoveries.host(brokenCluster('cli-dry'));
    const { code, out, err } = await cpr('recover cli-dry --dry-run');
    assert.equal(code, 0, err);
    assert.match(out, /^ {4}1 {2}Back up the kubelet's credentials$/m);
    assert.deepEqual(cluster.effects, []);
  });

  it('sets, shows, pauses and deletes a schedule', async () => {
    assert.match((await cpr('schedule set cli-late --every 1h')).out, /created/);
    assert.match((await cpr('schedule set cli-late --every 2h')).out, /changed/);
    assert.match((await cpr("schedule pause cli-late --reason 'upgrade'")).out, /paused/);
    assert.match(
      (await cpr('schedule show cli-late')).out,
      /every 2 h, paused\nnote {3}upgrade \(anna@bastion\)/,
    );
    assert.equal((await cpr('schedule delete cli-late')).code, 0);
    assert.equal((await cpr('schedule show cli-late')).code, 1);
  });

  it('reports that no worker serves a cluster', async () => {
    const { code, err } = await cpr('diagnose nowhere');
    assert.equal(code, 1);
    assert.match(err, /No worker is polling task queue cluster\/nowhere\./);
  });

  it('reports that the server is not responding', async () => {
    const { code, err } = await cpr('status', { TEMPORAL_ADDRESS: '127.0.0.1:1' });
    assert.equal(code, 1);
    assert.match(err, /Temporal is not responding at 127\.0\.0\.1:1/);
  });

  it('names a namespace that does not exist', async () => {
    const { code, err } = await cpr('status', { TEMPORAL_NAMESPACE: 'nowhere' });
    assert.equal(code, 1);
    assert.match(err, /has no namespace nowhere/);
    assert.match(
      (await cpr('diagnose lab', { TEMPORAL_NAMESPACE: 'nowhere' })).err,
      /has no namespace nowhere/,
    );
  });

  it('refuses a profile that does not exist', async () => {
    const { code, err } = await cpr('status', { TEMPORAL_PROFILE: 'nowhere' });
    assert.equal(code, 2, err);
  });
});
