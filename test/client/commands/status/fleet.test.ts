import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { failure } from '../../../../client/failure.ts';
import type { ClusterChecks, Gateway, RunSummary, TaskQueue } from '../../../../client/gateway.ts';
import { type Check, good, wrong } from '../../../../domain/check.ts';
import { version } from '../../../../worker/version.ts';
import { cpr, unusedGateway } from '../../support/console.ts';
import { run } from '../../support/runs.ts';
import { activePause, healthCheck, incident, now } from '../../support/states.ts';

const ago = (minutes: number) => new Date(now - minutes * 60_000);
const namesOf = (count: number) =>
  Array.from({ length: count }, (_, n) => `prod-${String(n).padStart(4, '0')}`);
const inventoryOf = (names: string[]) => ({ known: { masters: new Map(names.map((name) => [name, []])) } });
const everyFive = { everyMs: 300_000, paused: false, note: '' };
const names = namesOf(1000);
const fleet = inventoryOf(names);

function scheduled(clusters: string[], schedule = everyFive): Map<string, ClusterChecks> {
  const lastAt = ago(2).toISOString();
  return new Map(
    clusters.map((name) => [name, { schedule, lastAt, scheduled: [{ workflowId: name, runId: name }] }]),
  );
}

it('a mistyped name among many clusters gets the three most similar', async () => {
  const { err } = await cpr('status prod-O042', {}, fleet);
  assert.match(err, /Of 1000 clusters, the most similar are prod-0042, prod-\d+,\s+prod-\d+\./);
  assert.ok(err.length < 300);
});

describe('cpr status of a fleet', () => {
  const calls: string[] = [];
  const gateway: Partial<Gateway> = {
    checks: async () => scheduled(names),
    latestCheckResult: async ({ scheduled: [check] }) => ({
      ...healthCheck(check!.workflowId < 'prod-0100' ? [incident()] : []),
      at: ago(2).toISOString(),
    }),
    openRuns: async () => [],
    retainedWorkflowIds: async () => new Set(['brake/prod-0500', 'recovery/prod-0600']),
    newestRun: async (cluster) => void calls.push(`run ${cluster}`),
    pauses: {
      ...unusedGateway().pauses,
      read: async (cluster) => {
        calls.push(`pause ${cluster}`);
        return cluster === 'prod-0500' ? { state: 'on', brake: activePause } : { state: 'off' };
      },
    },
  };

  it('fits on a screen, and asks only about the runs and pauses that exist', async (t) => {
    calls.length = 0;
    t.assert.snapshot((await cpr('status', gateway, fleet)).out, { serializers: [String] });
    assert.deepEqual(calls, ['pause prod-0500', 'run prod-0600']);
  });

  it('reads no result that the list of healthy checks has, unless a diagnosis is newer', async () => {
    const read: string[] = [];
    const checks = scheduled(names);
    checks.get('prod-0700')!.diagnosedAt = ago(1).toISOString();
    checks.get('prod-0701')!.diagnosedAt = ago(3).toISOString();
    const passed = { ...healthCheck(), at: ago(2).toISOString() };
    const listing: Partial<Gateway> = {
      ...gateway,
      checks: async () => checks,
      healthyChecks: async () => new Map(names.slice(100).map((name) => [name, passed])),
      latestCheckResult: (of) => {
        read.push(of.scheduled[0]!.runId);
        return gateway.latestCheckResult!(of);
      },
    };
    assert.equal((await cpr('status', listing, fleet)).out, (await cpr('status', gateway, fleet)).out);
    assert.deepEqual(read, [...names.slice(0, 100), 'prod-0700']);
    await cpr('status -o json', listing, fleet);
    assert.equal(read.length, 101 + 1000);
  });

  it('lists every cluster with -o wide', async () => {
    assert.equal((await cpr('status -o wide', gateway, fleet)).out.match(/ prod-\d+/g)?.length, 1000);
  });

  it('asks about each cluster if the list fails', async () => {
    const failing = { ...gateway, retainedWorkflowIds: () => Promise.reject(new Error('no visibility')) };
    assert.match((await cpr('status', failing, fleet)).out, /prod-0500\n +Paused by/);
  });

  it('shows the latest check of one cluster that has had no recovery', async (t) => {
    const { code, out } = await cpr('status prod-0001', gateway, fleet);
    assert.equal(code, 0);
    t.assert.snapshot(out, { serializers: [String] });
  });
});

async function stateOf(name: string, clusters: string[], gateway: Partial<Gateway>) {
  const { out } = await cpr('doctor -o json', gateway, inventoryOf(clusters));
  return (JSON.parse(out) as { checks: Check[] }).checks.find((check) => check.name === name)?.state;
}

