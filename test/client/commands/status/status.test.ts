import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ClusterStatus } from '../../../../client/commands/status/cluster.ts';
import { failure } from '../../../../client/failure.ts';
import type { ClusterChecks, Gateway } from '../../../../client/gateway.ts';
import type { HealthCheckResult } from '../../../../workflows/messages.ts';
import { cpr } from '../../support/console.ts';
import { run } from '../../support/runs.ts';
import {
  acting,
  activePause,
  blocked,
  ended,
  healthCheck,
  incident,
  now,
  waiting,
} from '../../support/states.ts';

type Known = Omit<Partial<ClusterStatus>, 'cluster'>;

const everyFive = { everyMs: 300_000, paused: false, note: '' };
const ago = (minutes: number) => new Date(now - minutes * 60_000).toISOString();
const healthyResult = (minutes = 2): HealthCheckResult => ({ ...healthCheck(), at: ago(minutes) });
const broken = (minutes = 2): HealthCheckResult => ({
  ...healthCheck([incident()]),
  at: ago(minutes),
  since: ago(12),
});
const open = (state?: ClusterStatus['state']): Known => ({ run, ...(state ? { state } : {}) });

/** A fake Temporal with these clusters, each with a schedule. */
function fleet(clusters: Record<string, Known>): Partial<Gateway> {
  const of = (cluster: string) => clusters[cluster] ?? {};
  const runOf = (cluster: string) => {
    const known = of(cluster).run;
    return known && { ...known, cluster };
  };
  const runs = Object.keys(clusters).flatMap((cluster) => runOf(cluster) ?? []);
  const checks = new Map(
    Object.entries(clusters).map(([cluster, { schedule = everyFive }]): [string, ClusterChecks] => [
      cluster,
      { schedule, scheduled: [{ workflowId: cluster, runId: 'newest' }] },
    ]),
  );
  return {
    openRuns: async () => runs.filter(({ status }) => status === 'RUNNING'),
    newestRun: async (cluster) => runOf(cluster),
    checks: async () => checks,
    latestCheckResult: async ({ scheduled }) => of(scheduled[0]!.workflowId).look,
    state: async ({ cluster }) => {
      const { state } = of(cluster);
      if (!state) throw failure('NoWorker', { what: 'No worker responded.' });
      return state;
    },
    result: async ({ cluster }) => {
      const state = of(cluster).state!;
      return { state, outcome: state.outcome!, report: '' };
    },
    pauses: {
      read: async (cluster) => of(cluster).brake ?? { state: 'off' },
      state: down,
      pause: down,
      resume: down,
    },
  };
}

it('cpr status suggests a schedule if a cluster has no health check', async () => {
  const hint = /`cpr schedule set --all`/;
  assert.match((await cpr('status', fleet({}))).out, hint);
  assert.doesNotMatch(
    (await cpr('status', fleet({ lab: { look: healthyResult() }, 'prod-eu-1': { look: healthyResult() } })))
      .out,
    hint,
  );
});

function down(): Promise<never> {
  return Promise.reject(failure('NotAuthorized', { what: 'Temporal denied the request.' }));
}

const healed = ended('healed', { endedAt: ago(1) });
const many: Record<string, Known> = {
  lab: { look: healthyResult() },
  'prod-eu-1': { look: broken(), ...open(waiting()) },
  'prod-eu-2': { look: healthyResult(), brake: { state: 'on', brake: activePause } },
  'customer-payments-production-eu-west-1-ocp4': { look: broken(), ...open(blocked()) },
  'prod-us-1': { look: broken(), ...open(acting()) },
  'prod-us-2': { look: healthyResult(), ...open() },
  'prod-us-3': {
    look: healthyResult(60),
    schedule: { everyMs: 300_000, paused: true, note: 'upgrade (anna)' },
  },
  'prod-us-4': { look: broken(4000) },
  'prod-us-5': { look: broken(), run: { ...run, status: 'COMPLETED' }, state: healed },
  'prod-us-6': {},
  'prod-us-7': { look: { ...broken(), cost: { apiCalls: 0, bytes: 0, milliseconds: 0 } } },
  'prod-us-8': { look: { ...broken(), findings: [{ ...incident(), severity: 'warning' }] } },
};

interface Printed {
  clusters: (ClusterStatus & { health: string; since?: string })[];
  missing: string[];
}

async function printed(gateway: Partial<Gateway>): Promise<Printed> {
  const { out, code, err } = await cpr('status -o json', gateway);
  assert.equal(code, 0, err);
  return JSON.parse(out) as Printed;
}

async function healthOf(known: Known): Promise<string | undefined> {
  const { clusters } = await printed(fleet({ lab: known }));
  return clusters.find(({ cluster }) => cluster === 'lab')?.health;
}

