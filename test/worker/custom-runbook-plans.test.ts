import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { unknown, valueOf } from '../../domain/cluster/reading.ts';
import { commandOf } from '../../domain/pages/next-steps.ts';
import { isScriptedPlan } from '../../domain/run/scripted/plan.ts';
import { defineRunbook, type ParametersOf, scriptStep } from '../../sdk/index.ts';
import { planRunbook, simulateCluster, type TestOptions, unmetConditions } from '../../sdk/testing.ts';
import { allowedChanges, isAllowed } from '../../worker/approvals/allowed-changes.ts';
import { writeRunbook } from '../support/custom-runbook.ts';

const healthy = simulateCluster('openshift');
const moduleWith = (...args: Parameters<typeof writeRunbook>) => pathToFileURL(writeRunbook(...args));

function proposal(module: URL, options: TestOptions = {}) {
  const verdict = planRunbook(module, healthy, options);
  assert.ok(verdict.kind === 'proceed' && isScriptedPlan(verdict.plan), verdict.because);
  return { plan: verdict.plan, digest: verdict.digest };
}

function reasonFor(module: URL, options: TestOptions) {
  const verdict = planRunbook(module, healthy, options);
  return verdict.kind === 'refuse' ? verdict.reason : verdict.kind;
}

describe('phases', () => {
  const module = moduleWith(`
    select: ({ name }) => name !== 'master-0',
    steps: [
      once([step('a'), { ...verify, id: 'a-done' }]),
      onEachMaster([copyStep({ id: 'key', title: 'Copy', file: 'key' })]),
      step('b'), { ...verify, id: 'b-done' },
      onEachMaster([verify]),
    ]`);

  it('are each complete on the selected masters before the next begins', () => {
    const { steps, pins: params } = proposal(module).plan;
    assert.equal(
      steps.map(({ id }) => id.replace(/^\w+-(.*)-master-/, '$1:')).join(' '),
      'a:1 a-done:1 key:2 b:1 b-done:1 b:2 b-done:2 ready:1 ready:2',
    );
    assert.deepEqual(params.actions['key-master-2']?.copy, { file: 'key', from: 'master-1' });
  });

  it('cannot be limited to one master', () => {
    assert.equal(reasonFor(module, { node: 'master-1' }), 'RunbookNotApplicable');
  });
});

describe('a master whose host cannot be read', () => {
  const observation = simulateCluster('openshift');
  observation.masters[1]!.host = unknown('the script timed out', 'observe-host.sh');
  const verdictWith = (members: string) => {
    const verdict = planRunbook(moduleWith(members), observation);
    return verdict.kind === 'refuse' ? verdict.reason : verdict.kind === 'proceed' && verdict.digest;
  };

  it('does not change the plan of a runbook that does not use the host', () => {
    for (const members of ['', "select: ({ name }) => name === 'master-0'"])
      assert.equal(verdictWith(members), proposal(moduleWith(members)).digest);
  });

  it('is not left out by a selection that depends on the host', () => {
    for (const select of ['({ host }) => host.known', '({ host }) => host.value.fileSystems.length > 0'])
      assert.equal(verdictWith(`select: ${select}`), 'NodeUnreachable');
  });
});

