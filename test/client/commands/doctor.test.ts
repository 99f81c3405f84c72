import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runCommandLine } from '../../../client/command-line.ts';
import { failure } from '../../../client/failure.ts';
import type { DoctorGateway, Gateway, ScheduleView } from '../../../client/gateway.ts';
import { type Check, good, wrong } from '../../../domain/check.ts';
import { InventoryError } from '../../../worker/config/schema/problems.ts';
import { version } from '../../../worker/version.ts';
import { cpr, fakeConsole, unusedGateway } from '../support/console.ts';
import { now } from '../support/states.ts';

const minute = 60_000;
const worker = { name: 'bastion-1/42', version: `${version()}+3f9a0b12` };

function scheduled(change: Partial<ScheduleView> = {}): ScheduleView {
  return {
    cluster: 'lab',
    scheduleId: 'health-check/lab',
    everyMs: 5 * minute,
    paused: false,
    note: '',
    recent: [{ at: new Date(now - 3 * minute).toISOString(), workflowId: 'health-check/lab' }],
    next: [],
    said: { findings: [] },
    ...change,
  };
}

const unused = () => assert.fail('unexpected call');

/** A site that passes every check, except for the given overrides. */
function site(change: Partial<DoctorGateway> = {}, schedule = scheduled()): Partial<Gateway> {
  const doctor: DoctorGateway = {
    checkTemporal: async () => [good('server', 'Server: temporal.test:7233')],
    workers: async () => [worker],
    workersOf: async () => [worker],
    queuesOf: async () => [],
    checkAccess: async () => [good('api', 'API: https://api.test:6443')],
    ...change,
  };
  const others = { set: unused, pause: unused, resume: unused, trigger: unused, remove: unused };
  return { doctor, schedule: { ...others, show: async () => schedule } };
}

