import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { observeEtcd } from '../../../../../activities/cluster/etcd/observe/observe-etcd.ts';
import { failure } from '../../../../../activities/common/failure.ts';
import { sightingOf } from '../../../../../domain/cluster/etcd/assessment/assess.ts';
import type { EtcdObservation } from '../../../../../domain/cluster/etcd/observation.ts';
import { type Reading, unknown, valueOf } from '../../../../../domain/cluster/reading.ts';
import { decideRunbook } from '../../../../../domain/run/decide.ts';
import { defaultEtcdPolicy } from '../../../../../domain/run/policy/policy.ts';
import { etcdRecovery } from '../../../../../domain/runbooks/etcd-recovery/runbook.ts';
import { refused } from '../../../support/fakes/api.ts';
import { fakeEtcd, type FakeEtcd, gone, observeEtcdOutput, secretKey } from '../../../support/fakes/etcd.ts';

const { signal } = new AbortController();

function observe({ cluster, transport }: FakeEtcd): Promise<EtcdObservation> {
  return observeEtcd({ cluster, transport, signal });
}

async function observeWith(
  t: TestContext,
  change?: Parameters<typeof fakeEtcd>[1],
): Promise<EtcdObservation> {
  return observe(await fakeEtcd(t, change));
}

function decide(observation: EtcdObservation) {
  return decideRunbook(
    etcdRecovery,
    {
      observation,
      request: { cluster: 'fake', runbook: 'EtcdRecovery', by: 'ada', reason: 'test' } as never,
      policy: defaultEtcdPolicy,
      runId: 'run-1',
      scripts: {},
      now: observation.at,
    },
    () => 'digest',
  );
}

function whyOf(reading: Reading<unknown> | undefined): string {
  return reading && !reading.known ? reading.why : '';
}