describe('parameters', () => {
  const declared = {
    days: { type: 'integer', min: 1, max: 30, default: 7, description: 'Age' },
    path: { type: 'string', description: 'Directory' },
    tag: { type: 'string', pattern: 'a|b', default: 'a', description: 'Tag' },
    mode: { type: 'choice', choices: ['fast', 'safe'], default: 'safe', description: 'Mode' },
    force: { type: 'boolean', default: false, description: 'Force' },
  } as const;
  const module = moduleWith(
    `parameters: ${JSON.stringify(declared)}, library: 'lib.sh',
    select: ({ name }, _, { force }) => force || name === 'master-0',
    steps: [step('a', { args: (_master, _observation, { days }) => [String(days)] }), verify]`,
    { 'lib.sh': 'true\n' },
  );
  const path = '/var/log';

  it('are in the plan with their defaults, and reach the callbacks', () => {
    const { pins: params, target } = proposal(module, { parameters: { path, days: 3 } }).plan;
    assert.deepEqual(params.parameters, { days: 3, path, tag: 'a', mode: 'safe', force: false });
    assert.deepEqual([target, params.actions['a-master-0']?.args], ['master-0', ['3']]);
    assert.equal(proposal(module, { parameters: { path, force: true } }).plan.target, healthy.cluster);
  });

  it('change the digest, even if only a script reads them', () => {
    const digests = [{}, { mode: 'safe' }, { mode: 'fast' }].map(
      (more) => proposal(module, { parameters: { path, ...more } }).digest,
    );
    assert.deepEqual([digests[0] === digests[1], digests[0] === digests[2]], [true, false]);
  });

  it('are refused if they are missing, unknown or invalid, or could mean something to a shell', () => {
    const paths = [
      '',
      'a b',
      'a;id',
      '$(id)',
      '`id`',
      "a'",
      'a\n',
      '-rf',
      '*',
      '~',
      'a[0]',
      'A=b',
      'a'.repeat(254),
      1,
    ];
    const invalid = [
      ...paths.map((value) => ({ path: value })),
      ...[0, 31, 1.5, '7', null].map((days) => ({ days })),
      { path: undefined },
      { tag: 'ab' },
      { mode: 'Fast' },
      { force: 'true' },
      { dais: 1 },
    ];
    for (const one of invalid)
      assert.equal(
        reasonFor(module, { parameters: { path, ...one } as never }),
        'RunbookNotApplicable',
        JSON.stringify(one),
      );
  });

  it('are in the command that starts the run again', () => {
    assert.equal(
      commandOf({ runbook: 'Tune', cluster: 'lab', parameters: { path, days: 3 } }),
      'cpr recover lab --runbook Tune --param days=3 --param path=/var/log',
    );
  });

  it('must be those of the approved plan for the worker to run a script', () => {
    const { plan } = proposal(module, { parameters: { path } });
    const { runId, scripts, version, masters, parameters, library, actions } = plan.pins;
    const action = actions['a-master-0'];
    const input = {
      cluster: plan.cluster,
      runbook: 'Tune',
      runId,
      scripts,
      version,
      masters,
      parameters,
      library,
      action,
    };
    const allows = (change: object) =>
      isAllowed(allowedChanges(plan, 'run'), 'runStepScript', { ...input, mode: 'run', ...change });
    const changes = [
      { parameters: { ...parameters, path: '/etc' } },
      { parameters: { ...parameters, more: 1 } },
      { parameters: undefined },
      { library: 'Tune/undo.sh' },
      { library: undefined },
      { action: { ...action, copy: { file: 'key', from: 'master-1' } } },
    ];
    assert.deepEqual([allows({}), changes.filter(allows)], [true, []]);
  });

  it('have the types that they declare', () => {
    const step = scriptStep<ParametersOf<typeof declared>>({
      id: 'a',
      title: 'Prune',
      script: 'do.sh',
      args: (_master, _observation, { days, mode }) => [days.toFixed(0), mode satisfies 'fast' | 'safe'],
      changes: { what: 'logs', from: 'all', to: 'recent' },
      rollback: 'impossible',
    });
    const common = {
      name: 'Tune',
      title: 'Tune',
      platforms: ['kubeadm'],
      summary: () => ({ problem: '', plan: '', impact: '' }),
    } as const;
    defineRunbook({
      ...common,
      parameters: declared,
      select: (_master, _observation, { force }) => force,
      steps: [step],
    });
    // @ts-expect-error -- The step needs parameters that the runbook does not declare.
    defineRunbook({ ...common, parameters: { days: declared.days }, select: () => true, steps: [step] });
    defineRunbook({
      ...common,
      parameters: declared,
      // @ts-expect-error -- `days` is a number.
      select: (_master, _observation, { days }) => days,
      steps: [],
    });
  });
});

const digestWith = (files: Record<string, string>) =>
  proposal(
    moduleWith("library: 'lib.sh', steps: [step('a', { checkOthers: [quiet] }), verify]", {
      'lib.sh': 'true\n',
      ...files,
    }),
  ).digest;

describe('script conditions', () => {
  it('decide a preflight check, and must be given a result by the test', () => {
    const module = moduleWith('preflight: [quiet]');
    const results: TestOptions['scripts'][] = [
      { 'check.sh': true },
      { 'check.sh': ({ node }) => node !== 'master-2' || 'busy' },
      {},
    ];
    assert.deepEqual(
      results.map((scripts = {}) => reasonFor(module, { scripts })),
      ['proceed', 'PreflightCheckFailed', 'RunbookUnavailable'],
    );
  });

  it('are covered by the digest, as is the library', () => {
    assert.equal(
      new Set(
        [{}, {}, { 'check.sh': 'false\n' }, { 'lib.sh': 'false\n' }].map((files) =>
          digestWith(files as never),
        ),
      ).size,
      3,
    );
  });
});

const verifying = (check: string) =>
  moduleWith(`steps: [step('a'), { ...verify, until: [{ description: 'there is room', check: ${check} }] }]`);

describe('unmetConditions', () => {
  it('evaluates the verifications on the cluster after the steps', () => {
    const module = verifying("({ host }) => host.value.fileSystems[0].freeBytes > 0 || 'full'");
    const full = simulateCluster('openshift');
    valueOf(full.masters[1]!.host)!.fileSystems[0]!.freeBytes = 0;
    assert.deepEqual(unmetConditions(module, { before: full, after: healthy }), []);
    assert.deepEqual(
      unmetConditions(module, { before: full, after: full }).map(({ step, node }) => [step, node]),
      [['verify-ready-master-1', 'master-1']],
    );
  });

  it('throws the error of a condition', () => {
    const module = verifying('(master) => master.no.such');
    assert.throws(() => unmetConditions(module, { before: healthy, after: healthy }), TypeError);
  });
});

it('accepts a diff in the changes of a step, as its type does', () => {
  const changes = "{ what: 'a file', from: '1', to: '2', diff: ['-1', '+2'] }";
  const { steps } = proposal(moduleWith(`steps: [step('a', { changes: ${changes} }), verify]`)).plan;
  assert.deepEqual(steps[0]?.changes[0]?.diff, ['-1', '+2']);
});
