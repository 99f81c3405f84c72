import assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { parse } from 'yaml';
import { MANIFESTS } from '../../../lab/cluster/node-files/paths.ts';
import type { Lab } from '../../../lab/handle.ts';
import {
  advanceRollout,
  type Installation,
  installerConditions,
  installRevision,
  revisionDirectory,
  type Revisions,
} from '../../../lab/platform/installer.ts';
import { run } from '../../../lib/process.ts';

/** Advances the rollout once a minute, and returns the installations that were attempted. */
async function roll(revisions: Revisions, result: Installation, steps: number): Promise<string[]> {
  const attempts: string[] = [];
  for (let minute = 0; minute < steps; minute++)
    revisions.nodeStatuses = await advanceRollout(
      revisions,
      async ({ nodeName }, revision) => (attempts.push(`${nodeName} ${revision}`), result),
      new Date(minute * 60_000),
    );
  return attempts;
}

const statusesOf = (revisions: Revisions) => installerConditions(revisions).map(({ status }) => status);

test('a failing installer blocks the other nodes, until a newer revision reaches one node after another', async () => {
  const nodeStatuses = ['a', 'b'].map((nodeName) => ({ nodeName, currentRevision: 1 }));
  const revisions: Revisions = { latestAvailableRevision: 2, nodeStatuses };
  assert.deepEqual(await roll(revisions, { state: 'failed', error: 'no space' }, 3), ['a 2', 'a 2']);
  assert.partialDeepStrictEqual(revisions.nodeStatuses[0], { lastFailedRevision: 2, lastFailedCount: 2 });
  assert.deepEqual(statusesOf(revisions), ['True', 'True']);

  revisions.latestAvailableRevision = 3;
  assert.deepEqual(await roll(revisions, { state: 'starting' }, 3), ['a 3', 'a 3']);
  assert.deepEqual(statusesOf(revisions), ['True', 'False']);
  assert.deepEqual(await roll(revisions, { state: 'ready' }, 5), ['a 3', 'b 3']);
  assert.deepEqual(statusesOf(revisions), ['False', 'False']);
});

test('the installer writes a revision directory and the same manifest, unless a file is in its place', async () => {
  using root = mkdtempDisposableSync(`${tmpdir()}/cpr-installer-`);
  const at = (path: string) => (path.startsWith('/etc/') ? root.path + path : path);
  const directory = (revision: number) => at(revisionDirectory('kube-scheduler', revision));
  const file = 'kube-scheduler-pod.yaml';
  for (const path of [directory(1), at(MANIFESTS)]) mkdirSync(path, { recursive: true });
  writeFileSync(`${directory(1)}/kubeconfig`, 'copied');
  writeFileSync(`${at(MANIFESTS)}/${file}`, 'metadata: { labels: { app: scheduler, revision: "1" } }');
  writeFileSync(directory(2), '');
  const sh: Lab['sh'] = (_node, argv, options) => run(argv.map(at), options);
  const install = (revision: number) =>
    installRevision(
      { sh, api: {} as Lab['api'] },
      'kube-scheduler',
      { nodeName: 'a', currentRevision: 1 },
      revision,
    );

  assert.deepEqual([(await install(2)).state, (await install(3)).state], ['failed', 'starting']);
  const manifest = readFileSync(`${at(MANIFESTS)}/${file}`, 'utf8');
  assert.deepEqual(parse(manifest), { metadata: { labels: { app: 'scheduler', revision: '3' } } });
  assert.deepEqual(
    [file, 'kubeconfig'].map((name) => readFileSync(`${directory(3)}/${name}`, 'utf8')),
    [manifest, 'copied'],
  );
});
