import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  awaitEtcd,
  type AwaitEtcdInput,
  pollDelayMs,
} from '../../../../../activities/cluster/etcd/observe/await-etcd.ts';
import { isFailure } from '../../../../../activities/common/failure.ts';
import type { NodeScriptCall } from '../../../../../activities/connections/node/transport.ts';
import { readQuorumGuard } from '../../../../../activities/etcd-recovery/redeploy.ts';
import type { EtcdParameters } from '../../../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { machineObject, operatorObject, podObject } from '../../../support/etcd/platform.ts';
import { fails } from '../../../support/failures.ts';
import { type FakeCall, type FakeResponse, refused } from '../../../support/fakes/api.ts';
import { fakeEtcd, hashOutput, observeEtcdOutput } from '../../../support/fakes/etcd.ts';

const { signal } = new AbortController();
const hex = (id: bigint) => id.toString(16);
const names = ['master-0', 'master-1', 'master-2'];
const memberIds: Record<string, string> = {
  'master-0': '4989362199670072499',
  'master-1': '8452567673654210949',
  'master-2': '8761453617033895868',
};

/** The member on master-2 has been replaced: no member lists the old ID. */
const parameters: EtcdParameters = {
  runId: 'run-1',
  scripts: {},
  clusterId: hex(15669624906256097394n),
  cause: 'data-lost',
  strategy: 'replace',
  operator: 'revision-gated',
  target: {
    node: 'master-2',
    nodeUid: 'uid-master-2',
    addresses: ['10.79.0.13'],
    member: { id: 'dead', peerUrls: ['https://10.79.0.13:2380'] },
  },
  executor: { node: 'master-0', memberId: hex(4989362199670072499n), peerUrls: [] },
  survivors: [
    { node: 'master-0', memberId: hex(4989362199670072499n), peerUrls: [] },
    { node: 'master-1', memberId: hex(8452567673654210949n), peerUrls: [] },
  ],
  certificates: { cure: 'none', secrets: [] },
  overrides: 'absent',
  remediators: [],
  recipient: 'age1x',
};

async function waiting(
  t: TestContext,
  input: Partial<AwaitEtcdInput>,
  change?: Parameters<typeof fakeEtcd>[1],
) {
  const fake = await fakeEtcd(t, change);
  const fullInput = {
    cluster: 'fake',
    pins: parameters,
    goal: 'recovered' as const,
    soakMs: 0,
    timeoutMs: 60_000,
    ...input,
  };
  return {
    fake,
    waited: awaitEtcd(
      {
        cluster: fake.cluster,
        transport: fake.transport,
        signal: input.soakMs === -1 ? AbortSignal.abort() : signal,
      },
      fullInput,
    ),
  };
}

/** Applies `change` to the operator object, starting with read number `from`. */
function operatorReporting(change: (object: ReturnType<typeof operatorObject>) => void, from = 1) {
  let reads = 0;
  return ({ path }: FakeCall): FakeResponse | undefined => {
    if (!path.endsWith('/etcds/cluster')) return undefined;
    reads += 1;
    const object = operatorObject(names);
    if (reads >= from) change(object);
    return { body: object };
  };
}

const newRevision = operatorReporting(({ status = {} }) => (status.latestAvailableRevision = 3), 2);
/** The output on master-1 when only master-1 cannot reach master-2. */
function unreached(node: string): string {
  const reached = '"health":true,"took":"17.806476ms"';
  return observeEtcdOutput(node)['member']?.replace(reached, '"health":false,"error":"refused"') ?? '';
}

function oldMachine({ path }: FakeCall): FakeResponse | undefined {
  if (!path.endsWith('/machines')) return undefined;
  return { body: { items: [machineObject('master-2', '10.79.0.99')] } };
}

function otherHash({ node, script, args }: NodeScriptCall): Record<string, string> | undefined {
  if (script !== 'hash-etcd.sh' || node !== 'master-2') return undefined;
  return { hash: hashOutput('8761453617033895868', args?.[1] ?? '', '78') };
}

async function slowHash({ node, script, args = [] }: NodeScriptCall): Promise<Record<string, string>> {
  if (script !== 'hash-etcd.sh') return observeEtcdOutput(node);
  await sleep(300);
  return { hash: hashOutput(memberIds[node] ?? '', args[1] ?? '') };
}

/** A timeout that expires after the first check. */
const short = 1;

