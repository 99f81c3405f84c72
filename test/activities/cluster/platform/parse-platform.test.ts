import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  parseClusterVersion,
  parseEtcdOperator,
  parsePool,
  parseRemediators,
} from '../../../../activities/cluster/platform/parse-platform.ts';
import {
  machineHealthCheck,
  nodeHealthCheck,
  operatorObject,
  poolObject,
  versionObject,
} from '../../support/etcd/platform.ts';

function withOverrides(overrides?: unknown) {
  const object = operatorObject(['master-0']);
  return parseEtcdOperator({ ...object, spec: { ...object.spec, unsupportedConfigOverrides: overrides } });
}

describe('the etcd operator’s object', () => {
  it('reads a missing revision as zero, and refuses an invalid one', () => {
    const object = operatorObject(['master-0']);
    assert.deepEqual(parseEtcdOperator(object).nodeStatuses, [
      { nodeName: 'master-0', currentRevision: 2, targetRevision: 0, lastFailedRevision: 0 },
    ]);
    assert.throws(() =>
      parseEtcdOperator({ ...object, status: { ...object.status, latestAvailableRevision: -1 } }),
    );
    assert.throws(() => parseEtcdOperator({ spec: {} }), /has not reported a status/);
  });

  it('distinguishes missing overrides from empty ones', () => {
    assert.ok(!('overrides' in withOverrides(null)));
    assert.ok(!('overrides' in withOverrides()));
    assert.deepEqual(withOverrides({}).overrides, {});
    assert.deepEqual(withOverrides({ theirs: [1, { a: null }] }).overrides, { theirs: [1, { a: null }] });
  });

  it('reports an override without the cpr annotation as foreign', () => {
    const object = operatorObject(['master-0']);
    const spec = { unsupportedConfigOverrides: { useUnsupportedUnsafeNonHANonProductionUnstableEtcd: true } };
    assert.equal(parseEtcdOperator({ ...object, spec }).lease.state, 'foreign');
    assert.equal(parseEtcdOperator(object).lease.state, 'free');
  });
});

describe('upgrades and machine configurations', () => {
  it('are in progress unless their status reports otherwise', () => {
    assert.deepEqual(parseClusterVersion(versionObject()), {
      version: '4.23.0',
      state: 'Completed',
      since: '2026-11-01T00:00:00.000Z',
      progressing: false,
    });
    const partial = versionObject();
    partial.status = { history: [{ state: 'Partial', version: '4.23.1' }] };
    assert.deepEqual(
      [parseClusterVersion(partial).state, parseClusterVersion(partial).progressing],
      ['Partial', true],
    );
    assert.throws(() => parseClusterVersion({ status: {} }), /history/);
    assert.equal(parsePool(poolObject('master')).updating, false);
    assert.equal(parsePool({ metadata: { name: 'master' } }).updating, true);
  });

  /** The status that the machine-config operator writes while one of three nodes is cordoned. */
  const cordoned = {
    conditions: [
      { type: 'Updating', status: 'True', message: 'All nodes are updating to rendered-worker-1' },
    ],
    observedGeneration: 4,
    machineCount: 3,
    updatedMachineCount: 3,
    readyMachineCount: 2,
    unavailableMachineCount: 1,
  };
  const pools: [string, boolean, object][] = [
    ['only waits for a cordoned node that is already updated', false, {}],
    ['has a node without the latest configuration', true, { updatedMachineCount: 2 }],
    ['has not observed its latest generation', true, { observedGeneration: 3 }],
    ['builds a new image, with all nodes ready', true, { readyMachineCount: 3, unavailableMachineCount: 0 }],
  ];
  for (const [name, updating, change] of pools) {
    it(`count a pool as ${updating ? 'updating' : 'settled'} if it ${name}`, () => {
      const pool = { metadata: { name: 'worker', generation: 4 }, status: { ...cordoned, ...change } };
      assert.equal(parsePool(pool).updating, updating);
    });
  }
});

