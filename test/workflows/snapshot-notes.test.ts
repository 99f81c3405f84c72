import assert from 'node:assert/strict';
import { test } from 'node:test';
import { freeSpace } from '../../workflows/etcd-space/workflow.ts';
import { snapshotSteps } from '../../workflows/steps/snapshot.ts';

const custom = (node: string) => ({ platformName: 'kubeadm', dataDirectories: { [node]: '/srv/etcd' } });
const taken = async () => ({});

for (const [title, procedure, layout, expected] of [
  ['a fixed data directory', snapshotSteps, {}, /rm -rf .* \/var\/lib\/etcd\/\.cpr-snapshot-r1/],
  ['a custom data directory', freeSpace, custom('master-0'), /rm -rf .* \/srv\/etcd\/\.cpr-snapshot-r1/],
  ['no path that the plan lacks', snapshotSteps, custom('master-2'), /etcd data directory.*recovery\/r1$/],
] as const)
  test(`the note about an incomplete snapshot names ${title}`, async () => {
    const notes: string[] = [];
    const plan = { pins: { runId: 'r1', executor: { node: 'master-0' }, ...layout } };
    await procedure(plan as never).snapshot.run({
      keep: (_key: string, note: string) => notes.push(note),
      activities: { takeSnapshot: taken, saveEtcdSnapshot: taken },
    } as never);
    assert.match(notes[0] ?? '', expected);
  });
