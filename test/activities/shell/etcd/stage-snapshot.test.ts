import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { discardStaged } from '../../../../activities/cluster/etcd/discard-staged.ts';
import { sha256, snapshotOf } from '../../../support/backups/backups.ts';
import { fails } from '../../support/failures.ts';
import { fakeNode, type FakeNode } from '../../support/fakes/node.ts';

const snapshot = snapshotOf(3e6);
const time = '2026-11-28T06:00:00.000Z';

function stage(on: FakeNode, upload: () => AsyncIterable<Uint8Array>, node = 'master-1') {
  const args = [node, 'write', sha256(snapshot), time];
  return on.transport.run({ node: 'master-1', script: 'stage-snapshot.sh', runId: 'eb-1', args, upload });
}

async function* whole() {
  yield snapshot;
}

async function* truncated() {
  yield snapshot.subarray(0, 1e6);
}

async function* failing() {
  yield* truncated();
  throw new Error('cannot be decrypted');
}

/** The data must never be read as part of the script. */
async function* commands() {
  yield Buffer.from('touch "$CPR_ROOT/executed"\n');
}

describe('staging a snapshot', { concurrency: 4 }, () => {
  it('stores the bytes for root only, with the time of the backup', async (t) => {
    const node = fakeNode(t);
    const file = join(node.root, (await stage(node, whole))['path']!);
    const { mode, mtime } = statSync(file);
    assert.deepEqual(
      [readFileSync(file).equals(snapshot), mode & 0o777, mtime.toISOString()],
      [true, 0o600, time],
    );
  });

  it('leaves nothing of a truncated or failed upload', async (t) => {
    const node = fakeNode(t);
    await assert.rejects(stage(node, truncated), fails('NodeScriptFailed', /arrive intact/));
    await assert.rejects(stage(node, failing), /cannot be decrypted/);
    assert.deepEqual(readdirSync(join(node.root, 'var/lib/etcd-recovery')), []);
  });

  it("removes only its own staged copy, and never a recovery's snapshot", async (t) => {
    const node = fakeNode(t);
    for (const id of ['er-1', 'staged-a', 'staged-b'])
      node.write(`var/lib/etcd-recovery/${id}/snapshot.db`, '');
    const discard = (id: string) =>
      discardStaged({ transport: node.transport, signal: t.signal }, 'master-1', id);
    await discard('staged-a');
    await discard('staged-a');
    await assert.rejects(discard('er-1'), fails('PreconditionFailed'));
    assert.deepEqual(readdirSync(join(node.root, 'var/lib/etcd-recovery')), ['er-1', 'staged-b']);
  });

  it('discards the upload if the script refuses', async (t) => {
    const node = fakeNode(t);
    await assert.rejects(stage(node, commands, 'master-2'), fails('PreconditionFailed'));
    assert.equal(node.has('executed'), false);
  });
});
