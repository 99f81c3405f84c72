import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { withKubeadmPki } from '../../../../activities/control-plane-certificates/simulated.ts';
import { createDecideActivities } from '../../../../activities/engine/decide/index.ts';
import { scriptHashes } from '../../../../activities/shell/scripts.ts';
import { activitiesOn } from '../../../../activities/simulator/activities.ts';
import { dayMs } from '../../../../domain/cluster/host/kubeadm-certificates.ts';
import type { Observation } from '../../../../domain/cluster/observation.ts';
import { unknown } from '../../../../domain/cluster/reading.ts';
import { planOf } from '../../../../domain/run/plan.ts';
import type { Verdict } from '../../../../domain/run/verdict.ts';
import type { InspectedMaster } from '../../../../domain/runbooks/control-plane-certificates/observation.ts';
import type { RenewalPlan } from '../../../../domain/runbooks/control-plane-certificates/parameters.ts';
import { resultOfRenewal } from '../../../../domain/runbooks/control-plane-certificates/plan.ts';
import { healthyCluster } from '../../../activities/simulator/state.ts';
import { observedAt } from '../../../support/observations.ts';
import { assertRollbackMatchesPlan } from '../../../support/procedures.ts';

const inDays = (days: number) => Date.parse(observedAt) + days * dayMs;

interface Fixture {
  scripts: Record<string, string>;
  observation: Observation;
  on: (index: number) => InspectedMaster;
  /** Changes the certificates whose role matches, on one master. */
  set: (index: number, role: RegExp, change: { days?: number; [field: string]: unknown }) => void;
  cutOff: (index: number) => void;
  keepMasters: (count: number) => void;
}

/** Decides for three healthy masters whose certificates end in `days`, after `change`. */
async function decide(days: number, change: (fixture: Fixture) => unknown = () => {}): Promise<Verdict> {
  const cluster = withKubeadmPki(healthyCluster('prod'), inDays(days), inDays(200));
  const activities = activitiesOn(cluster, () => new Date(observedAt));
  const observation = await activities.observeControlPlane({ cluster: 'prod' });
  const details = await activities.inspectCertificates({ cluster: 'prod' });
  const on = (index: number) => {
    const { seen } = details.masters[index]!;
    assert.ok(seen.known);
    return seen.value;
  };
  const [policy, scripts] = [cluster.policy, scriptHashes()];
  change({
    scripts,
    observation,
    on,
    set(index, role, { days: left, ...fields }) {
      for (const one of on(index).certificates.filter((each) => role.test(each.role ?? ''))) {
        if (left !== undefined) one.validity!.notAfter = new Date(inDays(left)).toISOString();
        Object.assign(one, fields);
      }
    },
    cutOff: (index) => (details.masters[index]!.seen = unknown('timed out', 'ssh', 'NodeUnreachable')),
    keepMasters(count) {
      details.masters.length = count;
      observation.masters.length = count;
      for (const { member } of observation.masters)
        if (member?.members.known) member.members.value.length = count;
    },
  });
  const input = {
    observation,
    closer: details,
    request: { cluster: 'prod' },
    policy,
    scripts,
    runId: 'r1',
    now: observedAt,
  };
  return createDecideActivities().decideControlPlaneCertificates(input as never);
}

async function planFor(...args: Parameters<typeof decide>): Promise<RenewalPlan> {
  const verdict = await decide(...args);
  assert.ok(verdict.kind === 'proceed', verdict.because);
  assertRollbackMatchesPlan(verdict.plan);
  return planOf<RenewalPlan>('ControlPlaneCertificates', verdict.plan);
}

const nodesOf = ({ pins: params }: RenewalPlan) => params.masters.map(({ node }) => node);
const leaves = /^(?!.*ca$|kubelet$)/;
const upgrading = ({ observation }: Fixture) => (observation.installation = { upgrade: [] });
const failing = ({ on }: Fixture) => on(2).faults.push('etcd is not healthy');

/** The kubelet on master-0 loses its certificate, and these programs are down there. */
const lose =
  (...down: string[]) =>
  ({ set, on }: Fixture) => {
    set(0, /^kubelet$/, { validity: undefined });
    on(0).faults.push(...down.map((program) => `${program} is not healthy`));
  };

