import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { failure } from '../../../activities/common/failure.ts';
import type { NodeTransport } from '../../../activities/connections/node/transport.ts';
import {
  quarantineEtcd,
  removeMember,
  restoreEtcd,
  updateMember,
} from '../../../activities/etcd-recovery/change-member.ts';
import { fails } from '../support/failures.ts';
import {
  etcdParameters,
  fakeMasters,
  type FakeMasters,
  memberIds,
  peerOf,
  runId,
} from '../support/fakes/masters.ts';
import { shortenPauses } from '../support/short-pauses.ts';

const { signal } = new AbortController();
const concurrency = 3;
const broken = memberIds['master-2'] ?? '';
const another = 'b0b0b0b0b0b0b0b0';

function removals(masters: FakeMasters): string[] {
  return masters
    .of('master-0')
    .calls()
    .filter((call) => / member remove /.test(call) && call.startsWith('exec'));
}

/** Runs the script but loses its result. */
function losingReplies(transport: NodeTransport): NodeTransport {
  return {
    ...transport,
    async run(call) {
      const output = await transport.run(call);
      if (call.script === 'change-member.sh') throw failure('NodeUnreachable', 'connection lost');
      return output;
    },
  };
}

const ids = (masters: FakeMasters) => masters.members().map((line) => line.split(' ')[0]);

describe('removing a member', { concurrency }, () => {
  shortenPauses();

  it('removes only the approved member by ID, once, and waits until no survivor lists it', async (t) => {
    const masters = fakeMasters(t);
    const { changed } = await removeMember({ transport: masters.transport, signal }, etcdParameters());
    assert.equal(changed, true);
    assert.deepEqual(ids(masters), [memberIds['master-0'], memberIds['master-1']]);
    assert.match(removals(masters).join(), new RegExp(`member remove ${broken}$`));
    assert.equal(
      (await removeMember({ transport: masters.transport, signal }, etcdParameters())).changed,
      false,
    );
    assert.equal(removals(masters).length, 1);
  });

  it('never removes a healthy replacement with the same name', async (t) => {
    const masters = fakeMasters(t);
    const [one = '', two = ''] = masters.members();
    masters.setMembers([one, two, `${another} master-2 ${peerOf('master-2')}`]);
    assert.equal(
      (await removeMember({ transport: masters.transport, signal }, etcdParameters())).changed,
      false,
    );
    assert.deepEqual(ids(masters)[2], another);
    assert.deepEqual(removals(masters), []);
  });

  it('refuses if the member has a different peer URL', async (t) => {
    const masters = fakeMasters(t);
    const [one = '', two = ''] = masters.members();
    masters.setMembers([one, two, `${broken} master-2 https://10.0.0.99:2380`]);
    await assert.rejects(
      removeMember({ transport: masters.transport, signal }, etcdParameters()),
      fails('PreconditionFailed', /10\.0\.0\.99/),
    );
    assert.deepEqual(removals(masters), []);
  });

  it('refuses if a different cluster or member responds', async (t) => {
    const masters = fakeMasters(t);
    const foreign = etcdParameters({ clusterId: 'abc' });
    await assert.rejects(
      removeMember({ transport: masters.transport, signal }, foreign),
      fails('PreconditionFailed', /cluster/),
    );
    const [executor] = etcdParameters().survivors;
    assert.ok(executor);
    const moved = etcdParameters({ executor: { ...executor, memberId: another } });
    await assert.rejects(
      removeMember({ transport: masters.transport, signal }, moved),
      fails('PreconditionFailed', /the local member is/),
    );
    assert.deepEqual(removals(masters), []);
  });

  it('is not confused by a member name that imitates list output', async (t) => {
    const masters = fakeMasters(t);
    const [one = '', , three = ''] = masters.members();
    const hostile = `${memberIds['master-1']} master-1","ID":${BigInt(`0x${broken}`)} ${peerOf('master-1')}`;
    masters.setMembers([one, hostile, three]);
    await removeMember({ transport: masters.transport, signal }, etcdParameters());
    assert.deepEqual(ids(masters), [memberIds['master-0'], memberIds['master-1']]);
  });

  it('is not repeated when the script result was lost', async (t) => {
    const masters = fakeMasters(t);
    const { changed } = await removeMember(
      { transport: losingReplies(masters.transport), signal },
      etcdParameters(),
    );
    assert.equal(changed, true);
    assert.equal(removals(masters).length, 1);
  });

  it('is not repeated when the response from etcd was lost', async (t) => {
    const masters = fakeMasters(t);
    masters.writeShared('loses-reply');
    assert.equal(
      (await removeMember({ transport: masters.transport, signal }, etcdParameters())).changed,
      true,
    );
  });

  it('fails with a retryable error and keeps the member when etcd refuses', async (t) => {
    const masters = fakeMasters(t);
    masters.writeShared(
      'refuses',
      'Error: etcdserver: re-configuration failed due to not enough started members',
    );
    await assert.rejects(
      removeMember({ transport: masters.transport, signal }, etcdParameters()),
      fails('OutcomeUnknown', /not enough started/),
    );
    assert.equal(masters.members().length, 3);
  });

  it('has an unclear outcome while a survivor still lists the member', async (t) => {
    const masters = fakeMasters(t);
    const before = masters.members();
    masters.of('master-1').write(
      'fake/stale',
      before
        .map((line) => line.replace(/^[0-9a-f]+/, (id) => String(BigInt(`0x${id}`))))
        .join('\n')
        .concat('\n'),
    );
    await assert.rejects(
      removeMember({ transport: masters.transport, signal }, etcdParameters()),
      fails('MembershipUnclear', /master-1 lists it at/),
    );
  });

  it('has an unclear outcome while a survivor is unresponsive', async (t) => {
    const masters = fakeMasters(t);
    masters.of('master-1').write('fake/member-silent', '');
    await assert.rejects(
      removeMember({ transport: masters.transport, signal }, etcdParameters()),
      fails('MembershipUnclear', /master-1 does not respond/),
    );
  });

  it('never runs on the member that is being removed', async (t) => {
    const masters = fakeMasters(t);
    const { target } = etcdParameters();
    const itself = etcdParameters({
      executor: { node: 'master-2', memberId: broken, peerUrls: target.member?.peerUrls ?? [] },
    });
    await assert.rejects(
      removeMember({ transport: masters.transport, signal }, itself),
      fails('PreconditionFailed', /itself/),
    );
    assert.equal(masters.members().length, 3);
  });
});

