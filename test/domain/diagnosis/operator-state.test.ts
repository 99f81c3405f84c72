import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MachineConfigPool } from '../../../domain/cluster/etcd/operator/operator.ts';
import type { Difference, MasterDifferences } from '../../../domain/cluster/host/differences.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import type { StaticPodOperator } from '../../../domain/cluster/platform-view.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { withOperatorState } from '../../../domain/diagnosis/differences/operator-state.ts';
import { differencesOf, drifted, stopComponents } from '../../support/faults/rhcos.ts';
import {
  apiUnreachable,
  healthyObservation,
  masterOf,
  nodeOf,
  observedAt,
} from '../../support/observations.ts';

type Change = (observation: Observation, differences: MasterDifferences) => unknown;

const [onDisk, next] = ['rendered-master-a', 'rendered-master-b'];
const file = drifted();
const manifest = drifted({ reference: 'revision', revision: 8, readBy: ['kube-controller-manager'] });
const etcd = drifted({ reference: 'revision', revision: 8, readBy: ['etcd'], sha256: 'missing' });

const all =
  (...changes: Change[]): Change =>
  (...input) =>
    changes.map((change) => change(...input));
const annotated =
  (current: string, desired: string): Change =>
  (observation) =>
    (nodeOf(observation, 'master-1').machineConfig = { current, desired });
const pool =
  (change: Partial<MachineConfigPool>): Change =>
  ({ platform }) =>
    (platform.pools = known([{ name: 'master', updating: false, since: observedAt, ...change }], ''));
const revisions =
  (
    currentRevision: number,
    targetRevision = 0,
    nodeName = 'master-1',
    kind: StaticPodOperator['kind'] = 'kubecontrollermanager',
  ): Change =>
  ({ platform }) => {
    const nodeStatuses = [{ nodeName, currentRevision, targetRevision, lastFailedRevision: 0 }];
    platform.operators = known([{ kind, latestAvailableRevision: 9, nodeStatuses, conditions: [] }], '');
  };
const logged: Change = (_, { machineConfig }) => (machineConfig!.updatingTo = next);
const apiDown: Change = (observation) => apiUnreachable(observation);
const down =
  (...nodes: string[]): Change =>
  (observation) =>
    nodes.map((node) => stopComponents(observation, node));

const cases: [Difference, when: string, Change, 'restored' | 'restored on request' | 'not restored'][] = [
  [file, "the Node has the disk's MachineConfig", annotated(onDisk, onDisk), 'restored'],
  [file, 'the API is down', apiDown, 'restored'],
  [file, "the disk's MachineConfig is outdated", annotated(next, next), 'not restored'],
  [file, 'the Node is being updated', annotated(onDisk, next), 'not restored'],
  [file, "only the daemon's log shows an update", all(apiDown, logged), 'not restored'],
  [file, 'the logged update was withdrawn', all(annotated(onDisk, onDisk), logged), 'restored'],
  [file, 'the pool is being updated', pool({ updating: true }), 'not restored'],
  [
    file,
    'the pool is being updated, and the master is down',
    all(pool({ updating: true }), down('master-1')),
    'restored',
  ],
  [file, 'the pool cannot continue its update', pool({ updating: true, degraded: 'drift' }), 'restored'],
  [file, 'the pool is paused', pool({ paused: true }), 'restored on request'],
  [
    file,
    'another pool is paused and updating',
    pool({ name: 'worker', paused: true, updating: true }),
    'restored',
  ],
  [manifest, 'the operator expects that revision', revisions(8), 'restored'],
  [manifest, 'the API is down', all(revisions(9), apiDown), 'restored'],
  [manifest, 'the operator expects another revision', revisions(9), 'restored on request'],
  [manifest, 'a revision is being installed', revisions(8, 9), 'restored on request'],
  [manifest, 'a revision is being installed on another master', revisions(8, 9, 'master-0'), 'restored'],
  [
    manifest,
    'another component is being installed',
    revisions(8, 9, 'master-1', 'kubescheduler'),
    'restored',
  ],
  [
    manifest,
    'the pool is paused during an update',
    all(pool({ paused: true }), annotated(onDisk, next)),
    'restored',
  ],
  [
    { ...manifest, consequence: 'a restore' },
    'the comparison found a risk',
    revisions(8),
    'restored on request',
  ],
  [
    etcd,
    "it is etcd's, missing, and another member is healthy",
    down('master-1', 'master-2'),
    'not restored',
  ],
  [etcd, "it is etcd's, missing, and no other member is healthy", down('master-0', 'master-2'), 'restored'],
  [{ ...etcd, sha256: 'now' }, "it is etcd's, and only edited", down('master-1'), 'restored'],
];

for (const [difference, when, change, expected] of cases)
  test(`a ${difference.revision ? 'manifest' : 'file'} is ${expected} if ${when}`, () => {
    const [observation, differences] = [healthyObservation(), differencesOf(difference)];
    change(observation, differences);
    const [item] = withOperatorState(differences, masterOf(observation, 'master-1'), observation).items;
    const restored = item?.consequence ? 'restored on request' : 'restored';
    assert.equal(item?.correction ? restored : item?.advice && 'not restored', expected);
  });
