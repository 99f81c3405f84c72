import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { activateMachineSet } from '../../../../activities/master-replacement/openshift/simulated-set.ts';
import { replacementObservationOf } from '../../../../activities/master-replacement/simulated.ts';
import { practiceFaults } from '../../../../activities/simulator/faults.ts';
import { knownValue } from '../../../../activities/simulator/observations/etcd.ts';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import {
  decideReplacement,
  isSameReplacement,
} from '../../../../domain/runbooks/master-replacement/decide.ts';
import type {
  MachineSet,
  MasterMachine,
  NamedNode,
} from '../../../../domain/runbooks/master-replacement/openshift/observation.ts';
import type { ProvisionParameters } from '../../../../domain/runbooks/master-replacement/openshift/parameters.ts';
import {
  checkNewNode,
  checkOldNodeGone,
} from '../../../../domain/runbooks/master-replacement/openshift/waits.ts';
import { healthyEtcd } from '../../../activities/simulator/etcd/state.ts';

const now = new Date('2027-03-01T12:00:00Z');

function observe() {
  const cluster = healthyEtcd('prod');
  practiceFaults['node-off'].inject(cluster, 'master-1');
  const { set, machines } = activateMachineSet(cluster);
  const observation = replacementObservationOf(cluster, now, 'master-1');
  const provision = observation.provision!;
  return { cluster, observation, provision, set, machines, nodes: knownValue(provision.registered).nodes };
}

type Change = (seen: ReturnType<typeof observe>) => unknown;

function decide(...changes: Change[]) {
  const seen = observe();
  for (const change of changes) change(seen);
  const { policy, scripts } = seen.cluster;
  const request = {
    cluster: 'prod',
    node: 'master-1',
    replace: {},
    requester: 'ada',
    origin: 'cli',
  } as const;
  const input = { request, policy, scripts, runId: '0b1c2d3e4f50', now: now.toISOString() };
  return decideReplacement({ ...input, observation: seen.observation });
}

function planned(...changes: Change[]) {
  const decision = decide(...changes);
  assert.ok(decision.kind === 'proceed', decision.because);
  return { ...decision.plan, pins: decision.plan.pins as ProvisionParameters };
}

function newMachine(name: string, more?: Partial<MasterMachine>): MasterMachine {
  const { node: _, ...template } = observe().machines[0]!;
  return { ...template, name, uid: `uid-${name}`, phase: 'Provisioning', addresses: [], ...more };
}

const set =
  (fields: Partial<MachineSet>): Change =>
  (seen) =>
    Object.assign(seen.set, fields);
const machine =
  (index: number, fields: Partial<MasterMachine>): Change =>
  ({ machines }) =>
    Object.assign(machines[index]!, fields);
const add =
  (name: string, more?: Partial<MasterMachine>): Change =>
  ({ machines }) =>
    machines.push(newMachine(name, more));
const deleting = machine(1, { isDeleting: true, phase: 'Deleting' });
const nodeGone: Change = ({ nodes }) => nodes.splice(1, 1);
const machineGone: Change = ({ machines }) => machines.splice(1, 1);
const inactive: Change = ({ provision }) => (provision.machineSet = known('Inactive', ''));
const machineSteps = (...changes: Change[]) =>
  planned(...changes).steps.flatMap(({ id, script }) => (script?.name === 'change-machine.sh' ? id : []));