describe('cpr status of all clusters', () => {
  it('lists the most severe first, with the cause and what it is waiting for', async (t) => {
    t.assert.snapshot((await cpr('status', fleet(many))).out, { serializers: [String] });
  });

  it('shows more with -o wide', async (t) => {
    t.assert.snapshot((await cpr('status -o wide', fleet(many))).out, { serializers: [String] });
  });

  it('fits 80 columns, except for long names', async () => {
    const { out } = await cpr('status', fleet(many));
    for (const line of out.split('\n')) assert.ok(line.length <= 80 || line.includes('customer-'), line);
  });

  it('reports healthy only if a recent check passed and nothing has changed since', async () => {
    assert.equal(await healthOf({ look: healthyResult() }), 'healthy');
    assert.equal(await healthOf({}), 'unknown');
    assert.equal(await healthOf({ look: healthyResult(16) }), 'unknown');
    assert.equal(
      await healthOf({ look: healthyResult(16), schedule: { ...everyFive, everyMs: 3_600_000 } }),
      'healthy',
    );
    const closed = { ...run, status: 'COMPLETED' };
    assert.equal(await healthOf({ look: broken(), run: closed, state: healed }), 'unknown');
    assert.equal(await healthOf({ look: broken(), run: closed, state: ended('rejected') }), 'critical');
  });

  it('shows the root cause, not a note or an effect', async () => {
    const note = { ...incident(), severity: 'info' } as const;
    const effect = { ...incident(), code: 'NodeNotReady', cause: { code: incident().code } } as const;
    assert.equal(await healthOf({ look: { ...healthyResult(), findings: [note] } }), 'healthy');
    const { out } = await cpr(
      'status',
      fleet({ lab: { look: { ...healthyResult(), findings: [note, effect, incident()] } } }),
    );
    assert.match(out, /^critical .* lab: master-1's kubelet cannot authenticate$/m);
  });

  it('shows partial results with a warning if some Temporal requests fail', async () => {
    const partly = { ...fleet(many), openRuns: down, checks: down };
    const { clusters, missing } = await printed(partly);
    assert.deepEqual(
      clusters.map(({ cluster, health }) => [cluster, health]),
      [
        ['prod-eu-1', 'unknown'],
        ['lab', 'unknown'],
      ],
    );
    assert.equal(clusters[0]?.state?.phase, 'waiting-for-approval');
    assert.deepEqual(missing, ['Temporal denied the request.']);
    assert.match((await cpr('status', partly)).err, /Results are incomplete: Temporal denied the request\./);
  });

  it('treats a cluster as paused if its pause state cannot be read', async () => {
    const gateway = fleet({ lab: { look: healthyResult() } });
    gateway.pauses!.read = () => Promise.reject(failure('NoWorker', { what: 'No response.' }));
    assert.match((await cpr('status', gateway)).out, /Treated as paused/);
  });

  it('fails if all Temporal requests fail', async () => {
    const gateway = { openRuns: down, checks: down, newestRun: down, latestCheckResult: down };
    const { code, err } = await cpr('status', {
      ...gateway,
      pauses: { read: down, state: down, pause: down, resume: down },
    });
    assert.equal(code, 4);
    assert.match(err, /Temporal denied the request/);
  });

  it('limits concurrency when it queries 500 clusters', async () => {
    let inFlight = 0;
    let peak = 0;
    const names = Array.from(
      { length: 500 },
      (_, number) => [`prod-${number}`, { look: healthyResult() }] as const,
    );
    const gateway = fleet(Object.fromEntries(names));
    gateway.pauses!.read = async () => {
      peak = Math.max(peak, ++inFlight);
      await new Promise(setImmediate);
      inFlight -= 1;
      return { state: 'off' };
    };
    assert.equal((await printed(gateway)).clusters.length, 502);
    assert.ok(peak > 1 && peak <= 20, String(peak));
  });
});

describe('cpr status shows the age of the last tested backup', () => {
  const withBackups = (backups: NonNullable<HealthCheckResult['backups']>, known: Known = {}) =>
    fleet({ lab: { look: { ...healthyResult(), backups }, ...known } });
  const finished: Known = { run: { ...run, status: 'COMPLETED' }, state: healed };

  for (const [backups, expected] of [
    [{ newest: ago(10), tested: ago(10) }, /Last tested backup: 10 min ago(?!;)/],
    [{ newest: ago(10), tested: ago(40) }, /Last tested backup: 40 min ago; untested: 10 min ago/],
    [{ newest: ago(10) }, /No tested backup; untested: 10 min ago/],
  ] as const)
    it(`for one and all clusters: ${expected.source}`, async () => {
      for (const [command, known] of [
        ['status', {}],
        ['status lab', {}],
        ['status lab', finished],
      ] as const) {
        const { out } = await cpr(command, withBackups(backups, known));
        assert.match(out.replaceAll(/\s+/g, ' '), expected, command);
      }
    });

  it('only if the cluster has a backup', async () => {
    for (const command of ['status', 'status lab'])
      assert.doesNotMatch((await cpr(command, withBackups({}, finished))).out, /backup:|tested/);
  });
});

it('cpr status names who approved a terminated run', async () => {
  const response = {
    gate: 'plan-1',
    nonce: '',
    decision: 'approve',
    by: 'grace',
    reason: '',
    at: ago(1),
  } as const;
  const { out } = await cpr('status lab', fleet({ lab: open(ended('terminated', { votes: [response] })) }));
  assert.match(out, /^Approvers +grace at 03:04:00 UTC\.$/m);
});