const pauseText = (run: string) => `control-plane-recovery run ${run}`;
const annotated = (value: string) => ({
  metadata: { ...machineHealthCheck.metadata, annotations: { 'cluster.x-k8s.io/paused': value } },
});

const pausesOf = (...requests: string[]) =>
  parseRemediators({
    machineLabels: [],
    nodeLabels: [],
    machineChecks: requests.slice(0, 1).map(annotated),
    nodeChecks: [{ ...nodeHealthCheck, spec: { pauseRequests: requests } }],
  }).map(({ paused, pausedBy }) => [paused, pausedBy]);

describe('remediators', () => {
  const machine = { 'machine.openshift.io/cluster-api-machine-role': 'master' };
  const node = { 'node-role.kubernetes.io/control-plane': '' };
  const all = {
    machineChecks: [machineHealthCheck],
    nodeChecks: [nodeHealthCheck],
    machineLabels: [machine],
    nodeLabels: [node],
  };
  const covering = (change: Partial<Parameters<typeof parseRemediators>[0]>) =>
    parseRemediators({ ...all, ...change }).map(({ coversMasters }) => coversMasters);

  it('cover masters when they select one', () => {
    assert.deepEqual(covering({}), [true, true]);
    assert.deepEqual(covering({ machineLabels: [{ other: 'x' }], nodeLabels: [{ other: 'x' }] }), [
      false,
      false,
    ]);
  });

  it('cover masters when their labels are unknown, and when everything is selected', () => {
    assert.deepEqual(covering({ machineLabels: undefined, nodeLabels: undefined }), [true, true]);
    assert.deepEqual(covering({ machineChecks: [{}], nodeChecks: [] }), [true]);
  });

  function selects(expression: object, labels: Record<string, string>): boolean | undefined {
    const selector = { matchExpressions: [expression] };
    return covering({ machineChecks: [], nodeChecks: [{ spec: { selector } }], nodeLabels: [labels] })[0];
  }

  it('evaluate selectors as the API server does', () => {
    const role = { key: 'role', values: ['a', 'b'] };
    assert.deepEqual(
      [
        selects({ ...role, operator: 'In' }, { role: 'b' }),
        selects({ ...role, operator: 'In' }, {}),
        selects({ ...role, operator: 'NotIn' }, { role: 'b' }),
        selects({ ...role, operator: 'NotIn' }, {}),
        selects({ key: 'role', operator: 'DoesNotExist' }, { role: 'x' }),
        selects({ key: 'role', operator: 'Newer' }, {}),
      ],
      [true, false, false, true, false, true],
    );
  });

  it('are paused by an annotation (MachineHealthCheck) or a pause request (NodeHealthCheck)', () => {
    const paused = parseRemediators({
      ...all,
      machineChecks: [
        { metadata: { ...machineHealthCheck.metadata, annotations: { 'cluster.x-k8s.io/paused': '' } } },
      ],
      nodeChecks: [{ ...nodeHealthCheck, spec: { pauseRequests: ['somebody works here'] } }],
    });
    assert.deepEqual(
      paused.map(({ paused: isPaused }) => isPaused),
      [true, true],
    );
    assert.deepEqual(
      parseRemediators(all).map(({ paused: isPaused }) => isPaused),
      [false, false],
    );
  });

  it('list only the cpr runs that paused them', () => {
    const [run, other] = ['0123456789ab', 'ba9876543210'];
    assert.deepEqual(pausesOf(pauseText(run)), [
      [false, [run]],
      [false, [run]],
    ]);
    assert.deepEqual(pausesOf(pauseText(run), pauseText(other), 'Anna')[1], [true, [run, other]]);
    for (const malformed of [
      pauseText('../x'),
      `${pauseText(run)} `,
      `my ${pauseText(run)}`,
      pauseText(''),
      pauseText(`${run}\n`),
    ])
      assert.deepEqual(pausesOf(malformed), [
        [true, undefined],
        [true, undefined],
      ]);
  });
});