describe('waiting for etcd', { concurrency: 4 }, () => {
  it('returns when the revision is available', async (t) => {
    const { waited } = await waiting(t, { goal: 'revision', after: 2 }, { api: newRevision });
    assert.deepEqual((await waited).proofs, ['revision 3 is available']);
  });

  it('reports the current revision on timeout', async (t) => {
    const { waited } = await waiting(t, { goal: 'revision', after: 2, timeoutMs: short });
    await assert.rejects(
      waited,
      fails(
        'NotYetHealthy',
        /^etcd on master-2: there is no new revision .*: the etcd operator's latest revision is 2/,
      ),
    );
  });

  it('runs no node scripts while waiting for a rollout', async (t) => {
    const { fake, waited } = await waiting(t, { goal: 'rolled-out' });
    await waited;
    assert.deepEqual(fake.ran, []);
  });

  it('does not accept a pod at the latest revision with a different address', async (t) => {
    const pods = names.map((name) => podObject(name, ['10.79.0.99']));
    const api = ({ path }: FakeCall) => (path.endsWith('/pods') ? { body: { items: pods } } : undefined);
    const { waited } = await waiting(t, { goal: 'rolled-out', timeoutMs: short }, { api });
    await assert.rejects(waited, /NODE_master_2_IP=10.79.0.99/);
  });

  it('returns when every survivor reaches the voting member', async (t) => {
    const { waited } = await waiting(t, { goal: 'voter' });
    assert.match((await waited).proofs.join(), /voting member at 10.79.0.13/);
  });

  it('queries only the surviving members', async (t) => {
    const queried: string[] = [];
    const node = ({ args = [] }: NodeScriptCall) => {
      queried.push(args.join(' '));
      return undefined;
    };
    const { waited } = await waiting(t, { goal: 'voter' }, { node });
    await waited;
    assert.deepEqual(queried.toSorted(), ['master-0 member', 'master-1 member']);
  });

  it('keeps waiting while a survivor cannot reach the voting member, and names the survivor', async (t) => {
    const { waited } = await waiting(
      t,
      { goal: 'voter', timeoutMs: short },
      {
        node: ({ node }) =>
          node === 'master-1' ? observeEtcdOutput(node, { member: unreached(node) }) : undefined,
      },
    );
    await assert.rejects(waited, fails('NotYetHealthy', /: master-1 cannot reach .* \(refused\)$/));
  });

  it('names the Machine whose old address blocks the new member', async (t) => {
    const moved = { ...parameters, target: { ...parameters.target, addresses: ['10.79.0.23'] } };
    for (const goal of ['voter', 'recovered'] as const) {
      const { waited } = await waiting(t, { goal, pins: moved, timeoutMs: short }, { api: oldMachine });
      await assert.rejects(waited, fails('MachineNotFollowing', /Machine lab-x1-master-2 .*10.79.0.99/));
    }
  });

  it('compares the data of all members at one revision before reporting recovery', async (t) => {
    const { fake, waited } = await waiting(t, {});
    const { proofs } = await waited;
    assert.ok(proofs.includes('all members have the same data at the same revision'));
    assert.equal(fake.ran.filter((one) => one.endsWith('hash-etcd.sh')).length, 3);
  });

  it('rechecks at the end of the soak time, however long hashing took', async (t) => {
    const { fake, waited } = await waiting(t, { soakMs: 100 }, { node: slowHash });
    await waited;
    assert.deepEqual(
      fake.ran.map((one) => one.split(' ')[1]),
      [
        ...names.map(() => 'observe-etcd.sh'),
        ...names.map(() => 'hash-etcd.sh'),
        ...names.map(() => 'observe-etcd.sh'),
      ],
    );
  });

  it('does not report recovery while the data differs', async (t) => {
    const { waited } = await waiting(t, { timeoutMs: short }, { node: otherHash });
    await assert.rejects(waited, /hashes differ: 77 at .*; 78 at/);
  });

  it('does not compare the data while another criterion fails', async (t) => {
    const api = operatorReporting(({ status = {} }) => (status.latestAvailableRevision = 3));
    const { fake, waited } = await waiting(t, { timeoutMs: short }, { api });
    await assert.rejects(waited, /settled: .*latest revision/);
    assert.ok(!fake.ran.some((one) => one.endsWith('hash-etcd.sh')));
  });

  it('restarts the soak time and compares the data again when a criterion fails', async (t) => {
    let broken = false;
    let seen = 0;
    const api = ({ path }: FakeCall): FakeResponse | undefined => {
      if (!path.endsWith('/etcds/cluster')) return undefined;
      seen += 1;
      broken = seen === 2;
      const object = operatorObject(names);
      if (broken && object.status) object.status.latestAvailableRevision = 3;
      return { body: object };
    };
    const { fake, waited } = await waiting(t, { soakMs: 20 }, { api });
    await waited;
    // One more than the full checks: after the failed check, only the operator was read at first.
    assert.equal(seen, 5);
    assert.equal(fake.ran.filter((one) => one.endsWith('hash-etcd.sh')).length, 6);
  });

  it('polls the masters less often after a while, unless the goal is already met', () => {
    const long = 10 * 60_000;
    for (const goal of ['voter', 'recovered'] as const) {
      assert.ok(pollDelayMs(goal, 0, false) <= 1_500);
      assert.ok(pollDelayMs(goal, long, false) >= 5_000);
      assert.equal(pollDelayMs(goal, long, true), pollDelayMs(goal, 0, true));
    }
    // The override is active during this wait, so polling stays fast.
    assert.equal(pollDelayMs('revision', long, false), 1_000);
  });

  it('polls only the API until the operator has settled, then checks everything', async (t) => {
    const api = operatorReporting(({ status = {} }) => (status.latestAvailableRevision = 3));
    let reads = 0;
    const { fake, waited } = await waiting(
      t,
      {},
      {
        api: (call) => {
          reads += call.path.endsWith('/etcds/cluster') ? 1 : 0;
          return reads <= 3 ? api(call) : undefined;
        },
      },
    );
    assert.ok((await waited).proofs.includes('all required data was read'));
    assert.equal(reads, 5);
    assert.equal(fake.ran.filter((one) => one.endsWith('observe-etcd.sh')).length, 6, 'two full checks');
  });

  it('reports every failed criterion on timeout', async (t) => {
    const api = operatorReporting(({ status = {} }) => (status.latestAvailableRevision = 3));
    const { waited } = await waiting(
      t,
      { timeoutMs: 1_800 },
      {
        api,
        node: ({ node }) =>
          node === 'master-1' ? observeEtcdOutput(node, { member: unreached(node) }) : undefined,
      },
    );
    await assert.rejects(waited, (error: Error) => {
      assert.match(error.message, /settled: .*latest revision/);
      assert.match(error.message, /healthy and reachable/);
      return isFailure(error, 'NotYetHealthy');
    });
  });

  it('retries after a failed check', async (t) => {
    let reads = 0;
    const api = ({ path }: FakeCall) => {
      reads += path.endsWith('/pods') ? 1 : 0;
      return reads <= 1 && path.endsWith('/pods') ? refused(500, 'no leader') : undefined;
    };
    const { waited } = await waiting(t, { goal: 'rolled-out' }, { api });
    await waited;
    assert.equal(reads, 2);
  });

  it('stops immediately when aborted', async (t) => {
    const { waited } = await waiting(t, { goal: 'voter', soakMs: -1 });
    await assert.rejects(waited, { name: 'AbortError' });
  });
});