describe('updating a peer URL', { concurrency }, () => {
  const to = ['https://10.0.0.22:2380'];
  const inPlace = () => {
    const { target } = etcdParameters();
    return etcdParameters({ strategy: 'in-place', target: { ...target, newPeerUrl: to[0] ?? '' } });
  };

  it('updates the approved member once, and can be rolled back', async (t: TestContext) => {
    const masters = fakeMasters(t);
    assert.equal((await updateMember({ transport: masters.transport, signal }, inPlace(), to)).changed, true);
    assert.match(masters.members()[2] ?? '', /10\.0\.0\.22/);
    assert.equal(
      (await updateMember({ transport: masters.transport, signal }, inPlace(), to)).changed,
      false,
    );
    assert.equal(
      (await updateMember({ transport: masters.transport, signal }, inPlace(), [peerOf('master-2')])).changed,
      true,
    );
    assert.match(masters.members()[2] ?? '', /10\.0\.0\.12/);
  });

  it('refuses a late update after a rollback', async (t) => {
    const masters = fakeMasters(t);
    const back = await updateMember({ transport: masters.transport, signal }, inPlace(), [
      peerOf('master-2'),
    ]);
    assert.equal(back.changed, false);
    // Simulates an attempt that lost its worker and was still waiting on the node.
    await assert.rejects(
      updateMember({ transport: masters.transport, signal }, inPlace(), to),
      fails('PreconditionFailed', /aborted on this node/),
    );
    assert.match(masters.members()[2] ?? '', /10\.0\.0\.12/);
    assert.equal(
      (await updateMember({ transport: masters.transport, signal }, inPlace(), [peerOf('master-2')])).changed,
      false,
      'a second rollback changes nothing',
    );
  });

  it('accepts only the plan’s URL', async (t) => {
    const masters = fakeMasters(t);
    const elsewhere = ['https://10.6.6.6:2380'];
    await assert.rejects(
      updateMember({ transport: masters.transport, signal }, inPlace(), elsewhere),
      fails('PreconditionFailed'),
    );
    assert.match(masters.members()[2] ?? '', /10\.0\.0\.12/);
  });

  it('refuses if the member was removed', async (t) => {
    const masters = fakeMasters(t);
    masters.setMembers(masters.members().slice(0, 2));
    await assert.rejects(
      updateMember({ transport: masters.transport, signal }, inPlace(), to),
      fails('PreconditionFailed'),
    );
  });
});

describe('data of a removed member', () => {
  it('is not restored, even if the removal is unconfirmed', async (t) => {
    const masters = fakeMasters(t);
    const all = masters.members();
    masters.of('master-1').write('fake/member-silent', '');
    await assert.rejects(
      restoreEtcd({ transport: masters.transport, signal }, etcdParameters()),
      fails('MembershipUnclear'),
    );
    const removed = fakeMasters(t);
    removed.setMembers(all.slice(0, 2));
    await assert.rejects(
      restoreEtcd({ transport: removed.transport, signal }, etcdParameters()),
      fails('MemberRemoved'),
    );
    assert.equal(removed.of('master-2').calls().length, 0);
  });

  it('stays in quarantine, while the manifest is restored for the operator’s next member', async (t) => {
    const masters = fakeMasters(t);
    const on = masters.of('master-2');
    const manifest = 'etc/kubernetes/manifests/etcd-pod.yaml';
    const before = on.read(manifest);
    await quarantineEtcd({ transport: masters.transport, signal }, etcdParameters());
    // Simulates a script that was killed while the manifest was removed.
    rmSync(join(on.root, manifest));
    masters.setMembers(masters.members().slice(0, 2));
    await assert.rejects(
      restoreEtcd({ transport: masters.transport, signal }, etcdParameters()),
      fails('MemberRemoved', /its data was not restored; the manifest is in place/),
    );
    assert.equal(on.read(manifest), before);
    assert.equal(on.has('var/lib/etcd/member'), false);
    assert.equal(on.has(`var/lib/etcd-quarantine-${runId}/member/snap/db`), true);
  });
});