describe('cpr doctor', () => {
  it('lists each passed check and exits with 0', async () => {
    const { code, out } = await cpr('doctor lab', site());
    assert.equal(code, 0);
    assert.equal(
      out,
      `Inventory
  ✓ /etc/cpr/clusters.yaml: 2 clusters

Temporal
  ✓ Server: temporal.test:7233
  ✓ Workers: bastion-1/42 (${worker.version})

lab
  ✓ Served by bastion-1/42
  ✓ API: https://api.test:6443
  ✓ Health check every 5 min; the last check (3 min ago) found no faults

Ready.
`,
    );
  });

  it('shows the fix below a failed check and exits with 3', async () => {
    const remedy = '`cpr setup lab` creates a new credential for the worker.';
    const { code, out } = await cpr(
      'doctor lab',
      site({ checkAccess: async () => [wrong('api', 'API: 401 Unauthorized', remedy)] }),
    );
    assert.equal(code, 3);
    assert.match(out, /^ {2}✗ API: 401 Unauthorized\n {6}`cpr setup lab` creates a new credential/m);
    assert.match(out, /^Not ready: 1 check failed\./m);
    assert.ok(out.split('\n').every((line) => line.length <= 80));
  });

  it('compares the backup schedule with the inventory', async () => {
    const known = { backupEveryMs: new Map([['lab', 60 * minute]]) };
    const stateWith = async (change?: Partial<ScheduleView>) => {
      const backupSchedule = change && { backupSchedule: site({}, scheduled(change)).schedule! };
      const { out } = await cpr('doctor lab -o json', { ...site(), ...backupSchedule }, { known });
      return (JSON.parse(out) as { checks: Check[] }).checks.find(({ name }) => name === 'backups')?.state;
    };
    const hourly = { everyMs: 60 * minute };
    const states = await Promise.all([hourly, { ...hourly, paused: true }, {}, undefined].map(stateWith));
    assert.deepEqual(states, ['good', 'warning', 'warning', 'wrong']);
  });

  it('shows a cluster as soon as it responds, and lists the pending clusters', async () => {
    const { promise, resolve } = Promise.withResolvers<void>();
    const terminal = fakeConsole({ io: { live: true } });
    const others = { connect: async () => gateway, inventory: async () => known };
    const known = {
      path: 'clusters.yaml',
      masters: new Map([
        ['dead', []],
        ['quick', []],
      ]),
    };
    const checkAccess = async (cluster: string) => {
      if (cluster === 'dead') await promise;
      return [good('api', `API of ${cluster}`)];
    };
    const gateway = { ...unusedGateway(), ...site({ checkAccess }) };
    const running = runCommandLine(['doctor'], terminal.io, others);
    while (!terminal.out().includes('API of quick')) await new Promise(setImmediate);
    assert.doesNotMatch(terminal.out(), /API of dead/);
    assert.match(terminal.err().split('\r').at(-1) ?? '', /… checking dead, /);
    resolve();
    assert.equal(await running, 0);
    assert.match(terminal.out(), /API of dead/);
  });

  it('stops at an invalid inventory and lists its problems', async () => {
    const terminal = fakeConsole();
    const problem = new InventoryError('clusters.yaml:3: expected an IP address');
    const code = await runCommandLine(['doctor'], terminal.io, {
      inventory: () => Promise.reject(problem),
      // The Temporal profile is unknown without a valid inventory.
      connect: unused,
    });
    assert.equal(code, 3);
    assert.match(terminal.out(), /✗ clusters\.yaml:3: expected an IP address\n +Fix the inventory/);
  });

  it('reports why Temporal is unreachable and skips the remaining checks', async () => {
    const what = 'Temporal is not responding at temporal.test:7233.';
    const checkTemporal = () => Promise.reject(failure('TemporalUnreachable', { what, next: 'Check it.' }));
    const { code, out } = await cpr('doctor', site({ checkTemporal }));
    assert.equal(code, 3);
    assert.match(out, /✗ Temporal is not responding at temporal\.test:7233\.\n +Check it\.\n\nNot ready/);
  });

  const workers: [what: string, change: Partial<DoctorGateway>, expected: RegExp][] = [
    ['no worker at all', { workers: async () => [], workersOf: async () => [] }, /✗ Workers: none running/],
    ['a cluster that no worker serves', { workersOf: async () => [] }, /✗ No worker serves this cluster/],
    [
      'workers of different versions',
      { workers: async () => [worker, { name: 'bastion-2/7' }] },
      /! Workers: .*bastion-2\/7\s+\(older\)/,
    ],
    [
      'a worker with a different version from this cpr',
      { workers: async () => [{ ...worker, version: '9.9.9+00000000' }] },
      /! Workers: .*9\.9\.9.*this cpr\s+is/,
    ],
  ];
  for (const [what, change, expected] of workers) {
    it(`reports ${what}`, async () => assert.match((await cpr('doctor lab', site(change))).out, expected));
  }

  const schedules: [what: string, change: Partial<ScheduleView>, expected: RegExp][] = [
    [
      'a paused schedule',
      { paused: true, note: 'upgrade (anna)' },
      /! .*paused \(upgrade \(anna\)\)\n.*schedule resume lab/,
    ],
    [
      'health checks that have stopped',
      { recent: [{ at: new Date(now - 60 * minute).toISOString(), workflowId: '' }] },
      /✗ .*started 1 h ago/,
    ],
    ['a health check without a result', { said: undefined as never }, /! .*has no result/],
  ];
  for (const [what, change, expected] of schedules) {
    it(`reports ${what}`, async () =>
      assert.match((await cpr('doctor lab', site({}, scheduled(change)))).out, expected));
  }

  it('rejects a cluster that is not in the inventory', async () => {
    const { code, err } = await cpr('doctor lba -o json', site());
    assert.equal(code, 2);
    assert.equal(JSON.parse(err).error.code, 'UnknownCluster');
  });
});

describe('a command without a configured server', () => {
  const place = { address: 'localhost:7233', namespace: 'default', assumed: 'no server is configured' };
  const gateway = { ...site(), place };

  it('prints the default server on stderr, and how to select another', async () => {
    const { out, err } = await cpr('status', {
      place,
      openRuns: async () => [],
      newestRun: async () => undefined,
    });
    assert.match(
      err,
      /^Using namespace default at localhost:7233: no server is configured\.\nTo select a server, use --profile/,
    );
    assert.doesNotMatch(out, /localhost/);
  });

  it('prints no note with JSON output', async () => {
    assert.equal((await cpr('doctor lab -o json', gateway)).err, '');
  });
});