describe('observeEtcd', { concurrency: 2 }, () => {
  it('reads everything that a decision needs, and recognizes a healthy cluster', async (t) => {
    const fake = await fakeEtcd(t);
    const seen = await observe(fake);
    const verdict = decide(seen);
    assert.equal(verdict.kind === 'refuse' && verdict.reason, 'EtcdHealthy');
    const readings = seen.masters.flatMap(({ view, node, machine, pod, kubelet, host, certificates, room }) =>
      [node, machine, pod, kubelet, host, certificates, room].concat(Object.values(view)),
    );
    const { operator, version, pools, topology, remediators, copies } = seen;
    for (const reading of [...readings, operator, version, pools, topology, remediators, copies])
      assert.equal(reading.known, true, whyOf(reading));
    assert.deepEqual(
      fake.ran.sort(),
      ['master-0', 'master-1', 'master-2'].map((name) => `${name} observe-etcd.sh`),
    );
    assert.deepEqual(
      valueOf(remediators)?.map(({ kind, coversMasters }) => [kind, coversMasters]),
      [
        ['MachineHealthCheck', true],
        ['NodeHealthCheck', true],
      ],
    );
  });

  it('stays within its budget, reports its cost, and only reads', async (t) => {
    const fake = await fakeEtcd(t);
    const { cost } = await observe(fake);
    assert.equal(cost.apiCalls, fake.api.calls.length);
    assert.ok(cost.apiCalls < 30, `${cost.apiCalls} calls`);
    assert.ok(fake.api.calls.every(({ method }) => method === 'GET'));
  });

  it('takes only certificate metadata from the Secrets', async (t) => {
    const seen = await observeWith(t);
    const [master] = seen.masters;
    const facts = valueOf(master?.certificates ?? assert.fail());
    const [peer] = facts?.secrets ?? [];
    assert.deepEqual(peer?.state === 'present' && peer.addresses, ['10.79.0.11', '127.0.0.1', '::1']);
    assert.deepEqual(
      facts?.inAllCerts.map(({ state }) => state),
      ['present', 'present', 'present'],
    );
    const text = JSON.stringify(seen);
    assert.ok(!text.includes(secretKey) && !text.includes(Buffer.from(secretKey).toString('base64')));
    assert.doesNotMatch(text, /BEGIN CERTIFICATE/);
  });

  it('distinguishes a missing Secret from a forbidden one', async (t) => {
    const name = 'etcd-serving-master-1';
    const seen = await observeWith(t, {
      api: ({ path }) => {
        if (path.endsWith(`/secrets/${name}`)) return gone(name);
        return path.endsWith('/secrets/etcd-peer-master-2') ? refused(403, 'not allowed') : undefined;
      },
    });
    const [complete, lacking, hidden] = seen.masters.map(({ certificates }) => certificates);
    assert.deepEqual(
      valueOf(complete ?? assert.fail())?.secrets.map(({ state }) => state),
      ['present', 'present', 'present'],
    );
    assert.deepEqual(
      valueOf(lacking ?? assert.fail())?.secrets.map(({ state }) => state),
      ['present', 'missing', 'present'],
    );
    assert.match(whyOf(hidden), /not allowed/);
  });

  it('detects a cluster that is not OpenShift', async (t) => {
    const fake = await fakeEtcd(t, {
      api: ({ path }) =>
        path.includes('.openshift.io/') || path.includes('medik8s')
          ? refused(404, 'page not found')
          : undefined,
    });
    const seen = await observe(fake);
    for (const reading of [seen.operator, seen.version, seen.pools, seen.topology])
      assert.match(whyOf(reading), /404/);
    assert.deepEqual(valueOf(seen.remediators), []);
    assert.deepEqual(valueOf(seen.masters[0]?.machine ?? assert.fail()), { state: 'none' });
    const verdict = decide(seen);
    assert.equal(verdict.kind === 'refuse' && verdict.reason, 'EvidenceIncomplete');
  });

  it('queries every member without the API, which it tries only once', async (t) => {
    const fake = await fakeEtcd(t, { api: () => refused(503, 'starting') });
    const seen = await observe(fake);
    assert.equal(fake.api.calls.length, 1);
    assert.equal(seen.masters[2]?.view.members.known, true);
    assert.match(whyOf(seen.masters[2]?.node), /starting/);
    const verdict = decide(seen);
    assert.equal(verdict.kind === 'refuse' && verdict.reason, 'ApiUnreachable');
  });

  it('skips the API and masters that just failed to respond', async (t) => {
    const { cluster, transport, api, ran } = await fakeEtcd(t);
    const silent = {
      api: unknown('no route', 'GET /version', 'ApiUnreachable'),
      masters: { 'master-1': unknown('timed out', 'ssh', 'NodeUnreachable') },
    };
    const seen = await observeEtcd({ cluster, transport, signal }, { silent });
    assert.deepEqual(api.calls, []);
    assert.deepEqual(ran.sort(), ['master-0 observe-etcd.sh', 'master-2 observe-etcd.sh']);
    assert.equal(whyOf(seen.masters[1]?.host), 'timed out');
    assert.deepEqual([whyOf(seen.api), whyOf(seen.operator)], ['no route', 'no route']);
    assert.equal(seen.masters[2]?.view.members.known, true);
  });

  it('reports why a master is unreachable, and still observes the others', async (t) => {
    const seen = await observeWith(t, {
      node: ({ node }) =>
        node === 'master-1' ? Promise.reject(failure('NodeUnreachable', 'connection refused')) : undefined,
    });
    const [, unreached] = seen.masters;
    for (const reading of [unreached?.host, unreached?.room, ...Object.values(unreached?.view ?? {})])
      assert.equal(reading && !reading.known && reading.cause, 'NodeUnreachable');
    assert.equal(unreached?.node.known, true);
    assert.equal(seen.masters[0]?.host.known, true);
  });

  it('discards invalid disk values but keeps the responses of the member', async (t) => {
    const seen = await observeWith(t, {
      node: ({ node }) => observeEtcdOutput(node, { 'data.state': 'fine' }),
    });
    assert.match(whyOf(seen.masters[0]?.host), /data.state/);
    assert.equal(seen.masters[0]?.view.status.known, true);
  });

  it('assumes that a remediator may act on masters when their Machines are unknown', async (t) => {
    const seen = await observeWith(t, {
      api: ({ path }) => {
        if (path.endsWith('/machines')) return refused(403, 'no');
        if (!path.endsWith('/machinehealthchecks')) return undefined;
        const spec = { selector: { matchLabels: { role: 'worker' } } };
        return {
          body: { items: [{ metadata: { name: 'workers', namespace: 'openshift-machine-api' }, spec }] },
        };
      },
    });
    assert.equal(valueOf(seen.remediators)?.[0]?.coversMasters, true);
    assert.match(whyOf(seen.masters[0]?.machine), /no/);
  });

  it('keeps the conclusion of the previous observation', async (t) => {
    const { cluster, transport } = await fakeEtcd(t);
    const before = { fault: 'x', since: 'a', rollOut: 'r', rollOutSince: 'a', last: 'a' };
    assert.deepEqual((await observeEtcd({ cluster, transport, signal }, { before })).before, before);
    assert.equal(sightingOf(await observeEtcd({ cluster, transport, signal })), undefined);
  });

  it('reports free space for copies, even if the directory does not exist yet', async (t) => {
    const fake = await fakeEtcd(t);
    assert.deepEqual(valueOf((await observe(fake)).copies), { recipient: '', freeBytes: 0 });
    const directory = '/tmp/not-made-yet/copies/of/snapshots';
    fake.cluster.snapshots = { directory, recipient: 'age1x', keep: {} };
    const destination = valueOf((await observe(fake)).copies);
    assert.equal(destination?.recipient, 'age1x');
    assert.ok((destination?.freeBytes ?? 0) > 0);
  });

  it('stops when aborted', async (t) => {
    const stop = new AbortController();
    const { cluster, transport } = await fakeEtcd(t, {
      node: () => {
        stop.abort(new Error('stopped'));
        throw new Error('connection closed');
      },
    });
    await assert.rejects(observeEtcd({ cluster, transport, signal: stop.signal }), /stopped/);
  });
});