describe('ControlPlaneCertificates plans', () => {
  it('a rolling renewal of all masters before expiry', async () => {
    const { steps, pins: params, residualRisk } = await planFor(20);
    const restarts = ['restart-master-0', 'restart-master-1', 'restart-master-2'];
    assert.deepEqual(
      steps.map(({ id }) => id),
      ['backup', 'renew', ...restarts, 'verify'],
    );
    assert.equal(params.mode, 'rolling');
    assert.equal(params.masters[0]?.certificates.length, 11);
    assert.match(residualRisk.join('\n'), /API stays available[^]*Copies of admin.conf/);
    assert.doesNotMatch(residualRisk.join('\n'), /The CA|token/);
  });

  it('a restart of the containers that mount a renewed file', async () => {
    const mounts = [
      { container: 'a/b/kube-vip', role: 'admin.conf' },
      { container: 'a/b/proxy', role: 'ca' },
    ];
    const { pins: params, steps } = await planFor(20, ({ on }) => (on(0).mounts = mounts));
    assert.deepEqual(params.masters[0]?.containers, ['a/b/kube-vip']);
    assert.equal(steps[2]?.changes[1]?.what, 'the container a/b/kube-vip');
  });

  it('a rolling renewal even hours before expiry, if all masters are healthy', async () => {
    assert.equal((await planFor(0.1)).pins.mode, 'rolling');
  });

  for (const count of [1, 2])
    it(`downtime on ${count} of the masters`, async () => {
      const { pins: params, residualRisk } = await planFor(20, ({ keepMasters }) => keepMasters(count));
      assert.equal(params.mode, 'downtime');
      assert.match(residualRisk[0] ?? '', /Expect downtime/);
    });

  it('nothing for a master whose certificates last months', async () => {
    const plan = await planFor(20, ({ set }) => [
      set(1, leaves, { days: 80 }),
      set(2, leaves, { days: 100 }),
    ]);
    assert.deepEqual(nodesOf(plan), ['master-0', 'master-1']);
  });

  it('only the urgent masters while the control plane is impaired, and names the others', async () => {
    const plan = await planFor(-1, ({ set, cutOff }) => [set(1, leaves, { days: 10 }), cutOff(2)]);
    assert.deepEqual([plan.pins.mode, ...nodesOf(plan)], ['urgent', 'master-0']);
    assert.match(plan.residualRisk.join('\n'), /not renew.*master-1 and master-2/);
  });

  it('the same after expiry, whatever is failing at the moment', async () => {
    assert.deepEqual(await planFor(-1, failing), await planFor(-1));
  });

  it('despite an unhealthy master or an unfinished upgrade in the last day', async () => {
    assert.equal((await planFor(0.9, failing)).pins.mode, 'urgent');
    assert.equal((await planFor(-1, upgrading)).pins.mode, 'urgent');
  });

  it('a certificate for a kubelet whose own is expired or unreadable', async () => {
    const { pins: params, steps } = await planFor(-1, ({ set }) => {
      set(0, /^kubelet$/, { days: -1 });
      set(1, /^kubelet$/, { validity: undefined });
    });
    assert.deepEqual(
      params.masters.map(({ kubelet }) => kubelet),
      [true, true, false],
    );
    assert.equal(steps[2]?.id, 'renew-kubelets');
  });

  it("only the kubelet's certificate if the others were renewed manually, even without kubeadm", async () => {
    const { pins: params } = await planFor(364, ({ set, on }) => [
      set(0, /^kubelet$/, { days: -1 }),
      delete on(0).kubeadm,
    ]);
    assert.deepEqual(params.masters, [{ node: 'master-0', certificates: [], kubelet: true }]);
  });

  it('a certificate for a kubelet that lost its own, but only if its API server is down too', async () => {
    const { pins: params } = await planFor(364, lose('kubelet', 'kube-apiserver'));
    assert.deepEqual(
      [params.mode, params.masters],
      ['urgent', [{ node: 'master-0', certificates: [], kubelet: true }]],
    );
    assert.partialDeepStrictEqual(await decide(364, lose('kubelet')), {
      kind: 'refuse',
      reason: 'CertificatesValid',
    });
  });

  it('a renewal of a master that was renewed without a restart', async () => {
    const plan = await planFor(364, ({ set, on }) => {
      set(1, /^scheduler/, { modifiedAt: observedAt });
      on(1).startedAt['kube-scheduler'] = new Date(inDays(-300)).toISOString();
    });
    assert.deepEqual(nodesOf(plan), ['master-1']);
    assert.match(plan.because, /^Certificates on master-1 were renewed, but [^.]*\.$/);
  });

  it('around a valid certificate from another CA', async () => {
    const { pins: params } = await planFor(20, ({ set }) =>
      set(0, /^apiserver$/, { days: 200, signedBy: 'another CA' }),
    );
    assert.deepEqual(
      params.masters.map(({ certificates }) => certificates.includes('apiserver')),
      [false, true, true],
    );
  });

  it("with a warning about a CA that ends within a year, and about cpr's expired token", async () => {
    const { residualRisk } = await planFor(-1, ({ set, observation }) => {
      set(0, /^etcd-ca$/, { days: 300 });
      observation.ownToken = { account: 'cpr', from: observedAt, until: observedAt };
    });
    const day = new Date(inDays(300)).toISOString().slice(0, 10);
    assert.match(residualRisk.join('\n'), new RegExp(`etcd-ca.crt expires on ${day}[^]*cpr setup prod`));
  });
});

