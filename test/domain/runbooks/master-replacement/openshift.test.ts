import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { replacementObservationOf } from '../../../../activities/master-replacement/simulated.ts';
import { etcdObservationOf } from '../../../../activities/simulator/etcd/observe.ts';
import type { SimulatedMaster } from '../../../../activities/simulator/etcd/state.ts';
import { practiceFaults } from '../../../../activities/simulator/faults.ts';
import { etcdMaster, knownValue } from '../../../../activities/simulator/observations/etcd.ts';
import type { EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import { unknown } from '../../../../domain/cluster/reading.ts';
import type { ReplaceChoices } from '../../../../domain/run/choices/replace.ts';
import { decideReplacement } from '../../../../domain/runbooks/master-replacement/decide.ts';
import {
  operatorNeeds,
  verifyNewMember,
} from '../../../../domain/runbooks/master-replacement/openshift/new-member.ts';
import type { NamedNode } from '../../../../domain/runbooks/master-replacement/openshift/observation.ts';
import {
  entryOf,
  type ProvisionParameters,
} from '../../../../domain/runbooks/master-replacement/openshift/parameters.ts';
import {
  checkNewNode,
  checkOldNodeGone,
  type Progress,
} from '../../../../domain/runbooks/master-replacement/openshift/waits.ts';
import { masterReplacement } from '../../../../domain/runbooks/master-replacement/runbook.ts';
import { etcdMasterIn, healthyEtcd } from '../../../activities/simulator/etcd/state.ts';

const now = new Date('2027-03-01T12:00:00Z');
const unreadable = unknown('Forbidden', 'the API');

function observe(cluster = healthyEtcd('prod')) {
  practiceFaults['node-off'].inject(cluster, 'master-1');
  const observation = replacementObservationOf(cluster, now, 'master-1');
  return { ...observation, provision: observation.provision! };
}

type Change = (observation: ReturnType<typeof observe>) => unknown;

function decide(change?: Change, replace: ReplaceChoices = {}, cluster = healthyEtcd('prod')) {
  const observation = observe(cluster);
  change?.(observation);
  const request = { cluster: 'prod', node: 'master-1', replace, requester: 'ada', origin: 'cli' } as const;
  const { policy, scripts } = cluster;
  return decideReplacement({
    observation,
    request,
    policy,
    scripts,
    runId: '0b1c2d3e4f50',
    now: now.toISOString(),
  });
}

function planned(change?: Change): ProvisionParameters {
  const decision = decide(change);
  assert.ok(decision.kind === 'proceed', decision.because);
  return decision.plan.pins as ProvisionParameters;
}

function refusal(...args: Parameters<typeof decide>) {
  const decision = decide(...args);
  assert.ok(decision.kind === 'refuse');
  assert.notDeepEqual(decision.evidence, []);
  assert.ok(decision.reason in masterReplacement.refusals);
  return decision;
}

const newNode = (name: string, more?: Partial<NamedNode>): NamedNode => ({
  name,
  uid: `new-${name}`,
  ready: 'True',
  readyReason: '',
  internalIps: ['10.9.9.9'],
  ...more,
});
const textOf = (progress: Progress<unknown>) =>
  'waiting' in progress ? progress.waiting.join('\n') : 'done';
const register =
  (...names: string[]): Change =>
  ({ provision }) =>
    knownValue(provision.registered).nodes.push(...names.map((name) => newNode(name)));
const rollOutTo =
  (index: number): Change =>
  ({ operator }) =>
    (knownValue(operator).nodeStatuses[index]!.targetRevision = 3);
const remediate =
  (node: string): Change =>
  ({ remediators }) =>
    (knownValue(remediators)[0]!.remediates = [node]);

describe('the decision to replace an OpenShift master', () => {
  const cases: [string, string, Change][] = [
    [
      'an unreadable machine set',
      'EvidenceIncomplete',
      ({ provision }) => (provision.machineSet = unreadable),
    ],
    ['unreadable Nodes', 'EvidenceIncomplete', ({ provision }) => (provision.registered = unreadable)],
    ['an unreadable Machine', 'EvidenceIncomplete', ({ masters }) => (masters[1]!.machine = unreadable)],
    ['an unreadable topology', 'EvidenceIncomplete', (seen) => (seen.topology = unreadable)],
    [
      'an arbiter',
      'TopologyNotSupported',
      ({ topology }) => (knownValue(topology).controlPlane = 'HighlyAvailableArbiter'),
    ],
    ['an old release', 'UnsupportedRelease', ({ version }) => (knownValue(version).version = '4.12.1')],
    [
      'a stopped operator',
      'OperatorUnmanaged',
      ({ operator }) => (knownValue(operator).managementState = 'Unmanaged'),
    ],
    ['a rollout on a survivor', 'RollOutInProgress', rollOutTo(0)],
    ['the remediation of a survivor', 'RemediationInProgress', remediate('master-0')],
    ['two new Nodes', 'NewMasterAmbiguous', register('a', 'b')],
  ];
  for (const [title, reason, change] of cases)
    it(`refuses ${title}`, () => assert.equal(refusal(change).reason, reason));

  it('refuses the options for kubeadm', () => {
    for (const choices of [{ with: 'host' }, { hostKey: 'SHA256:x' }])
      assert.equal(refusal(undefined, choices).reason, 'PlatformProvidesMachine');
  });

  it('refuses a single survivor', () => {
    const cluster = healthyEtcd('prod');
    cluster.model.members.length = 1;
    assert.equal(refusal(undefined, {}, cluster).reason, 'SeveralMastersMissing');
  });

  it('ignores what waits only for the dead master', () => {
    for (const change of [rollOutTo(1), remediate('master-1')]) assert.deepEqual(planned(change), planned());
  });

  it('names a new Node that already exists', () => {
    assert.match(planned(register('master-3')).summary.plan, /master-3 at 10.9.9.9/);
  });
});

describe('the waits for a person', () => {
  const params = planned();
  const { nodes, machines } = knownValue(observe().provision.registered);
  const gone = (some = nodes, left = machines) =>
    textOf(checkOldNodeGone({ nodes: some, machines: left }, params));
  const found = (...more: NamedNode[]) =>
    textOf(checkNewNode({ nodes: [...nodes, ...more], machines }, params));

  it('ask for what is left to delete', () => {
    assert.match(gone([]), /delete machine \S*master-1`$/);
    assert.match(gone(nodes, [{ ...machines[1]!, host: 'rack-7' }]), /delete bmh rack-7/);
    assert.match(gone(nodes, []), /`oc delete node master-1`/);
  });

  it('never ask to delete a returned master, or new objects with the old names', () => {
    assert.match(gone([{ ...nodes[1]!, ready: 'True' }]), /^[^`]*Delete nothing[^`]*$/);
    assert.equal(gone([newNode('master-1')], [{ ...machines[1]!, uid: 'new' }]), 'done');
  });

  it('accept only a single new Node that is Ready at its own address', () => {
    assert.match(found(), /get machine \S*master-0/);
    assert.equal(found(newNode('master-1')), 'done');
    assert.match(found(newNode('a'), newNode('b', { ready: 'False' })), /all but one of a and b/);
    assert.match(found(newNode('a', { ready: 'False' })), /is Ready/);
    for (const internalIps of [[], nodes[0]!.internalIps])
      assert.match(found(newNode('a', { internalIps })), /InternalIP/);
  });

  it('mention no Machine without the Machine API', () => {
    const manual = planned(({ provision }) => (knownValue(provision.registered).machines = []));
    assert.match(textOf(checkNewNode({ nodes, machines: [] }, manual)), /original/);
  });

  it('do not pass the old host key on to the new Node', () => {
    const old = { entry: { address: '10.0.0.1', hostKey: 'ssh-ed25519 AAAA', sshHost: 'old' } };
    assert.deepEqual(entryOf({ cluster: 'prod', pins: { ...params, old }, node: newNode('a') }), {
      address: '10.9.9.9',
    });
  });
});

function afterCreation(master?: Partial<SimulatedMaster>) {
  const cluster = healthyEtcd('prod');
  Object.assign(etcdMasterIn(cluster, 'master-1'), { memberId: 'a1' }, master);
  if (master) cluster.model.members.splice(1, 1);
  else cluster.model.members[1]!.id = 'a1';
  const observation = etcdObservationOf(cluster, now);
  const node = { name: 'master-1', ...knownValue(etcdMaster(observation, 'master-1').node) };
  return [observation, { cluster: 'prod', pins: planned(), node }] as const;
}

describe('the new member', () => {
  const nothing = { staleCertificates: [], needsRevision: false };

  it('needs help only if the operator takes it for the old one', () => {
    assert.deepEqual(operatorNeeds(...afterCreation()), nothing);
    assert.deepEqual(operatorNeeds(...afterCreation({ revision: 0, inAllCerts: '' })), nothing);
    assert.deepEqual(operatorNeeds(...afterCreation({})), { ...nothing, needsRevision: true });
    assert.partialDeepStrictEqual(operatorNeeds(...afterCreation({ revision: 0, address: '10.9.9.9' })), {
      staleCertificates: ['etcd-peer-master-1'],
    });
  });

  it('is verified only as a voter', () => {
    assert.deepEqual(verifyNewMember(...afterCreation()).missing, []);
    assert.match(verifyNewMember(...afterCreation({})).missing.join(), /lists no member/);
  });

  const doubts: Record<string, (observation: EtcdObservation) => unknown> = {
    'unreadable certificates': ({ masters }) => (masters[1]!.certificates = unreadable),
    'unreadable alarms': ({ masters }) => (masters[0]!.view.alarms = unreadable),
    'an unreadable operator': (seen) => (seen.operator = unreadable),
    'another Node of its name': ({ masters }) => (knownValue(masters[1]!.node).uid = 'other'),
  };
  for (const [title, change] of Object.entries(doubts))
    it(`is neither helped nor verified with ${title}`, () => {
      const [observation, input] = afterCreation();
      change(observation);
      assert.equal(typeof operatorNeeds(observation, input), 'string');
      assert.notDeepEqual(verifyNewMember(observation, input).missing, []);
    });
});
