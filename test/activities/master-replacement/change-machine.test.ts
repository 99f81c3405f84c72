import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { runScript } from '../../../activities/cluster/etcd/run-script.ts';
import {
  deleteOldMachine,
  removeEtcdHook,
} from '../../../activities/master-replacement/openshift/change-machine.ts';
import { memberId } from '../../../domain/cluster/etcd/member-id.ts';
import type { ProvisionParameters } from '../../../domain/runbooks/master-replacement/openshift/parameters.ts';
import { fakeApi } from '../support/fakes/api.ts';
import { clusterWith, fakeNode } from '../support/fakes/node.ts';
import { stubTransport } from '../support/stub-transport.ts';

const hook = { name: 'EtcdQuorumOperator', owner: 'clusteroperator/etcd' };
const otherHook = { name: 'Backup', owner: 'site' };
const deleting = { deletionTimestamp: '2026-11-22T20:00:00Z' };
const labels = { 'machine.openshift.io/cluster-api-machine-role': 'master' };
const machineWith = (metadata: object = {}, preDrain = [otherHook, hook]) => ({
  metadata: { name: 'lab-2', uid: 'old', labels, ...metadata },
  spec: { lifecycleHooks: { preDrain } },
  status: { nodeRef: { name: 'master-2' }, addresses: [{ type: 'InternalIP', address: '10.0.0.9' }] },
});

/** Returns the body of the write, if there was one. */
async function change(t: TestContext, how: string, machine: object | 'absent' | 'unreadable') {
  const node = fakeNode(t);
  const read =
    typeof machine === 'object' ? `echo '${JSON.stringify(machine)}'` : String(machine === 'absent');
  node.write(
    'bin/kubectl',
    `#!/bin/bash
      case "$*" in *" get "*) ${read} ;; *" delete "*) cat >"$CPR_ROOT/body" ;; *) echo "\${!#}" >"$CPR_ROOT/body" ;; esac\n`,
  );
  const access = { transport: node.transport, signal: t.signal };
  const { changed } = await runScript(access, 'master-1', ['change-machine.sh', how, 'lab-2', 'old'], 30_000);
  assert.equal(changed, node.has('body') ? 'yes' : 'no');
  return node.has('body') ? JSON.parse(node.read('body')) : undefined;
}

describe('change-machine.sh', () => {
  it('deletes with the UID as a precondition', async (t) => {
    assert.deepEqual((await change(t, 'delete', machineWith())).preconditions, { uid: 'old' });
  });

  it('removes only the etcd hook, from the same object', async (t) => {
    const path = '/spec/lifecycleHooks/preDrain/1';
    assert.deepEqual(await change(t, 'remove-hook', machineWith(deleting)), [
      { op: 'test', path: '/metadata/uid', value: 'old' },
      { op: 'test', path, value: hook },
      { op: 'remove', path },
    ]);
  });

  it('leaves another Machine of that name alone, and repeats nothing', async (t) => {
    for (const machine of [
      'absent',
      machineWith({ uid: 'new' }),
      machineWith(deleting, [otherHook]),
    ] as const)
      for (const how of ['delete', 'remove-hook']) assert.equal(await change(t, how, machine), undefined);
  });

  it('fails for an unreadable Machine, and keeps the hook of one that is not being deleted', async (t) => {
    await assert.rejects(change(t, 'delete', 'unreadable'), { type: 'OutcomeUnknown' });
    await assert.rejects(change(t, 'remove-hook', machineWith()), { type: 'PreconditionFailed' });
  });
});

const member = (id: number, host = `10.0.0.${id}`) => ({
  ID: id,
  name: `m${id}`,
  peerURLs: [`https://${host}:2380`],
});

const idOf = (id: number) => memberId(String(id), 'decimal');

describe('a change of the old Machine', () => {
  const survivors = [1, 2].map((id) => ({ node: `master-${id - 1}`, memberId: idOf(id), peerUrls: [] }));
  // The cast leaves out the parameters that these activities do not read.
  const params = {
    clusterId: idOf(7),
    survivors,
    executor: survivors[0],
    target: { node: 'master-2', member: { id: idOf(3), peerUrls: ['https://10.0.0.3:2380'] } },
    old: { entry: { address: '10.0.0.3' } },
    oldMachine: { name: 'lab-2', uid: 'old' },
  } as unknown as ProvisionParameters;

  /** `onSecond` are the other members that the second survivor lists. */
  const cases: [
    title: string,
    error: string | undefined,
    seen: { onSecond?: object[]; cluster?: number; ready?: string },
  ][] = [
    ['is made once no member is left', undefined, {}],
    ['is made although the new master has a member', undefined, { onSecond: [member(4)] }],
    ['is refused if one survivor lists the old member', 'PreconditionFailed', { onSecond: [member(3)] }],
    [
      'is refused if a new member has its address',
      'PreconditionFailed',
      { onSecond: [member(4, '10.0.0.9')] },
    ],
    ['is refused if its Node is Ready', 'PreconditionFailed', { ready: 'True' }],
    ['is postponed if another cluster responds', 'MembershipUnclear', { cluster: 8 }],
  ];
  for (const [title, type, { onSecond = [], cluster = 7, ready = 'Unknown' }] of cases)
    it(title, async (t) => {
      const node = {
        metadata: { name: 'master-2' },
        status: { conditions: [{ type: 'Ready', status: ready }] },
      };
      const api = await fakeApi(t, ({ path }) => ({
        body: { items: [path.includes('machines') ? machineWith() : node] },
      }));
      const changes: unknown[] = [];
      const transport = stubTransport(async (call) => {
        if (call.script === 'change-machine.sh') {
          changes.push(call.args);
          return { changed: 'yes' };
        }
        const id = call.node === 'master-0' ? 1 : 2;
        const members = [member(1), member(2), ...(id === 2 ? onSecond : [])];
        const body = JSON.stringify({ header: { cluster_id: cluster, member_id: id }, members });
        return { member: 'asked', 'member.members.code': '200 exit 0', 'member.members.body': body };
      });
      const access = { cluster: clusterWith('master-0', api.kubeconfig), transport, signal: t.signal };
      for (const activity of [deleteOldMachine, removeEtcdHook]) {
        const result = activity(access, { cluster: 'prod', pins: params });
        await (type ? assert.rejects(result, { type }) : result);
      }
      const expected = ['delete', 'remove-hook'].map((how) => ['master-0', how, 'lab-2', 'old']);
      assert.deepEqual(changes, type ? [] : expected);
    });
});