describe('the quorum guard', { concurrency: 2 }, () => {
  const message =
    'CheckSafeToScaleCluster found 2 healthy member(s) out of the 3 required by the HAScalingStrategy';

  it('is shut when the operator reports it, with the operator message', async (t) => {
    const api = operatorReporting(({ status = {} }) => {
      status.conditions = [
        { type: 'RevisionControllerDegraded', status: 'True', reason: 'SyncError', message },
      ];
    });
    const { cluster, transport } = await fakeEtcd(t, { api });
    assert.deepEqual(await readQuorumGuard({ cluster, transport, signal }), {
      latestAvailableRevision: 2,
      gate: 'shut',
      because: `RevisionControllerDegraded=True (SyncError): ${message}`,
    });
  });

  it('is open when the operator is healthy', async (t) => {
    const { cluster, transport } = await fakeEtcd(t);
    assert.equal((await readQuorumGuard({ cluster, transport, signal })).gate, 'open');
  });

  it('is unknown when the operator cannot be read', async (t) => {
    const { cluster, transport } = await fakeEtcd(t, {
      api: ({ path }) => (path.endsWith('/etcds/cluster') ? refused(503, 'no leader') : undefined),
    });
    const guard = await readQuorumGuard({ cluster, transport, signal });
    assert.equal(guard.gate, 'unknown');
    assert.match(guard.because, /no leader/);
  });
});
