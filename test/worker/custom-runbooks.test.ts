import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { summaryOf } from '../../domain/pages/summaries.ts';
import { riskOf } from '../../domain/run/plan.ts';
import { planRunbook, simulateCluster } from '../../sdk/testing.ts';
import { loadRunbooks } from '../../worker/load-runbooks.ts';
import { writeRunbook } from '../support/custom-runbook.ts';

const withStep = (more: string) => writeRunbook(`steps: [step('tune', { ${more} }), verify]`);
const withModule = (text: string) => writeRunbook('', { 'runbook.ts': text });
const withParameter = (members: string, more = '') =>
  writeRunbook(`parameters: { days: { description: 'Age', ${members} } }, ${more}`);
const copy = (file: string) => `copyStep({ id: 'copy', title: 'Copy', file: '${file}' })`;
const checking = (check: string) => `preflight: [{ description: 'it is quiet', check: ${check} }]`;

describe('loading custom runbooks', () => {
  const other = writeRunbook("name: 'Other'");
  for (const [what, file, expected] of [
    ['a missing file', '/nowhere/runbook.ts', /no such file/],
    ['a syntax error', withModule('\nexport const = ;'), /line 2: /],
    ['a module that throws', withModule('throw new Error("no license")'), /no license/],
    [
      'a module that never finishes loading',
      withModule('export {}; await new Promise(() => {})'),
      /top-level await/,
    ],
    ['no export', withModule('export const one = 1'), /exports no runbook/],
    ['the name of a built-in runbook', writeRunbook("name: 'EtcdRecovery'"), /EtcdRecovery is the name of/],
    ['the name of another workflow', writeRunbook("name: 'Brake'"), /Brake is the name of/],
    ['a misspelt member', writeRunbook('prefligth: []'), /prefligth/],
    ['no final verification', writeRunbook("steps: [step('tune')]"), /verifyStep as the last/],
    ['a repeated step ID', writeRunbook("steps: [step('a'), step('a'), verify]"), /unique IDs/],
    ['an unstated rollback', withStep('rollback: undefined'), /Tune.steps.0.rollback: expected/],
    ['a missing script', withStep("script: 'typo.sh'"), /typo\.sh/],
    ['a script outside the folder', withStep("script: '../do.sh'"), /in the runbook's folder/],
    [
      'a syntax error in a rollback',
      writeRunbook('', { 'undo.sh': 'if true; then\n' }),
      /undo\.sh.*syntax error/,
    ],
    [
      'a phase that ends without a verification',
      writeRunbook("steps: [once([step('a')]), verify]"),
      /verifyStep after a/,
    ],
    ['an empty phase', writeRunbook('steps: [once([]), verify]'), /steps\.0\.steps/],
    ['a step ID that two phases use', writeRunbook('steps: [once([verify]), verify]'), /unique IDs/],
    ['a copy outside a phase', writeRunbook(`steps: [${copy('key')}, verify]`), /steps\.0/],
    [
      'a copy that runs once',
      writeRunbook(`steps: [once([${copy('key')}, verify])]`),
      /only within onEachMaster/,
    ],
    [
      'a copy from another directory',
      writeRunbook(`steps: [onEachMaster([${copy('../key')}, verify])]`),
      /without a directory/,
    ],
    [
      'a missing script of a condition',
      withStep("checkOthers: [{ ...quiet, script: 'typo.sh' }]"),
      /typo\.sh/,
    ],
    [
      'computed arguments of a condition',
      writeRunbook("preflight: [{ ...quiet, args: () => ['a'] }]"),
      /preflight\.0\.args/,
    ],
    ['a missing library', writeRunbook("library: 'typo.sh'"), /typo\.sh/],
    [
      'an invalid default',
      withParameter("type: 'integer', min: 1, default: 0"),
      /parameters\.days: .*default/,
    ],
    ['an invalid pattern', withParameter("type: 'string', pattern: 'a)|(b'"), /days\.pattern/],
    ['a choice with shell syntax', withParameter("type: 'choice', choices: ['a;b']"), /plain words/],
    [
      'a proposal without defaults',
      withParameter("type: 'integer'", "proposeFor: { alerts: ['A'] }"),
      /because proposeFor/,
    ],
    ['a misspelt finding', writeRunbook("proposeFor: { findings: ['DiskFul'] }"), /'DiskFull'/],
    ['an empty script', writeRunbook('', { 'do.sh': '\n' }), /do\.sh is empty/],
    ['Windows line endings', writeRunbook('', { 'do.sh': 'true\r\n' }), /line endings/],
  ] as const)
    it(`reports ${what}, and loads the other runbooks`, () => {
      const { runbooks, errors } = loadRunbooks([file, other]);
      assert.deepEqual([runbooks.map(({ name }) => name), errors.length], [['Other'], 1]);
      assert.ok(errors[0]!.startsWith(`${file} was not loaded`));
      assert.match(errors[0]!, expected);
    });

  it('loads neither of two runbooks with the same name', () => {
    const files = [writeRunbook(), writeRunbook()];
    assert.deepEqual(loadRunbooks(files), {
      runbooks: [],
      errors: [`Tune was not loaded: it is defined in ${files.join(' and ')}`],
    });
  });
});

describe('the plan of a custom runbook', () => {
  const healthy = simulateCluster('openshift');
  function proposal(...args: Parameters<typeof writeRunbook>) {
    const verdict = planRunbook(pathToFileURL(writeRunbook(...args)), healthy);
    assert.equal(verdict.kind, 'proceed', verdict.because);
    return verdict;
  }

  it('covers the selected masters, and can be displayed without its code', () => {
    const { plan } = proposal("select: ({ name }) => name === 'master-1'");
    assert.equal(plan.target, 'master-1');
    assert.deepEqual(Object.values(summaryOf(plan).steps), [
      'Tune the kernel on master-1',
      'Verify the node on master-1',
    ]);
    assert.equal(summaryOf(plan).plan, 'Raise the limit.');
  });

  it('has a digest that covers the module and every script, but not their location', () => {
    const { plan, digest } = proposal();
    assert.equal(plan.pins.scripts['Tune/undo.sh'], hash('sha256', 'echo undone\n'));
    assert.equal(proposal().digest, digest);
    assert.notEqual(proposal('', { 'undo.sh': 'reboot\n' }).digest, digest);
    assert.notEqual(proposal('preflight: []').digest, digest);
  });

  it('is irreversible from the first step without a rollback', () => {
    const { plan } = proposal("steps: [step('a'), step('b', { rollback: 'impossible' }), verify]");
    const marked = plan.steps.filter(({ pointOfNoReturn }) => pointOfNoReturn).map(({ id }) => id);
    assert.deepEqual([riskOf(plan), marked], ['irreversible', ['run-b-master-0']]);
  });

  for (const [reason, members, node, faults] of [
    ['RunbookNotApplicable', "platforms: ['kubeadm']"],
    ['NoNodeSelected', 'select: () => false'],
    ['NoNodeSelected', "select: ({ name }) => name === 'master-0'", 'master-1'],
    ['UnknownNode', '', 'master-9'],
    ['UnknownNode', '', ''],
    ['NodeUnreachable', 'select: () => false', undefined, { 'master-1': 'node-off' }],
    ['OtherMasterUnknown', '', 'master-0', { 'master-1': 'node-off' }],
    ['OtherMasterUnhealthy', '', undefined, { 'master-0': 'etcd-data-lost' }],
    ['ApiUnreachable', '', undefined, { 'master-0': 'etcd-quorum-lost' }],
    ['PreflightCheckFailed', checking("({ name }) => name !== 'master-2' || 'busy'")],
    ['PreflightCheckFailed', checking('() => {}')],
    ['PreflightCheckFailed', checking('async () => true')],
    ['RunbookUnavailable', checking('(master) => master.no.such')],
    ['RunbookUnavailable', 'select: async () => false'],
    ['RunbookUnavailable', 'summary: () => ({})'],
    ['RunbookUnavailable', "steps: [step('a', { args: () => [''] }), verify]"],
  ] as const)
    it(`is refused with ${reason}: ${JSON.stringify([members, node, faults])}`, () => {
      const cluster = simulateCluster('openshift', faults);
      const verdict = planRunbook(
        pathToFileURL(writeRunbook(members)),
        cluster,
        node === undefined ? {} : { node },
      );
      assert.equal(verdict.kind === 'refuse' && verdict.reason, reason, verdict.because);
    });
});
