import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { platformNames } from '../../domain/platform/platform.ts';
import { etcdQuorumRestore } from '../../domain/runbooks/etcd-quorum-restore/runbook.ts';
import { etcdSpace } from '../../domain/runbooks/etcd-space/runbook.ts';
import { runbooks } from '../../domain/runbooks/index.ts';
import { replacementOn } from '../../domain/runbooks/master-replacement/platforms.ts';
import { nodeCertificates } from '../../domain/runbooks/node-certificates/runbook.ts';
import { observeMasters } from '../../workflows/engine/observe/observe-masters.ts';
import { runRunbook } from '../../workflows/engine/run-runbook.ts';
import { observeQuorum } from '../../workflows/etcd-quorum-restore/observe.ts';
import { restoreQuorum } from '../../workflows/etcd-quorum-restore/workflow.ts';
import { freeSpace } from '../../workflows/etcd-space/workflow.ts';
import * as workflows from '../../workflows/index.ts';
import type { RecoveryInput } from '../../workflows/messages.ts';
import { procedureOf } from '../../workflows/procedures.ts';

const root = join(import.meta.dirname, '../..');
const idsOf = (steps: readonly { id: string }[]) => [...new Set(steps.map(({ id }) => id))];

test('every runbook in the registry is a named workflow', () => {
  assert.deepEqual(
    runbooks.map(({ name }) => name).filter((name) => !(name in workflows)),
    [],
  );
});

test('each procedure has the steps of its runbook, in the same order', () => {
  const params = {
    target: {},
    masters: [],
    workers: [],
    survivors: [],
    isRescue: true,
    old: { entry: {} },
    machine: { entry: {} },
  };
  const actionsOf = (name: string, platformName?: string) =>
    Object.keys(procedureOf({ runbook: name, pins: { ...params, platformName } } as never));
  for (const { name, steps } of runbooks.filter(({ definition }) => !definition)) {
    if (name === 'MasterReplacement')
      for (const platformName of platformNames)
        assert.deepEqual(actionsOf(name, platformName), idsOf(replacementOn({ platformName }).steps));
    // Its strategies order the steps differently.
    else if (name === 'KubeletAuthRecovery')
      assert.deepEqual(new Set(actionsOf(name)), new Set(idsOf(steps)));
    else assert.deepEqual(actionsOf(name), idsOf(steps), name);
  }
});

test('shared code reaches runbooks only through the registry', () => {
  const shared = globSync(['workflows/{engine,steps,temporal}/**/*.ts', 'domain/!(runbooks)/**/*.ts'], {
    cwd: root,
  });
  assert.ok(shared.includes('workflows/engine/request.ts') && shared.includes('domain/run/runbook.ts'));
  const importsRunbook = (file: string) =>
    /from '[^']*\/runbooks\/[^'/]+\//.test(readFileSync(join(root, file), 'utf8'));
  assert.deepEqual(shared.filter(importsRunbook), []);
});

test('no runbook imports another', () => {
  const files = globSync('{domain/runbooks,workflows}/*/**/*.ts', { cwd: root });
  const folders = globSync('*/', { cwd: join(root, 'domain/runbooks') });
  const runbookIn = (path: string) => path.split('/').find((part) => folders.includes(part));
  const crossings = files.flatMap((file) =>
    [...readFileSync(join(root, file), 'utf8').matchAll(/from '(\.[^']+)'/g)]
      .map(([, path]) => join(file, '..', path!))
      .filter((path) => !path.startsWith('activities/'))
      .filter((path) => runbookIn(file) && runbookIn(path) && runbookIn(path) !== runbookIn(file))
      .map((path) => `${file} imports ${path}`),
  );
  assert.ok(folders.includes('etcd-recovery'));
  assert.deepEqual(crossings, []);
});

/** Never called: `npm run check` fails if one of the mistakes below starts to compile. */
export function mistakesThatMustNotCompile(input: RecoveryInput) {
  const definition = { runbook: etcdQuorumRestore, observe: observeQuorum };
  const { detailActivity: _, ...withoutDetails } = nodeCertificates;
  const target = { cluster: 'a', node: 'b', runId: 'c' };
  return [
    runRunbook(input, { ...definition, procedure: restoreQuorum }),
    // @ts-expect-error -- the procedure of another runbook
    runRunbook(input, { ...definition, procedure: freeSpace }),
    // @ts-expect-error -- a misspelt detailed observation
    observeMasters({ ...nodeCertificates, detailActivity: 'readAwaited' as const }),
    // @ts-expect-error -- the detailed observation of another runbook
    observeMasters({ ...nodeCertificates, detailActivity: 'surveyEtcd' as const }),
    // @ts-expect-error -- no detailed observation
    observeMasters(withoutDetails),
    // @ts-expect-error -- an input that the standard observation does not supply
    observeMasters(etcdQuorumRestore),
    // @ts-expect-error -- a misspelt runbook
    { runbook: 'EtcdRecovry', target: 'b' } satisfies Occurrence['remedy'],
    // @ts-expect-error -- a script that has no hash
    { ...etcdSpace.steps[0]!, script: 'compact.sh' } satisfies Runbook['steps'][0],
    // @ts-expect-error -- a change without the approved hashes
    target satisfies Parameters<Activities['backUpKubelet']>[0],
  ];
}