const refusals: [reason: string, when: string, days: number, change?: (fixture: Fixture) => unknown][] = [
  ['RenewedByOperators', 'on OpenShift', -1, ({ observation }) => delete observation.platformName],
  ['CertificatesValid', 'with 31 days left', 31],
  ['NodeUnreachable', 'if nothing else is due', 200, ({ cutOff }) => cutOff(1)],
  ['EvidenceIncomplete', 'without any certificate', 200, ({ on }) => (on(1).certificates = [])],
  ['EvidenceIncomplete', 'if the containers are unknown', 20, ({ on }) => (on(1).runtimeError = 'down')],
  ['EvidenceIncomplete', 'if restarts are unknown', 200, ({ on }) => (on(1).runtimeError = 'down')],
  [
    'EvidenceIncomplete',
    'if a kubelet to restart is unknown',
    -1,
    ({ set, observation }) => {
      set(0, /^kubelet$/, { days: -1 });
      observation.masters[0]!.kubelet = unknown('timed out', 'ssh');
    },
  ],
  ['EvidenceIncomplete', 'for an old observation', 20, ({ observation }) => (observation.at = '2000-01-01')],
  ['EvidenceIncomplete', 'without a script hash', 20, ({ scripts }) => delete scripts['read-leases.sh']],
  ['ClockWrong', 'with six minutes of skew', -1, ({ on }) => (on(1).clockErrorMs = 360_000)],
  [
    'CertificateUnreadable',
    'for a damaged file',
    -1,
    ({ set }) => set(1, /^etcd-peer/, { validity: undefined }),
  ],
  ['CaExpired', 'after expiry', -1, ({ set }) => set(1, /^front-proxy-ca/, { days: -1 })],
  ['CaExpired', 'although the other certificates are valid', 200, ({ set }) => set(1, /^ca/, { days: -1 })],
  ['ExternalCa', 'without the key', 20, ({ set }) => set(1, /./, { signedBy: 'CA without key' })],
  [
    'ExternalCa',
    'for a foreign certificate',
    20,
    ({ set }) => set(1, /^apiserver$/, { signedBy: 'another CA' }),
  ],
  [
    'ExternalCa',
    "for a kubelet's certificate",
    200,
    ({ set }) => [set(1, /^ca$/, { signedBy: 'CA without key' }), set(1, /^kubelet$/, { days: -1 })],
  ],
  ['KubeadmMissing', 'on one master', -1, ({ on }) => delete on(2).kubeadm],
  ['KubeadmMismatch', 'for the next minor version', 20, ({ on }) => (on(0).kubeadm = 'v1.35.0')],
  ['UpgradeUnfinished', 'before expiry', 20, upgrading],
  ['OtherMasterUnknown', 'for an unreachable master', 2, ({ cutOff }) => cutOff(2)],
  [
    'OtherMasterUnknown',
    'without a member list',
    20,
    ({ observation }) =>
      observation.masters.forEach(({ member }) => Object.assign(member!.members, { known: false })),
  ],
  ['OtherMasterUnhealthy', 'before expiry', 2, failing],
  [
    'OtherMasterUnhealthy',
    'if only admin.conf has expired',
    200,
    (fixture) => [fixture.set(0, /^admin/, { days: -1 }), failing(fixture)],
  ],
  [
    'OtherMasterUnknown',
    'if etcd has a member that the inventory lacks',
    20,
    ({ observation: { masters } }) => {
      const members = masters[1]?.member?.members;
      if (members?.known) members.value.push(members.value[0]!);
    },
  ],
  [
    'EtcdWouldStartEmpty',
    'on the first master',
    -1,
    ({ observation: { masters } }) => {
      if (masters[0]?.kubelet.known) masters[0].kubelet.value.etcdWouldStartEmpty = true;
    },
  ],
  ['NoRoomForBackup', 'on a full disk', -1, ({ on }) => (on(0).freeBytes = 0)],
  [
    'ManifestChanged',
    'if a repaired kubelet would stop a pod',
    -1,
    ({ set, observation: { masters } }) => {
      set(0, /^kubelet$/, { days: -1 });
      if (masters[0]?.kubelet.known)
        masters[0].kubelet.value.orphanPods.push({ namespace: 'kube-system', name: 'etcd' });
    },
  ],
];

describe('ControlPlaneCertificates refuses', () => {
  for (const [reason, when, days, change] of refusals)
    it(`${reason} ${when}`, async () => {
      const verdict = await decide(days, change);
      assert.equal(verdict.kind === 'refuse' && verdict.reason, reason, verdict.because);
    });
});

it('a renewal that leaves out an unreachable master does not report the cluster as recovered', async () => {
  const { serving, owed } = resultOfRenewal(await planFor(-1, ({ cutOff }) => cutOff(1)));
  assert.deepEqual([serving, owed?.what], [true, 'A check of the certificates on master-1']);
  assert.equal(resultOfRenewal(await planFor(-1)).serving, undefined);
});