describe('the decision under an active ControlPlaneMachineSet', () => {
  const refusals: Record<string, Record<string, Change[]>> = {
    EvidenceIncomplete: {
      'an unreadable status': [({ provision }) => (provision.activeSet = unknown('Forbidden', ''))],
      "an earlier worker's observation": [({ provision }) => delete provision.activeSet],
    },
    MachineSetActive: {
      'an unknown strategy': [set({ strategy: 'Recreate' })],
      'a set that is being deleted': [set({ isDeleting: true })],
      'more replicas than masters': [set({ replicas: 5 })],
      'a Machine with another owner': [machine(1, { owner: 'other' })],
      'a survivor with another owner': [machine(0, { owner: 'other' })],
      'a bare metal host': [machine(1, { host: 'rack-7' })],
      'a Machine without the role': [({ machines }) => Reflect.deleteProperty(machines[1]!, 'phase')],
    },
    MachineSetUpdating: {
      'a change that the controller has not seen': [set({ isObserved: false })],
      'an outdated Machine': [set({ updatedReplicas: 1 })],
      'an outdated Machine with OnDelete': [set({ updatedReplicas: 1, strategy: 'OnDelete' })],
      'the deletion of a survivor': [machine(0, { isDeleting: true })],
      'a new Machine before the deletion': [add('new-1')],
      'the replacement of a survivor': [deleting, add('new-0')],
      'the replacement of a survivor after the deletion': [machineGone, add('new-0')],
      'a new Machine without an index': [machineGone, add('new')],
      'two new Machines': [deleting, add('new-1'), add('other-1')],
    },
    MachineSetDegraded: {
      'a degraded set': [set({ degraded: 'UnmanagedNodes' })],
      'an unexplained error': [set({ error: 'ContinuousErrors' })],
      'a failed replacement': [machineGone, add('new-1', { phase: 'Failed' })],
      'a survivor whose Machine has failed': [machine(2, { phase: 'Failed' })],
      'a survivor that is not Ready': [({ nodes }) => (nodes[0]!.ready = 'False')],
    },
  };
  for (const [reason, cases] of Object.entries(refusals))
    for (const [title, changes] of Object.entries(cases))
      it(`refuses ${title}`, () => {
        const decision = decide(...changes);
        assert.partialDeepStrictEqual(decision, { kind: 'refuse', reason });
        assert.notDeepEqual(decision.evidence, []);
      });

  it('waits while the old Node is Ready', () => {
    const decision = decide(({ observation }) => (knownValue(observation.masters[1]!.node).ready = 'True'));
    assert.partialDeepStrictEqual(decision, { kind: 'wait', reason: 'KubeletRecentlySeen' });
  });

  it('changes the Machine only if the set is active and the Machine exists', () => {
    assert.deepEqual(machineSteps(), ['delete-machine', 'remove-etcd-hook']);
    assert.deepEqual(planned().pins.oldMachine, { name: 'lab-master-1', uid: 'uid-lab-master-1' });
    assert.deepEqual(machineSteps(inactive), []);
    assert.deepEqual(machineSteps(machineGone, add('new-1')), []);
  });

  const harmless: Record<string, Change[]> = {
    'with OnDelete': [set({ strategy: 'OnDelete' })],
    'while the set still counts the dead master as Ready': [set({ readyReplicas: 3, updatedReplicas: 3 })],
    'after a health check has deleted the Machine': [deleting, add('new-1')],
    'after the cloud has deleted the Node': [
      machine(1, { phase: 'Failed' }),
      nodeGone,
      set({ error: 'no Node' }),
    ],
  };
  for (const [title, changes] of Object.entries(harmless))
    it(`has the same plan ${title}`, () => assert.deepEqual(planned(...changes), planned()));

  it('does not extend an approval to another Machine or another state of the set', () => {
    const [{ pins: params }, manual] = [planned(), planned(inactive).pins];
    assert.equal(isSameReplacement(params, planned(machineGone).pins), true);
    assert.equal(isSameReplacement(params, planned(machine(1, { uid: 'other' })).pins), false);
    assert.deepEqual([isSameReplacement(params, manual), isSameReplacement(manual, params)], [false, false]);
  });
});

describe('the waits for the set', () => {
  const { pins: params } = planned();
  const node: NamedNode = {
    name: 'new',
    uid: 'new',
    ready: 'True',
    readyReason: '',
    internalIps: ['10.9.9.9'],
  };
  const register: Change = ({ nodes }) => nodes.push(node);
  function registered(changes: Change[]) {
    const seen = observe();
    for (const change of changes) change(seen);
    return knownValue(seen.provision.registered);
  }
  const found = (...changes: Change[]) =>
    checkNewNode(registered([machineGone, nodeGone, ...changes]), params);

  const offers = (...changes: Change[]) =>
    JSON.stringify(checkOldNodeGone(registered([deleting, ...changes]), params)).includes(
      'exclude-node-draining',
    );

  it('offer to skip only the failed drain of a dead Node without hooks', () => {
    const [released, hung] = [machine(1, { hasEtcdHook: false }), machine(1, { drainError: 'budget' })];
    assert.equal(offers(released, hung), true);
    const others = [[released], [hung], [released, hung, machine(1, { otherHooks: ['backup'] })]];
    others.push([released, hung, ({ nodes }) => (nodes[1]!.ready = 'True')]);
    for (const changes of others) assert.equal(offers(...changes), false);
  });

  it("accept only the Node of the set's new Machine", () => {
    assert.deepEqual(found(register, add('new-1', { node: 'new' })), { done: node });
    for (const changes of [[], [add('new-1')], [add('new-1', { node: 'new', owner: 'other' })]])
      assert.ok('waiting' in found(register, ...changes));
  });

  it('end if the new Machine fails, until it is deleted, or if there are several', () => {
    assert.ok('failed' in found(add('new-1', { phase: 'Failed' })));
    assert.ok('waiting' in found(add('new-1', { phase: 'Failed', isDeleting: true })));
    assert.ok('failed' in found(add('new-1'), add('new-0')));
  });
});
