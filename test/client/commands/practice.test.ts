import assert from 'node:assert/strict';
import { existsSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { type PracticeFault, practiceFaults } from '../../../activities/simulator/faults.ts';
import { newCluster, onCluster } from '../../../activities/simulator/file.ts';
import { isDue } from '../../../activities/simulator/index.ts';
import { recoveries } from '../../../domain/runbooks/index.ts';
import { faultsOf } from '../../../lab/faults/index.ts';
import { cpr } from '../support/console.ts';

const faults = Object.entries<PracticeFault>(practiceFaults);
const masters = ['master-0', 'master-1', 'master-2'];

function site(t: TestContext) {
  const directory = mkdtempDisposableSync(join(tmpdir(), 'cpr-practice-'));
  t.after(() => directory.remove());
  const [config, path] = [join(directory.path, 'clusters.yaml'), join(directory.path, 'a.db')];
  const real = { api: { kubeconfig: 'kubeconfig' }, masters: { 'master-0': { address: '127.0.0.1' } } };
  writeFileSync(config, JSON.stringify({ clusters: { 'simulated-a': { simulated: path }, real } }));
  const known = { masters: new Map(['simulated-a', 'real'].map((name) => [name, masters])) };
  const file = { path, name: 'simulated-a', scripts: {} };
  return {
    path,
    practice: (line: string) => cpr(`--config ${config} practice ${line}`, {}, { known }),
    state: () => onCluster(file, t.signal, async (cluster) => cluster),
  };
}

describe('cpr practice', () => {
  it('replaces the fault, or adds one with --add', async (t) => {
    const { practice, state } = site(t);
    const broken = async () =>
      Object.values((await state()).nodes).map(({ hangs, certificate }) => hangs ?? certificate);
    const { out } = await practice('break simulated-a kubelet-hung master-2');
    assert.match(out, /^Injected kubelet-hung into master-2 of simulated-a\./);
    assert.deepEqual(await broken(), ['present', 'present', 'kubelet']);
    await practice('break simulated-a runtime-hung master-0 --add');
    assert.deepEqual(await broken(), ['runtime', 'present', 'kubelet']);
    await practice('break simulated-a kubelet-anonymous');
    assert.deepEqual(await broken(), ['present', 'missing', 'present']);
  });

  it('says how long an etcd runbook will wait', async (t) => {
    const { out } = await site(t).practice('break simulated-a etcd-data-lost');
    assert.match(out.replaceAll('\n', ' '), /waits up to 3 min.* before it plans/);
  });

  it('keeps a failing step across faults, and heal leaves nothing of any fault', async (t) => {
    const { practice, state } = site(t);
    await practice('fail simulated-a restart --times 2');
    for (const [name] of faults) assert.equal((await practice(`break simulated-a ${name} --add`)).code, 0);
    await practice('break simulated-a etcd-full');
    assert.deepEqual((await state()).failingStep, { step: 'restart', times: 2 });
    await practice('break simulated-a certificates-expired --add');
    await practice('heal simulated-a');
    assert.deepEqual(await state(), JSON.parse(JSON.stringify(newCluster('simulated-a', {}))));
  });

  for (const [line, error] of [
    ['break real kubelet-hung', /real .*practice cluster/],
    ['heal real', /real .*practice cluster/],
    ['heal simulated-b', /not in the inventory/],
    ['break simulated-a kubelet-hang', /Did you mean\s+kubelet-hung\?/],
    ['break simulated-a constructor', /no fault constructor/],
    ['break simulated-a kubelet-hung worker-7', /no master worker-7/],
    ['fail simulated-a restrat', /Did you mean restart\?/],
    ['fail simulated-a 0', /step 0\./],
    ['fail simulated-a 99', /step 99\./],
    ['fail simulated-a --times 0', /Expected a number/],
  ] as const)
    it(`refuses ${line}, and writes nothing`, async (t) => {
      const { practice, path } = site(t);
      const { code, err } = await practice(line);
      assert.match(err, error);
      assert.equal(code, 2);
      assert.ok(!existsSync(path));
    });

  it('names a state file that is damaged', async (t) => {
    const { practice, path } = site(t);
    writeFileSync(path, 'no database at all, '.repeat(200));
    const { code, err } = await practice('heal simulated-a');
    assert.equal(code, 1);
    assert.match(err, /a\.db[^]*Delete\s+the\s+file/);
  });
});

describe('the faults of practice clusters', () => {
  it('cover every recovery runbook', () => {
    const covered = new Set(faults.flatMap(([, { runbook }]) => runbook ?? []));
    assert.deepEqual(covered, new Set(recoveries.map(({ name }) => name)));
  });

  it("have the names of the lab's faults", () => {
    const own = faults.filter(([name]) => !faultsOf().some((fault) => fault.name === name));
    assert.deepEqual(
      own.map(([name]) => name),
      faults.flatMap(([name, fault]) => ('onlySimulated' in fault ? name : [])),
    );
  });
});

const steps = (running: number) =>
  ['a', 'b', 'c'].map((id, index) => ({ id, state: index === running ? 'running' : 'done' }) as const);
const dueAt = (step: number | string) => [-1, 0, 1, 2].filter((at) => isDue({ step, times: 1 }, steps(at)));

it('a failing step is due from the named step on, and only while a step runs', () => {
  assert.deepEqual([1, 2, 'b', 'c', 4, 'd'].map(dueAt), [[0, 1, 2], [1, 2], [1, 2], [2], [], []]);
});
