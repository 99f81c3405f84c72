import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { MockActivityEnvironment } from '@temporalio/testing';
import { hashesOf } from '../../../activities/scripted/catalog.ts';
import { withScriptResults } from '../../../activities/scripted/conditions.ts';
import { copyFile } from '../../../activities/scripted/copy-file.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import type { ScriptCondition } from '../../../domain/run/scripted/definition.ts';
import type { ParameterValues } from '../../../domain/run/scripted/parameters.ts';
import { loadModule } from '../../../worker/load-runbooks.ts';
import { writeRunbook } from '../../support/custom-runbook.ts';
import { fakeNode, type FakeNode } from '../support/fakes/node.ts';

function check(
  { transport }: FakeNode,
  text: string,
  { parameters = {}, ...more }: Partial<ScriptCondition> & { parameters?: ParameterValues } = {},
): Promise<true | string> {
  const files = { 'check.sh': text, 'lib.sh': '# Shared.\ngreet() { echo "hello $1"; }\n' };
  const runbook = loadModule(writeRunbook("library: 'lib.sh', preflight: [quiet]", files))[0]!;
  const context = {
    runbook,
    runId: 'r1',
    scripts: hashesOf(runbook),
    library: 'Tune/lib.sh',
    parameters,
    transport,
  };
  const condition: ScriptCondition = { description: '', script: 'check.sh', ...more };
  return new MockActivityEnvironment().run(() =>
    withScriptResults(
      (results) => results(condition, 'master-1'),
      () => context,
    ),
  );
}

describe("a custom runbook's script condition", { concurrency: 4 }, () => {
  it('holds if the script succeeds, and leaves nothing on the node', async (t) => {
    const node = fakeNode(t);
    assert.equal(await check(node, '#!/bin/bash\necho fine'), true);
    assert.equal(node.has('var/lib/cpr-runbooks'), false);
  });

  it('gets its arguments, the parameters and the library, and keeps its line numbers', async (t) => {
    const script = '#!/bin/bash\necho first\ngreet "$1 $CPR_PARAM_KEY_NAME $CPR_NODE $LINENO" >&2\nexit 3\n';
    assert.equal(
      await check(fakeNode(t), script, { args: ["it's $(id)"], parameters: { keyName: 'k2' } }),
      "hello it's $(id) k2 master-1 3",
    );
  });

  it('does not hold after a silent failure or a timeout', async (t) => {
    assert.match(String(await check(fakeNode(t), 'false\ntrue')), /code 1/);
    assert.match(String(await check(fakeNode(t), '/bin/sleep 600', { timeoutSeconds: 1 })), /timed out/);
  });

  it('does not run with a parameter that a shell would interpret', async (t) => {
    const node = fakeNode(t);
    for (const parameters of [{ a: '$(id)' }, { 'a;id': 1 }] as ParameterValues[])
      assert.notEqual(await check(node, 'touch "$CPR_ROOT/ran"', { parameters }), true);
    assert.equal(node.has('ran'), false);
  });
});

function copy(source: FakeNode, target: FakeNode, mode: 'run' | 'rollback' = 'run') {
  const input = {
    node: 'master-1',
    from: 'master-0',
    file: 'key',
    runId: 'r1',
    scripts: scriptHashes(),
    mode,
  };
  return copyFile(
    { run: (call) => (call.node === 'master-0' ? source : target).transport.run(call) },
    input,
    new AbortController().signal,
  );
}

describe("copying a custom runbook's file", { concurrency: 4 }, () => {
  const path = 'var/lib/cpr-runbooks/r1/files/key';
  it('is exact, private and repeatable, and never replaces other content', async (t) => {
    const [source, target] = [fakeNode(t, 'master-0'), fakeNode(t)];
    source.write(path, 'top\0secret\n\n');
    const results = [await copy(source, target), await copy(source, target)];
    assert.deepEqual(
      [target.read(path), statSync(join(target.root, path)).mode & 0o77],
      ['top\0secret\n\n', 0],
    );
    assert.doesNotMatch(JSON.stringify([results, source.calls(), target.calls()]), /secret|dG9w/);
    source.write(path, 'other');
    await assert.rejects(copy(source, target), { type: 'PreconditionFailed' });
    assert.equal(target.read(path), 'top\0secret\n\n');
  });

  it('refuses a missing or a large file', async (t) => {
    const [source, target] = [fakeNode(t, 'master-0'), fakeNode(t)];
    await assert.rejects(copy(source, target), { type: 'PreconditionFailed' });
    source.write(path, 'x'.repeat(256 * 1024 + 1));
    await assert.rejects(copy(source, target), { type: 'PreconditionFailed' });
    assert.equal(target.has(path), false);
  });

  it('is rolled back, after which a late attempt is refused', async (t) => {
    const [source, target] = [fakeNode(t, 'master-0'), fakeNode(t)];
    source.write(path, 'secret');
    await copy(source, target);
    await copy(source, target, 'rollback');
    await assert.rejects(copy(source, target), { type: 'PreconditionFailed' });
    assert.deepEqual([source.has(path), target.has(path)], [true, false]);
  });
});
