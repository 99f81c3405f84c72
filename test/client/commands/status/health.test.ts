import assert from 'node:assert/strict';
import { it } from 'node:test';
import { readFleet } from '../../../../client/commands/status/fleet.ts';
import { byUrgency, rowOf } from '../../../../client/commands/status/health.ts';
import type { Gateway } from '../../../../client/gateway.ts';
import { quorumFigure } from '../../../../client/render/overview.ts';
import { outageSince } from '../../../../domain/diagnosis/outage.ts';
import { cpr, unusedGateway } from '../../support/console.ts';
import { practiceCheck, withChecks, withoutWorkers } from '../../support/practice-check.ts';
import { run } from '../../support/runs.ts';
import { acting, ended, now, startedAt, waiting } from '../../support/states.ts';

const lab = { cluster: 'lab', brake: { state: 'off' } } as const;
const noRuns = { newestRun: async () => undefined, openRuns: async () => [], runs: async () => [] };
const [healthy, warning, critical, outage] = await Promise.all([
  practiceCheck(),
  practiceCheck('certificates-expiring'),
  practiceCheck('node-off'),
  practiceCheck('etcd-quorum-lost'),
]);

it('outages come first, then critical faults, then warnings, whatever waits for approval', () => {
  const rows = [
    { ...lab, look: healthy },
    { ...lab, look: warning, run, state: waiting() },
    { ...lab, look: critical },
    { ...lab, look: outage },
  ].map((status) => rowOf(status, now));
  assert.deepEqual(
    rows.toSorted(byUrgency).map((row) => row.outage ?? row.health),
    ['API down', 'critical', 'warning', 'healthy'],
  );
});

it('an outage starts with the first check that confirms it', async () => {
  assert.equal(outageSince(outage, { ...critical, at: startedAt }), outage.at);
  assert.equal(outageSince(outage, { ...outage, outageSince: startedAt }), startedAt);
  assert.equal(outageSince(await practiceCheck('cluster-unreachable'), undefined), undefined);
});

it("a recovered cluster has the health of the run's final check, until there is a newer one", () => {
  const healthAfter = (finalCheck: typeof healthy, at: string) =>
    rowOf({ ...lab, look: { ...outage, at }, run, state: { ...ended('healed'), finalCheck } }, now).health;
  assert.equal(healthAfter(healthy, startedAt), 'healthy');
  assert.equal(healthAfter(warning, startedAt), 'warning');
  assert.equal(healthAfter(healthy, new Date(now).toISOString()), 'critical');
});

it('the quorum margin counts an unknown member neither as healthy nor as lost', () => {
  const counts = [
    [1, 1, 0],
    [3, 2, 1],
    [3, 1, 2],
    [3, 1, 0],
    [5, 5, 0],
    [5, 4, 0],
  ] as const;
  assert.deepEqual(
    counts.map(
      ([voters, up, unknown]) =>
        quorumFigure({ masters: [], quorum: { voters, healthy: up, unknown } }).value,
    ),
    ['No margin', 'No margin', 'Unknown', 'Lost', '2 can fail', '1 more can fail'],
  );
});

it('the grid of cpr status fits 80 columns with long names', async (t) => {
  const check = JSON.stringify(critical).replaceAll(
    /master-(\d)/g,
    'ip-10-0-130-10$1.eu-central-1.compute.internal',
  );
  const { out } = await cpr('status lab', { ...noRuns, ...withChecks(JSON.parse(check)) });
  assert.doesNotMatch(out, /.{81}/);
  t.assert.snapshot(out, { serializers: [String] });
});

for (const command of ['status', 'status lab', 'runs', 'schedule list'])
  it(`cpr ${command} says that no worker is running, and keeps its exit code`, async () => {
    const gateway = { ...noRuns, ...withChecks(healthy), ...withoutWorkers };
    const { code, out } = await cpr(command, gateway);
    assert.equal(code, 0);
    assert.match(out, /No worker is running\./);
    const { out: json } = await cpr(`${command} -o json`, gateway);
    assert.equal(JSON.parse(json).missingWorkers.workflows, true);
    assert.doesNotMatch(json, /"health": ?"healthy"/);
  });

it("cpr watch says once that the cluster's queue has no worker", async () => {
  const states = Array.from({ length: 5 }, acting);
  const { out, err } = await cpr('watch lab', {
    newestRun: async () => run,
    state: async () => states.pop() ?? ended('healed'),
    missingWorkers: async () => ({ workflows: false, clusters: ['lab'] }),
  });
  assert.equal((out + err).match(/No worker is running for lab/g)?.length, 1);
});

it('among many task queues, only those with an overdue check are described', async () => {
  const names = Array.from({ length: 60 }, (_, index) => `prod-${index}`);
  const listed = withChecks(...names.map((cluster) => Object.assign({}, healthy, { cluster })));
  const checks = await listed.checks();
  checks.get('prod-7')!.lastAt = new Date(now).toISOString();
  const gateway: Gateway = {
    ...unusedGateway(),
    ...noRuns,
    ...listed,
    checks: async () => checks,
    missingWorkers: async (asked) =>
      asked.length > 50
        ? { workflows: false, clusters: [], isPartial: true }
        : { workflows: false, clusters: [...asked] },
  };
  assert.deepEqual((await readFleet(gateway, names)).workers.clusters, ['prod-7']);
});
