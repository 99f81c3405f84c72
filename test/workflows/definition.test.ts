import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { etcdQuorumRestore } from '../../domain/runbooks/etcd-quorum-restore/runbook.ts';
import { quorumSteps } from '../../domain/runbooks/etcd-quorum-restore/steps/index.ts';
import { runbooks } from '../../domain/runbooks/index.ts';
import { runRunbook } from '../../workflows/engine/run-runbook.ts';
import * as workflows from '../../workflows/index.ts';
import type { RecoveryInput } from '../../workflows/messages.ts';
import { quorumContext } from '../../workflows/runbooks/etcd-quorum-restore/context.ts';
import { createQuorumObserver } from '../../workflows/runbooks/etcd-quorum-restore/observe.ts';

const root = join(import.meta.dirname, '../..');

test('every runbook in the registry is a named workflow', () => {
  assert.deepEqual(
    runbooks.map(({ name }) => name).filter((name) => !(name in workflows)),
    [],
  );
});

test('shared code reaches runbooks only through the registry', () => {
  const shared = globSync(['workflows/{engine,handlers,temporal}/**/*.ts', 'domain/!(runbooks)/**/*.ts'], {
    cwd: root,
  });
  assert.ok(shared.includes('workflows/engine/request.ts') && shared.includes('domain/run/runbook.ts'));
  const importsRunbook = (file: string) =>
    /from '[^']*\/runbooks\/[^'/]+\//.test(readFileSync(join(root, file), 'utf8'));
  assert.deepEqual(shared.filter(importsRunbook), []);
});

/** Never called: `npm run check` fails if one of the mistakes below starts to compile. */
export function mistakesThatMustNotCompile(input: RecoveryInput) {
  const others = [
    'noteLoss',
    'fenceMasters',
    'unfenceMasters',
    'startQuorum',
    'bringApiBack',
    'admitNext',
    'proveQuorumServes',
    'proveEtcdWhole',
    'provePlatformRestored',
  ] as const;
  const withoutContext = {
    runbook: etcdQuorumRestore,
    observe: createQuorumObserver(),
    steps: quorumSteps,
    activities: ['prepareRestore', ...others] as const,
    retryPolicy: {},
  };
  const valid = { ...withoutContext, context: quorumContext };
  const misspeltDetails = { ...etcdQuorumRestore, detailActivity: 'surveyEtdc' as const };
  return [
    runRunbook(input, valid),
    // @ts-expect-error -- the steps need their context
    runRunbook(input, withoutContext),
    // @ts-expect-error -- a step calls an activity that is not listed
    runRunbook(input, { ...valid, activities: others }),
    // @ts-expect-error -- a misspelt activity
    runRunbook(input, { ...valid, activities: [...valid.activities, 'prepareRestor'] }),
    // @ts-expect-error -- a misspelt detailed observation
    runRunbook(input, { ...valid, runbook: misspeltDetails }),
  ];
}
