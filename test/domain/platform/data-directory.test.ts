import assert from 'node:assert/strict';
import { test } from 'node:test';
import { snapshot as ofRecovery } from '../../../domain/run/steps/snapshot.ts';
import { snapshot as ofSpace } from '../../../domain/runbooks/etcd-space/steps.ts';

const custom = (node: string) => ({ platformName: 'kubeadm', dataDirectories: { [node]: '/srv/etcd' } });
const taken = async () => ({});

for (const [title, step, layout, expected] of [
  ['a fixed data directory', ofRecovery, {}, /rm -rf .* \/var\/lib\/etcd\/\.cpr-snapshot-r1/],
  ['a custom data directory', ofSpace, custom('master-0'), /rm -rf .* \/srv\/etcd\/\.cpr-snapshot-r1/],
  ['no path that the plan lacks', ofRecovery, custom('master-2'), /etcd data directory.*recovery\/r1$/],
] as const)
  test(`the note about an incomplete snapshot names ${title}`, async () => {
    const notes: string[] = [];
    await step.run(
      {
        plan: { pins: { runId: 'r1', executor: { node: 'master-0' }, ...layout } },
        memory: {},
        keep: (_key: string, note: string) => notes.push(note),
        activities: { takeSnapshot: taken, saveEtcdSnapshot: taken },
      } as never,
      '',
    );
    assert.match(notes[0] ?? '', expected);
  });