describe('cpr doctor for a fleet', () => {
  const workers = ['a/1', 'b/2'].map((name) => ({ name, version: `${version()}+3f9a0b12` }));

  function site(clusters: string[], queues: TaskQueue[], everyMs = 300_000): Partial<Gateway> {
    const view = { ...everyFive, scheduleId: '', recent: [], next: [] };
    return {
      checks: async () => scheduled(clusters, { ...everyFive, everyMs }),
      latestCheckResult: async () => ({
        cluster: '',
        at: '',
        healthy: true,
        findings: [],
        cost: { apiCalls: 0, bytes: 0, milliseconds: 0 },
      }),
      schedule: { ...unusedGateway().schedule, show: async (cluster) => ({ ...view, cluster }) },
      doctor: {
        checkTemporal: async () => [],
        workers: async () => workers,
        workersOf: async () => workers,
        queuesOf: async () => queues,
        checkAccess: async (cluster) => [
          cluster.endsWith('0')
            ? wrong(`node/${cluster}-m0`, `${cluster}-m0 is unreachable`, 'Check the network.')
            : good('api', 'API: fine'),
        ],
      },
    };
  }

  const shared = [{ name: 'shared/fleet', clusters: names, workers }];
  const own = (clusters: string[]) => clusters.map((name) => ({ name, clusters: [name], workers }));

  it('lists each kind of problem once', async (t) => {
    const { code, out } = await cpr('doctor', site(names, shared), fleet);
    assert.equal(code, 3);
    t.assert.snapshot(out.replaceAll(version(), 'VERSION'), { serializers: [String] });
  });

  it('asks only about the clusters that are missing from the lists', async ({ mock }) => {
    const [unlisted = '', ...listed] = names;
    const gateway = site(listed, [{ name: 'shared/fleet', clusters: listed, workers }]);
    const asked = [mock.method(gateway.schedule!, 'show'), mock.method(gateway.doctor!, 'workersOf')];
    await cpr('doctor', gateway, fleet);
    for (const each of asked)
      assert.deepEqual(
        each.mock.calls.map((call) => call.arguments),
        [[unlisted]],
      );
  });

  it('finds a listed schedule that has stopped', async () => {
    const stopped = { schedule: everyFive, scheduled: [], lastAt: new Date(0).toISOString() };
    const checks = async () => new Map(names.map((name) => [name, stopped]));
    assert.equal(await stateOf('schedule', names, { ...site(names, shared), checks }), 'wrong');
  });

  it('warns before the polls of all workers reach the default limit', async () => {
    const [below, near] = [namesOf(400), namesOf(500)];
    assert.equal(await stateOf('polls', below, site(below, own(below))), 'good');
    assert.equal(await stateOf('polls', near, site(near, own(near))), 'warning');
  });

  it('warns if one worker could not run the checks while the other is down', async () => {
    assert.equal(await stateOf('checkRate', names, site(names, shared, 120_000)), 'warning');
  });

  it('warns about two names for one cluster', async () => {
    const known = { sameKubeconfig: [['lab', 'prod-eu-1'] satisfies [string, string]] };
    assert.match((await cpr('doctor', site([], []), { known })).out, /! lab and prod-eu-1 .*kubeconfig/);
  });
});

const setting = (set: Gateway['schedule']['set']) => ({ schedule: { ...unusedGateway().schedule, set } });

describe('cpr schedule', () => {
  it('set --all sets every cluster, and repeats a call that Temporal rejects', async () => {
    const calls: string[] = [];
    const gateway = setting(async (cluster, everyMs) => {
      if (calls.push(`${cluster} ${everyMs}`) === 5)
        throw failure('TemporalUnreachable', { what: 'Overloaded.' });
      return cluster === 'prod-0000' ? 'already so' : 'created';
    });
    const { code, out } = await cpr('schedule set --all --every 10m', gateway, fleet);
    assert.equal(code, 0);
    assert.equal(out, 'Health checks for 1000 clusters (every 10 min): 999 created, 1 unchanged.\n');
    assert.deepEqual(new Set(calls), new Set(names.map((name) => `${name} 600000`)));
  });

  it('set --all stops at a lasting error and says how far it got', async () => {
    const gateway = setting(async (cluster) => {
      if (cluster >= 'prod-0100') throw failure('NotAuthorized', { what: 'Denied.' });
      return 'created';
    });
    const { code, err } = await cpr('schedule set --all', gateway, fleet);
    assert.equal(code, 4);
    assert.match(err, /100 of 1000/);
  });

  it('set needs either a cluster or --all', async () => {
    for (const line of ['schedule set', 'schedule set lab --all', "schedule set ''"])
      assert.equal((await cpr(line)).code, 2, line);
  });

  it('list shows the clusters without an active schedule first', async (t) => {
    const paused = scheduled(['c'], { ...everyFive, paused: true, note: 'upgrade (anna)' });
    const checks = async () => new Map([...scheduled(['a', 'removed']), ...paused]);
    const { out } = await cpr('schedule list', { checks }, inventoryOf(['a', 'b', 'c']));
    t.assert.snapshot(out, { serializers: [String] });
  });

  it('delete accepts a cluster that is no longer in the inventory', async () => {
    const schedule = { ...unusedGateway().schedule, remove: async () => {} };
    assert.equal((await cpr('schedule delete removed', { schedule })).code, 0);
  });
});

describe('cpr runs', () => {
  const base = { ...run, runId: '01a29444-5f3c-7000-8000-000000000000' };
  const closed = (minutes: number) => ({ ...base, startedAt: ago(minutes), closedAt: ago(minutes - 3) });
  const all: RunSummary[] = [
    { ...closed(10), status: 'COMPLETED', incident: 'healed', cluster: 'prod-eu-1' },
    { ...closed(90), status: 'TERMINATED', incident: 'open', runbook: 'ControlPlaneCertificates' },
    { ...base, startedAt: ago(200), incident: 'open', phase: 'waiting-for-approval' },
  ];
  const gateway = { runs: async () => all };

  it('lists the state of each recovery', async (t) => {
    const { out, err } = await cpr('runs', gateway);
    t.assert.snapshot(out + err, { serializers: [String] });
  });

  it('keeps an old open run within the limit, and says that there are more', async () => {
    const { out } = await cpr('runs --limit 2 -o json', gateway);
    const { runs, more } = JSON.parse(out) as { runs: { state: string }[]; more: boolean };
    assert.deepEqual([runs.map(({ state }) => state), more], [['healed', 'waiting-for-approval'], true]);
  });

  it('refuses an unknown cluster, runbook or limit', async () => {
    for (const line of ['runs nowhere', 'runs --runbook EtcdSpaces', 'runs --limit 0', 'runs --limit all'])
      assert.equal((await cpr(line, { runs: async () => [] })).code, 2, line);
  });
});
